// Command corosync-status: see package status.
package main

import (
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/status"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fips"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

func main() {
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-status:", err)
		os.Exit(2)
	}
	cli.HelpPrinter = termtext.FitHelp(cli.HelpPrinter)
	if err := status.App(os.Stdout, os.Stderr).Run(os.Args); err != nil {
		os.Exit(2)
	}
}
