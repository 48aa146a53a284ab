// Command corosync-exporter: see package exporter.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/exporter"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/webserver"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fips"
	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

func main() {
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-exporter:", err)
		os.Exit(1)
	}
	cli.HelpPrinter = termtext.FitHelp(cli.HelpPrinter)
	app := &cli.App{
		Name:            "corosync-exporter",
		Usage:           "export corosync metrics to Prometheus",
		Version:         version.String(),
		HideHelpCommand: true,
		Flags: []cli.Flag{
			&cli.StringFlag{
				Name: "listen", Value: "127.0.0.1:10405",
				Usage: "listen on `ADDRESS:PORT`; :10405 listens on all addresses",
			},
			&cli.DurationFlag{
				Name: "timeout", Value: 4 * time.Second,
				Usage: "wait at most `DURATION` for the daemon in each scrape",
			},
			webserver.Flag(),
		},
		Action: run,
	}
	if err := app.Run(os.Args); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-exporter:", err)
		os.Exit(1)
	}
}

func run(c *cli.Context) error {
	if c.Args().Present() {
		return fmt.Errorf("unexpected argument %q; see corosync-exporter --help", c.Args().First())
	}
	timeout := c.Duration("timeout")
	if timeout <= 0 {
		return errors.New("--timeout must be positive")
	}
	ctx, stop := signal.NotifyContext(c.Context, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	l, err := nss.Host.ListenTCP(ctx, c.String("listen"))
	if err != nil {
		return err
	}
	logger := log.New(os.Stderr, "", 0)
	return exporter.New(tool.Daemon(), timeout, logger).Serve(ctx, l, c.String(webserver.ConfigFlag))
}
