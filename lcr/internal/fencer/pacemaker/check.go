package pacemaker

import (
	"context"
	"errors"
	"fmt"

	"github.com/corosync-go/corosync/lcr/internal/fencer/agent"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// CheckPolicy fails if Pacemaker's configuration keeps it from fencing.
func (c Client) CheckPolicy(ctx context.Context) error {
	var status struct {
		Options struct {
			Stonith     string `xml:"stonith-enabled,attr"`
			Fencing     string `xml:"fencing-enabled,attr"` // the name since 3.0.2
			Maintenance string `xml:"maintenance-mode,attr"`
		} `xml:"summary>cluster_options"`
	}
	switch err := c.query(ctx, &status, "crm_mon", "--one-shot", "--include=none,options"); {
	case err != nil:
		return err
	case status.Options.Stonith == "false" || status.Options.Fencing == "false":
		return errors.New("stonith-enabled is false, so services would wait for an administrator after a failure")
	case status.Options.Maintenance == "true":
		return errors.New("maintenance-mode is on, so services would wait for its end after a failure")
	}
	const devices = "//primitive[@class='stonith'] | //template[@class='stonith'] | //nvpair[@name='have-watchdog'][@value='true']"
	search := agent.Command{Program: "cibadmin", Args: []string{"--query", "--xpath", devices}, Timeout: queryTimeout}
	if _, err := c.Runner.Output(ctx, search, search.Program); err != nil {
		return fmt.Errorf("cibadmin finds no fence device and no watchdog: %w", err)
	}
	return nil
}

// CheckNode fails if the result of fencing a node could not be read.
func (c Client) CheckNode(ctx context.Context, node ipcmsg.NamedNode) error {
	_, err := c.history(ctx, node)
	return err
}
