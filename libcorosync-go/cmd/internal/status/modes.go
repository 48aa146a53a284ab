package status

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/webserver"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

// modifiers lists the options that only some modes take. "" is the mode without an option.
var modifiers = map[string][]string{
	"wait":  {"", "check", "nagios", "ok-to-stop"},
	"node":  {"incidents", "ok-to-stop", "mute", "unmute"},
	"since": {"incidents"},
	"for":   {"mute"},
	"site":  {"ok-to-stop"},

	"for-good": {"ok-to-stop"},

	webserver.ConfigFlag: {"web"},
}

// mode returns the option that selects what the tool does. The three oldest may be combined, and the first one wins.
func mode(c *cli.Context) (string, error) {
	var chosen []string
	for _, name := range []string{"incidents", "nagios", "ok-to-stop", "mute", "unmute", "bundle"} {
		if c.IsSet(name) {
			chosen = append(chosen, name)
		}
	}
	switch {
	case c.String("web") != "":
		chosen = append(chosen, "web")
	case c.Bool("watch"):
		chosen = append(chosen, "watch")
	case c.Bool("check"):
		chosen = append(chosen, "check")
	}
	if len(chosen) > 1 {
		return "", fmt.Errorf("--%s cannot be combined with --%s", chosen[0], chosen[1])
	}
	name := strings.Join(chosen, "")
	for _, option := range []string{"wait", "node", "site", "since", "for", "for-good", webserver.ConfigFlag} {
		if modes := modifiers[option]; c.IsSet(option) && !slices.Contains(modes, name) {
			return "", fmt.Errorf("--%s applies only to --%s", option, strings.Join(slices.DeleteFunc(slices.Clone(modes), func(m string) bool { return m == "" }), ", --"))
		}
		if c.Duration(option) < 0 {
			return "", fmt.Errorf("--%s must not be negative", option)
		}
	}
	if c.IsSet("site") && c.Bool("for-good") {
		return "", errors.New("--site cannot be combined with --for-good")
	}
	return name, nil
}

func (r *runner) run(ctx context.Context, c *cli.Context) error {
	name, err := mode(c)
	if err != nil {
		return err
	}
	asJSON, nodes := c.Bool("json"), c.StringSlice("node")
	switch name {
	case "web":
		return r.web(ctx, c.String("web"), c.String(webserver.ConfigFlag))
	case "watch":
		if asJSON {
			return r.stream(ctx)
		}
		return r.live(ctx)
	case "incidents":
		since, err := parseSince(c.String("since"), time.Now())
		if err != nil {
			return err
		}
		return r.showIncidents(ctx, nodes, since, asJSON)
	case "nagios":
		cluster, err := r.await(ctx, func(c *Cluster) bool { return c.Health == healthOK })
		return exitWith(pluginReport(r.stdout, cluster, err))
	case "ok-to-stop":
		sites, _ := c.Generic("site").(*labelsValue)
		return r.okToStop(ctx, nodes, *sites, asJSON, c.Bool("for-good"))
	case "mute":
		return r.mute(ctx, c.String("mute"), nodes, c.Duration("for"))
	case "unmute":
		return r.mute(ctx, c.String("unmute"), nodes, -1)
	case "bundle":
		return r.writeBundle(ctx, c.String("bundle"))
	}
	return r.once(ctx, asJSON, name == "check")
}

func exitWith(code int) error {
	if code == 0 {
		return nil
	}
	return cli.Exit("", code)
}

// await queries the cluster until it is good, for at most the time of --wait. The daemon may be starting meanwhile.
func (r *runner) await(ctx context.Context, good func(*Cluster) bool) (*Cluster, error) {
	const interval = 250 * time.Millisecond
	for end := time.Now().Add(r.wait); ; {
		c, err := r.look(ctx)
		if err == nil && good(c) || errors.Is(err, errDenied) || !time.Now().Before(end) || call.Pause(ctx, min(interval, time.Until(end))) != nil {
			return c, err
		}
	}
}

func (r *runner) okToStop(ctx context.Context, nodes, labels []string, asJSON, forGood bool) error {
	var verdict *StopVerdict
	var unknown error
	c, err := r.await(ctx, func(c *Cluster) bool {
		var o failureSet
		var sites []string
		if o, sites, unknown = c.resolveStop(nodes, labels); unknown == nil && forGood {
			_, unknown = c.resolve(nodes) // corosyncctl remove takes no site
		}
		if unknown != nil {
			return true
		}
		verdict = r.judge(ctx, c, o, forGood)
		verdict.Sites = append(verdict.Sites, sites...)
		return verdict.OK
	})
	if err = errors.Join(err, unknown); err != nil {
		return err
	}
	if asJSON {
		err = r.encode(verdict, "  ")
	} else {
		verdict.text(r.stdout, c)
	}
	if err == nil && !verdict.OK {
		return exitWith(1)
	}
	return err
}

// judge answers whether the nodes can go, for a restart or for good.
func (r *runner) judge(ctx context.Context, c *Cluster, o failureSet, forGood bool) *StopVerdict {
	var v *StopVerdict
	check := r.checkRestart
	if forGood {
		v, check = c.okToRemove(o.nodes), r.checkStored
	} else {
		v = c.okToStop(o)
	}
	if !c.Still && len(o.nodes) > 0 {
		check(ctx, c, v)
		r.checkFencing(ctx, c, v, forGood)
	}
	return v
}
