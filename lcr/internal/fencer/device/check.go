package device

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// exitOff is the exit status of the action "status" for a node without power.
const exitOff = 2

// Check tests, without fencing, that the device could perform an action on the target. running says that the target is known
// to have power.
func (d Device) Check(ctx context.Context, action string, target ipcmsg.NamedNode, running bool) error {
	actions := d.actions(ctx)
	if actions != nil && !slices.Contains(actions, action) {
		return fmt.Errorf("%v: the agent does not support the action %s", d, action)
	}
	// "monitor" only reaches the device. It succeeds even if the plug is missing or wrong.
	if err := d.Run(ctx, "monitor", target); err != nil || !slices.Contains(actions, "status") {
		return err
	}
	err := d.Run(ctx, "status", target)
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != exitOff {
		return err
	}
	if running { // the agent would find nothing to switch off, and succeed
		return fmt.Errorf("%v: the device reports that this running node is off; check the address and the plug", d)
	}
	return nil
}

// actions returns those that the agent advertises, or nil if it has no metadata, like a simple script.
func (d Device) actions(ctx context.Context) (names []string) {
	output, err := execute(ctx, d.Timeout, "action=metadata\n", d.Agent)
	start := strings.Index(output, "<resource-agent") // warnings may precede it
	var metadata struct {
		Actions []struct {
			Name string `xml:"name,attr"`
		} `xml:"actions>action"`
	}
	if err != nil || start < 0 || xml.Unmarshal([]byte(output[start:]), &metadata) != nil {
		return nil
	}
	for _, a := range metadata.Actions {
		names = append(names, a.Name)
	}
	return names
}
