package status

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/bundle"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// writeBundle writes a support bundle to a new file, or to standard output for "-".
func (r *runner) writeBundle(ctx context.Context, path string) (err error) {
	out := r.stdout
	if path != "-" {
		f, openErr := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if openErr != nil {
			return openErr
		}
		defer func() {
			if err = errors.Join(err, f.Close()); err != nil {
				_ = os.Remove(path) // it is incomplete
				return
			}
			_, err = fmt.Fprintf(r.stdout, "Wrote %s. It has no keys, but names, addresses and logs.\n", printable(path))
		}()
		out = f
	}
	host, _ := os.Hostname()
	b, conf := bundle.New(out, host), readLocalConfig()
	b.AddConfig(conf.text, conf.err)
	r.bundleCluster(ctx, b)
	b.AddLogs(ctx, conf.logfile)
	b.AddPacemaker(ctx)
	b.AddHost(ctx)
	return errors.Join(ctx.Err(), b.Close())
}

func (r *runner) bundleCluster(ctx context.Context, b *bundle.Archive) {
	incidents, c, err := r.allIncidents(ctx)
	if err != nil {
		b.Fail("incidents.json", err)
	} else {
		b.AddJSON("incidents.json", incidents)
	}
	if c == nil {
		b.Fail("status.json", errors.New("the daemon could not be queried"))
		return
	}
	var text strings.Builder
	c.width = 0
	c.Text(&text)
	b.AddReport("status.txt", text.String(), nil)
	b.AddJSON("status.json", c)
	for _, v := range r.bundleViews(ctx, b, "cmap.json", "*") {
		b.AddCmap(fmt.Sprintf("node%d/cmap.json", v.Node), v)
	}
	for _, v := range r.bundleViews(ctx, b, "stats.json", "stats.*") { // no client can store a statistic
		b.AddJSON(fmt.Sprintf("node%d/stats.json", v.Node), v)
	}
}

// bundleViews queries all members, and records a failure under name.
func (r *runner) bundleViews(ctx context.Context, b *bundle.Archive, name, pattern string) (views []view.View) {
	err := r.within(ctx, func(ctx context.Context) (err error) {
		views, _, err = r.source.ask(ctx, []string{pattern})
		return err
	})
	if err != nil {
		b.Fail(name, err)
	}
	return views
}
