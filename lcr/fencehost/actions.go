package fencehost

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/fence"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// withOperands validates the command line, and applies the timeout.
func withOperands(operands int, action cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		switch output := c.String("output"); {
		case c.NArg() != operands:
			return fmt.Errorf("%s takes %s; see corosync-fence --help", c.Command.Name, []string{"no operand", "one node"}[operands])
		case output != "text" && output != "json":
			return fmt.Errorf("--output is %q, but must be text or json", output)
		case c.Duration("timeout") < 0:
			return errors.New("--timeout must not be negative")
		case os.Geteuid() != 0:
			return errors.New("permission denied: only root may use the fencing service")
		}
		if timeout := c.Duration("timeout"); timeout > 0 {
			ctx, cancel := context.WithTimeout(c.Context, timeout)
			defer cancel()
			c.Context = ctx
		}
		return action(c)
	}
}

// query returns the nodes to print.
type query func(*cli.Context, *fence.Client) ([]fence.Node, error)

func withService(operands int, q query) cli.ActionFunc {
	return withOperands(operands, func(c *cli.Context) error {
		client, err := fence.Dial(c.Context)
		if errors.Is(err, component.ErrNotRunning) {
			return errors.New("the fencing service is not running on this node; corosync-fence(8) shows how to enable it")
		}
		if err != nil {
			return err
		}
		defer func() { _ = client.Close() }()
		nodes, err := q(c, client)
		if err != nil {
			return err
		}
		if c.String("output") == "json" {
			return json.NewEncoder(os.Stdout).Encode(nodes)
		}
		table := hostio.NewTable(os.Stdout, hostio.TerminalWidth(os.Stdout))
		_, _ = fmt.Fprintln(table, "NODE\tNAME\tSTATE\tDETAIL") // Flush reports the error
		for _, n := range nodes {
			_, _ = fmt.Fprintf(table, "%d\t%s\t%s\t%s\n", n.ID, hostio.Printable(n.Name), n.State, hostio.Printable(n.Detail))
		}
		return table.Flush()
	})
}

func status(c *cli.Context, client *fence.Client) ([]fence.Node, error) {
	return client.Status(c.Context)
}

// onNode applies a method to the node that the operand names.
func onNode(method func(*fence.Client, context.Context, uint32) (fence.Node, error)) query {
	return func(c *cli.Context, client *fence.Client) ([]fence.Node, error) {
		nodes, err := client.Status(c.Context)
		if err != nil {
			return nil, err
		}
		var named []ipcmsg.NamedNode
		for _, n := range nodes {
			named = append(named, ipcmsg.NamedNode{ID: n.ID, Name: n.Name})
		}
		target, err := device.Resolve(c.Args().First(), named)
		if err != nil {
			return nil, fmt.Errorf("%q %w", c.Args().First(), err)
		}
		node, err := method(client, c.Context, target.ID)
		return []fence.Node{node}, err
	}
}
