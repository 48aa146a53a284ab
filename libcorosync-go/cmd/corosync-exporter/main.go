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
	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
)

func main() {
	app := &cli.App{
		Name:            "corosync-exporter",
		Usage:           "metrics of the cluster engine for Prometheus",
		Version:         tool.Version,
		HideHelpCommand: true,
		Flags: []cli.Flag{
			&cli.StringFlag{
				Name: "listen", Value: "127.0.0.1:10405",
				Usage: "`ADDRESS:PORT` to answer on; :10405 is all addresses",
			},
			&cli.DurationFlag{
				Name: "timeout", Value: 4 * time.Second,
				Usage: "`TIME` after which a scrape is answered without the daemon",
			},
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
		return fmt.Errorf("unknown argument %q, see corosync-exporter --help", c.Args().First())
	}
	timeout := c.Duration("timeout")
	if timeout <= 0 {
		return errors.New("--timeout must be longer than 0")
	}
	ctx, stop := signal.NotifyContext(c.Context, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	l, err := nss.Host.ListenTCP(ctx, c.String("listen"))
	if err != nil {
		return err
	}
	logger := log.New(os.Stderr, "", 0)
	logger.Printf("metrics are at http://%s/metrics", l.Addr())
	return exporter.New(tool.Daemon(), timeout, logger).Serve(ctx, l)
}
