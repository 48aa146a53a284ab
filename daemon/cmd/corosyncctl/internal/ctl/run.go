package ctl

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// options are the values of the flags.
type options struct {
	force, dryRun, wait, cancel   bool
	clusterName, nodeName, listen string
	site                          string
	ifNeeded, forWitness          bool
	links                         cli.StringSlice
	accepted                      riskNames
	nodeID, port, count           uint
	expires                       time.Duration
}

// session is one run of corosyncctl.
type session struct {
	options
	output
	stdin     io.Reader
	input     func() io.Reader // see newInput
	call      func(context.Context, api.Request) (api.Response, error)
	stdinText []byte // as far as it has been read, for a command that is repeated
	offline   bool   // see allowOffline
	declined  bool   // the administrator has answered no
	acted     bool   // a command has run, as opposed to its help
}

// Run carries out a command line without the program's name, and returns the exit code.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	s := session{output: output{stdout: stdout, stderr: stderr}, stdin: stdin, call: callDaemon}
	return s.execute(ctx, args)
}

func (s *session) execute(ctx context.Context, args []string) int {
	app := s.app()
	s.input = newInput(ctx, s.stdin)
	if len(args) > 1 && args[0] == completeCommand {
		s.print(strings.Join(s.complete(ctx, app, args[1:]), "\n"))
		return exitOK
	}
	if len(args) == 1 && args[0] == api.WitnessCommand {
		return s.runWitnessTask(ctx)
	}
	line := arrange(app, args)
	if s.json = line.json; line.incomplete != "" {
		return s.flush(fail(badUsage, "%s needs a value", line.incomplete))
	}
	if line.command.Name == lockName && !line.help {
		request, err := parseLock(append(line.flags, line.operands...))
		if line.help = request.help; !line.help {
			return s.lock(ctx, request, err)
		}
	}
	err := app.RunContext(ctx, line.argv())
	if code, ok := errors.AsType[delegated](err); ok {
		return int(code)
	}
	switch {
	case s.acted:
		return s.flush(err)
	case err != nil:
		return s.flush(fail(badUsage, "%v", err))
	}
	return exitOK
}

// action runs a command that takes from least to most operands.
func (s *session) action(command func(context.Context, []string) error, least, most int) cli.ActionFunc {
	return func(c *cli.Context) error {
		if c.NArg() < least || c.NArg() > most {
			return fail(badUsage, "usage: %s [options] %s", c.Command.HelpName, c.Command.ArgsUsage)
		}
		s.acted, s.report.DryRun = true, s.dryRun
		return s.confirming(func() error { return command(c.Context, c.Args().Slice()) })
	}
}

func usageError(c *cli.Context, err error, _ bool) error {
	return fail(badUsage, "%v; see '%s --help'", err, c.Command.HelpName)
}

func missingCommand(c *cli.Context) error {
	names := strings.Join(commandNames(c.Command), ", ")
	if c.NArg() > 0 {
		return fail(badUsage, "unknown command %q; the commands are: %s", c.Args().First(), names)
	}
	return fail(badUsage, "a command is missing: %s; see '%s --help'", names, c.Command.HelpName)
}

func commandNames(parent *cli.Command) (names []string) {
	for _, c := range parent.Subcommands {
		names = append(names, c.Name)
	}
	return names
}
