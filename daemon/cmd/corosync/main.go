package main

import (
	"fmt"
	"io"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/cmd/corosync/internal/server"
	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/guardian"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/daemon/internal/process/stwguard"
	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
	"github.com/corosync-go/corosync/libcorosync-go/getopt"
)

const usage = `usage:
        -c     : Corosync config file path.
        -l     : Corosync pid lock file path.
        -f     : Start application in foreground.
        -t     : Test configuration and exit.
        -v     : Display version, git revision and some useful information about Corosync and exit.
`

// pathMax is PATH_MAX: a longer configuration path is refused.
const pathMax = 4096

func main() {
	if upgrade.IsParent(os.Args) {
		os.Exit(upgrade.RunParent(os.Args))
	}
	if guardian.IsGuardian(os.Args) {
		os.Exit(guardian.Run(os.Args))
	}
	if os.Args[0] == component.Launcher {
		os.Exit(component.Launch(os.Args))
	}
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync:", err)
		os.Exit(server.ExitUsage)
	}
	stwguard.Start(server.MaxRuntimeStall)
	os.Exit(run(os.Args, os.Stdout, os.Stderr))
}

// run carries out the command line and returns the exit code.
func run(argv []string, stdout, stderr io.Writer) int {
	options := getopt.New(argv[0], argv[1:], "c:l:ftv", nil, false, stderr)
	options.Added = longOptions
	args := []string{argv[0]}
	for o, ok := options.Next(); ok; o, ok = options.Next() {
		switch o {
		case getopt.Unknown:
			fmt.Fprint(stderr, usage)
			return server.ExitUsage
		case convertOption:
			args = append(args, "--convert")
		case confdbOption:
			args = append(args, "--serve-confdb")
		case helpOption:
			fmt.Fprint(stdout, help)
			return server.ExitOK
		case 'v':
			server.ShowVersion(stdout)
			return server.ExitOK
		case 'c':
			if len(options.Arg) > pathMax {
				fmt.Fprintln(stderr, "Config file path too long.")
				return server.ExitUsage
			}
			args = append(args, "-c="+options.Arg)
		case 'l':
			if len(options.Arg) > pathMax {
				fmt.Fprintln(stderr, "PID lock file path too long.")
				return server.ExitUsage
			}
			args = append(args, "-l="+options.Arg)
		default:
			args = append(args, "-"+string(o))
		}
	}
	code := server.ExitOK
	app := &cli.App{
		Name:            "corosync",
		Usage:           "Corosync Cluster Engine",
		HideHelp:        true,
		HideVersion:     true,
		HideHelpCommand: true,
		Writer:          stdout,
		ErrWriter:       stderr,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "c", Usage: "Corosync config file path."},
			&cli.StringFlag{Name: "l", Value: server.LockPath, Usage: "Corosync pid lock file path."},
			&cli.BoolFlag{Name: "f", Usage: "Start application in foreground."},
			&cli.BoolFlag{Name: "t", Usage: "Test configuration and exit."},
			&cli.BoolFlag{Name: "convert", Usage: "Print the converted configuration and exit."},
			&cli.BoolFlag{Name: "serve-confdb", Usage: "Serve the configuration to libconfdb."},
		},
		Action: func(c *cli.Context) error {
			if c.Bool("convert") {
				code = server.Convert(c.String("c"), options.Operands(), stdout, stderr)
				return nil
			}
			if c.Bool("serve-confdb") {
				code = server.ServeConfdb(c.String("c"), stderr)
				return nil
			}
			code = server.Start(server.Settings{Path: c.String("c"), Lock: c.String("l"), Foreground: c.Bool("f"), Test: c.Bool("t")}, stdout, stderr)
			return nil
		},
	}
	if err := app.Run(args); err != nil {
		fmt.Fprintln(stderr, err)
		return server.ExitUsage
	}
	return code
}
