// Command corosync-status: see package status.
package main

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/status"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

func main() {
	cli.HelpPrinter = termtext.FitHelp(cli.HelpPrinter)
	if err := status.App(os.Stdout, os.Stderr).Run(os.Args); err != nil {
		os.Exit(2)
	}
}
