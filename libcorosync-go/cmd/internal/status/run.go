package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// DefaultAddress is where --web listens.
const DefaultAddress = "127.0.0.1:9665"

// App is the command line.
func App(stdout, stderr io.Writer) *cli.App {
	return &cli.App{
		Name:            "corosync-status",
		Usage:           "show the membership, quorum, links and health of the whole cluster",
		Writer:          stdout,
		ErrWriter:       stderr,
		HideHelpCommand: true,
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "json", Usage: "print JSON"},
			&cli.BoolFlag{Name: "check", Usage: "print failed health checks only; exit 1 if any fail"},
			&cli.BoolFlag{Name: "watch", Aliases: []string{"w"}, Usage: "refresh every second (with --json: one line per update)"},
			&cli.StringFlag{Name: "web", Usage: "serve a status page on `ADDRESS`, such as " + DefaultAddress},
			&cli.DurationFlag{Name: "timeout", Value: 5 * time.Second, Usage: "wait at most `DURATION` for the cluster"},
		},
		Action: func(c *cli.Context) error {
			if c.NArg() > 0 {
				return cli.Exit(fmt.Sprintf("corosync-status: unexpected argument %q; see --help", c.Args().First()), 2)
			}
			ctx, stop := signal.NotifyContext(c.Context, syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			r := runner{stdout: stdout, timeout: c.Duration("timeout")}
			defer r.source.Close()
			var err error
			switch {
			case c.String("web") != "":
				err = r.web(ctx, c.String("web"))
			case c.Bool("watch") && c.Bool("json"):
				err = r.stream(ctx)
			case c.Bool("watch"):
				err = r.live(ctx)
			default:
				err = r.once(ctx, c.Bool("json"), c.Bool("check"))
			}
			var exit cli.ExitCoder
			if err == nil || errors.As(err, &exit) {
				return err
			}
			return cli.Exit("corosync-status: "+err.Error(), 2)
		},
	}
}

type runner struct {
	stdout  io.Writer
	timeout time.Duration
	source  Source
}

// second is the time between two looks, and moment the least between the two of a single view: counters
// become rates by it.
const (
	second = time.Second
	moment = 200 * time.Millisecond
)

func (r *runner) look(ctx context.Context) (c *Cluster, err error) {
	err = r.within(ctx, func(ctx context.Context) error { c, err = r.source.Look(ctx); return err })
	return c, err
}

// within gives a question to the cluster its time, and says what an error means.
func (r *runner) within(ctx context.Context, ask func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	err := ask(ctx)
	if errors.Is(err, view.ErrNotRunning) {
		return errors.New("corosync-go is not running on this node; with upstream corosync, use corosync-quorumtool")
	}
	if errors.Is(err, cserr.Access) {
		return errors.New("permission denied: run as root, or see uidgid in corosync.conf(5)")
	}
	return err
}

func (r *runner) once(ctx context.Context, asJSON, check bool) error {
	if !check {
		begin := time.Now()
		if err := r.within(ctx, r.source.Count); err != nil {
			return err
		}
		if call.Pause(ctx, moment-time.Since(begin)) != nil {
			return nil
		}
	}
	c, err := r.look(ctx)
	if err != nil {
		return err
	}
	switch {
	case asJSON && check:
		err = r.encode(c.Findings, "  ")
	case asJSON:
		err = r.encode(c, "  ")
	case check && len(c.Findings) == 0:
		fmt.Fprintln(r.stdout, "all health checks passed")
	case check:
		var b strings.Builder
		c.findingsText(&b)
		fmt.Fprint(r.stdout, strings.TrimPrefix(b.String(), "\n"))
	default:
		c.Text(r.stdout)
	}
	if err == nil && check && len(c.Findings) > 0 {
		return cli.Exit("", 1)
	}
	return err
}

func (r *runner) encode(v any, indent string) error {
	e := json.NewEncoder(r.stdout)
	e.SetIndent("", indent)
	return e.Encode(v)
}

// stream prints one line of JSON a second.
func (r *runner) stream(ctx context.Context) error {
	for {
		c, err := r.look(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		if err := r.encode(c, ""); err != nil {
			return err
		}
		if call.Pause(ctx, second) != nil {
			return nil
		}
	}
}

// web serves the page until the program is ended.
func (r *runner) web(ctx context.Context, address string) error {
	l, err := nss.Host.ListenTCP(ctx, address)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.stdout, "http://%s/ serves the status page. Press Ctrl-C to stop.\n", l.Addr())
	return serve(ctx, l, r.look)
}
