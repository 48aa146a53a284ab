package status

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/webserver"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
	"github.com/corosync-go/corosync/libcorosync-go/version"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// DefaultAddress is where --web listens.
const DefaultAddress = "127.0.0.1:9665"

// App is the command line.
func App(stdout, stderr io.Writer) *cli.App {
	return &cli.App{
		Name:            "corosync-status",
		Usage:           "show the membership, quorum, links and health of the whole cluster",
		Version:         version.String(),
		Writer:          stdout,
		ErrWriter:       stderr,
		HideHelpCommand: true,
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "json", Usage: "print JSON"},
			&cli.BoolFlag{Name: "check", Usage: "print failed health checks only; exit 1 if any fail"},
			&cli.BoolFlag{Name: "watch", Aliases: []string{"w"}, Usage: "refresh every second (with --json: one line per update)"},
			&cli.StringFlag{Name: "web", Usage: "serve a status page on `ADDRESS`, such as " + DefaultAddress},
			webserver.Flag(),
			&cli.BoolFlag{Name: "incidents", Usage: "print the incident history: why nodes left, and near misses"},
			&cli.BoolFlag{Name: "nagios", Usage: "report as a monitoring plugin: exit 0 OK, 1 warning, 2 critical, 3 unknown"},
			&cli.BoolFlag{Name: "ok-to-stop", Usage: "exit 0 if this node can stop without loss of quorum or data"},
			&cli.BoolFlag{Name: "for-good", Usage: "with --ok-to-stop: ask as corosyncctl remove does"},
			&cli.StringFlag{Name: "mute", Usage: "mute the health check `ID` on all nodes"},
			&cli.StringFlag{Name: "unmute", Usage: "end the mute of the health check `ID`"},
			&cli.StringFlag{Name: "bundle", Usage: "write a support bundle without keys to `FILE`, a .tar.gz"},
			&cli.StringSliceFlag{Name: "node", Usage: "apply --incidents, --ok-to-stop, --mute or --unmute to this `NODE`, by name or ID"},
			&cli.GenericFlag{Name: "site", Value: &labelsValue{}, Usage: "apply --ok-to-stop to all nodes of this `SITE`, and to a witness there"},
			&cli.StringFlag{Name: "since", Value: "0", DefaultText: "all", Usage: "with --incidents: only those since `TIME`, such as 7d, 2026-03-04 or 14:30"},
			&cli.GenericFlag{Name: "for", Value: &durationValue{24 * time.Hour}, Usage: "with --mute: for this `DURATION`; 0 is without end"},
			&cli.DurationFlag{Name: "wait", Usage: "retry for at most `DURATION` until the cluster is healthy or the check passes"},
			&cli.DurationFlag{Name: "timeout", Value: 5 * time.Second, Usage: "wait at most `DURATION` for the cluster"},
		},
		OnUsageError: func(_ *cli.Context, err error, _ bool) error {
			return failure(slices.ContainsFunc(os.Args, func(arg string) bool { return strings.TrimLeft(arg, "-") == "nagios" }), fmt.Errorf("%w; see --help", err))
		},
		Action: func(c *cli.Context) error {
			if c.NArg() > 0 {
				return failure(c.Bool("nagios"), fmt.Errorf("unexpected argument %q; see --help", c.Args().First()))
			}
			ctx, stop := signal.NotifyContext(c.Context, syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			r := runner{stdout: stdout, stderr: stderr, width: termtext.Width(stdout), timeout: c.Duration("timeout"), wait: c.Duration("wait")}
			defer r.source.Close()
			err := r.run(ctx, c)
			var exit cli.ExitCoder
			if err == nil || errors.As(err, &exit) {
				return err
			}
			return failure(c.Bool("nagios"), err)
		},
	}
}

// failure ends the tool with status 2, which a monitoring plugin may not use for its own errors.
func failure(plugin bool, err error) error {
	if plugin {
		return cli.Exit("corosync-status: "+printable(err.Error()), pluginUnknown)
	}
	return cli.Exit("corosync-status: "+printable(err.Error()), 2)
}

var (
	errNotRunning = errors.New("corosync-go is not running on this node; see systemctl status corosync, or with upstream corosync, use corosync-quorumtool")
	errDenied     = errors.New("permission denied: run as root, or see uidgid in corosync.conf(5)")
	errShmFull    = errors.New("/dev/shm is full, so no client can connect; delete unused files there, or enlarge it")
	errNoResponse = errors.New("the daemon does not respond")
)

// unavailable reports whether the daemon serves no client.
func unavailable(err error) bool {
	return errors.Is(err, errNotRunning) || errors.Is(err, errNoResponse) || errors.Is(err, errShmFull)
}

type runner struct {
	stdout  io.Writer
	stderr  io.Writer
	width   int // of the terminal, or 0
	timeout time.Duration
	wait    time.Duration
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
	if c != nil {
		c.width = r.width
	}
	return c, err
}

// within gives a question to the cluster its time, and says what an error means.
func (r *runner) within(ctx context.Context, ask func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	err := ask(ctx)
	if errors.Is(err, view.ErrNotRunning) {
		return errNotRunning
	}
	if errors.Is(err, syscall.ENOSPC) {
		return errShmFull
	}
	if errors.Is(err, cserr.Access) {
		return errDenied
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("%w within %v: %w", errNoResponse, r.timeout, err)
	}
	return err
}

func (r *runner) once(ctx context.Context, asJSON, check bool) error {
	if !check && r.wait == 0 {
		begin := time.Now()
		if err := r.within(ctx, r.source.Count); err != nil {
			return err
		}
		if call.Pause(ctx, moment-time.Since(begin)) != nil {
			return nil
		}
	}
	good := func(c *Cluster) bool { return check && len(c.active()) == 0 || !check && (r.wait == 0 || c.settled()) }
	c, err := r.await(ctx, good)
	if err != nil {
		return err
	}
	switch {
	case asJSON && check:
		err = r.encode(c.active(), "  ")
	case asJSON:
		err = r.encode(c, "  ")
	case check && good(c):
		fmt.Fprintln(r.stdout, "all health checks passed")
		c.findingsText(r.stdout, c.Findings, true) // the muted ones
	case check:
		var b strings.Builder
		c.findingsText(&b, c.Findings, false)
		fmt.Fprint(r.stdout, strings.TrimPrefix(b.String(), "\n"))
	default:
		c.Text(r.stdout)
	}
	if err == nil && !good(c) {
		return cli.Exit("", 1)
	}
	return err
}

func (r *runner) encode(v any, indent string) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetIndent("", indent)
	if err := e.Encode(v); err != nil {
		return err
	}
	_, err := io.WriteString(r.stdout, tool.PrintableJSON(b.String()))
	return err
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
func (r *runner) web(ctx context.Context, address, webConfig string) error {
	l, err := nss.Host.ListenTCP(ctx, address)
	if err != nil {
		return err
	}
	return r.serve(ctx, l, webConfig, r.look)
}
