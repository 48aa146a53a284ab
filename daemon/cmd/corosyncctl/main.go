package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

func main() {
	cli.HelpPrinter = hostio.FitHelp(cli.HelpPrinter)
	version.HandleFlag("corosyncctl")
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosyncctl:", err)
		os.Exit(1)
	}
	// A reader that exits, such as head(1), must not end a change halfway.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	signals := []os.Signal{syscall.SIGINT, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup(1)
		signals = append(signals, syscall.SIGHUP)
	}
	// The first signal lets a command undo its work, and the second ends the process.
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	context.AfterFunc(ctx, stop)
	os.Exit(ctl.Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
