package fencehost

import (
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/lcr/internal/fencer"
	"github.com/corosync-go/corosync/lcr/internal/fencer/agent"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/fence"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// help has the layout that packaging/completion/corosync reads.
const help = `Usage: corosync-fence [OPTION]... COMMAND [NODE]
Show, request or confirm the fencing of failed nodes. NODE is a name or an ID.

Available commands:
  status          show the fencing state of each node
  fence NODE      fence an absent node, and wait for the result
  confirm NODE    declare that an absent node is down; make sure of that first
  check           validate fence.conf, and test each device without fencing

Options:
  --output {text|json}  format of status, fence and confirm (default text)
  --timeout DURATION    give up waiting after this time, such as 90s (default: never)
  --help                print this help
  --version             print the version of corosync-go

See corosync-fence(8).
`

// Main runs the command. It exits the process after an error.
func Main() {
	version.HandleFlag("corosync-fence")
	agent.Supervise()
	if err := hostio.FollowKernelFIPS(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-fence:", err)
		os.Exit(1)
	}
	usageError := func(_ *cli.Context, err error, _ bool) error { return fmt.Errorf("%w; see corosync-fence --help", err) }
	app := &cli.App{
		Name: "corosync-fence", CustomAppHelpTemplate: help, HideHelpCommand: true, OnUsageError: usageError,
		Flags: []cli.Flag{&cli.StringFlag{Name: "output", Value: "text"}, &cli.DurationFlag{Name: "timeout"}},
		Commands: []*cli.Command{
			{Name: "status", Action: withService(0, status)},
			{Name: "fence", Action: withService(1, onNode((*fence.Client).Fence))},
			{Name: "confirm", Action: withService(1, onNode((*fence.Client).Confirm))},
			{Name: "check", Action: withOperands(0, check)},
		},
		Action: serve,
	}
	for _, command := range app.Commands {
		command.CustomHelpTemplate, command.HideHelpCommand, command.OnUsageError = help, true, usageError
	}
	if err := app.RunContext(component.Signals(), os.Args); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-fence:", hostio.Printable(err.Error()))
		os.Exit(1)
	}
}

// serve runs the service in a process that the daemon has started.
func serve(c *cli.Context) error {
	switch {
	case c.Args().Present():
		return fmt.Errorf("unknown command %q; valid commands: status, fence, confirm, check", c.Args().First())
	case os.Getenv("COROSYNC_COMPONENT") != ipcmsg.FenceService:
		return errors.New("missing command; see corosync-fence --help")
	}
	return fencer.Run(c.Context)
}
