package status

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

const (
	// recentIncidents is how many a [Cluster] has.
	recentIncidents = 30
	dateLayout      = "2006-01-02 15:04:05 MST"
)

// incidents reads the history of the local daemon. It is empty for a release that keeps none.
func (s *Source) incidents(ctx context.Context, limit int) ([]view.Incident, error) {
	for {
		list, err := s.nodes.Incidents(ctx, limit)
		switch {
		case errors.Is(err, cserr.NotSupported):
			return []view.Incident{}, nil
		case errors.Is(err, cserr.TryAgain) && call.Pause(ctx, 10*time.Millisecond) == nil: // just after a live upgrade
		default:
			for i := range list {
				list[i].DropAgentOutput() // the daemon may not have been upgraded yet
			}
			return list, err
		}
	}
}

// allIncidents returns the whole history, newest first. Without a daemon it reads the file, and the cluster is nil.
func (r *runner) allIncidents(ctx context.Context) (list []view.Incident, c *Cluster, err error) {
	if c, err = r.look(ctx); err == nil {
		err = r.within(ctx, func(ctx context.Context) error { list, err = r.source.incidents(ctx, 0); return err })
		return list, c, err
	}
	if !unavailable(err) {
		return nil, nil, err
	}
	path := filepath.Join(readLocalConfig().stateDir, ipcmsg.IncidentFile)
	list, fileErr := readIncidents(path)
	if fileErr != nil {
		return nil, nil, fmt.Errorf("%w; %w", err, fileErr)
	}
	note := "The daemon does not respond, so this is the history in " + printable(path) + ". Its next start adds how it ended."
	_, _ = io.WriteString(r.stderr, termtext.Paragraph("", note, termtext.Width(r.stderr)))
	return list, nil, nil
}

// The limits of the history's file exceed all that a daemon writes.
const (
	maxIncidentBytes = 256 << 20
	maxIncidentLines = 4096
)

func readIncidents(path string) ([]view.Incident, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	if info, err := f.Stat(); err == nil && info.Size() > maxIncidentBytes {
		return nil, fmt.Errorf("%s exceeds %d MiB", path, maxIncidentBytes>>20)
	}
	return parseIncidents(path, f)
}

func parseIncidents(path string, file io.Reader) ([]view.Incident, error) {
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 1<<20)
	var header struct{ Version int }
	if lines.Scan() && json.Unmarshal(lines.Bytes(), &header) == nil && header.Version != ipcmsg.IncidentVersion {
		return nil, fmt.Errorf("%s has version %d, but this release reads version %d", path, header.Version, ipcmsg.IncidentVersion)
	}
	list := []view.Incident{}
	for n := 2; lines.Scan(); n++ {
		if n > maxIncidentLines {
			return nil, fmt.Errorf("%s exceeds %d lines", path, maxIncidentLines)
		}
		var x view.Incident
		if json.Unmarshal(lines.Bytes(), &x) == nil { // the daemon reports damaged lines
			x.DropAgentOutput()
			list = append(list, x)
		}
	}
	slices.Reverse(list)
	return list, lines.Err()
}

// showIncidents prints the history. nodes and since, unless empty, select a part.
func (r *runner) showIncidents(ctx context.Context, nodes []string, since time.Time, asJSON bool) error {
	list, c, err := r.allIncidents(ctx)
	if err != nil {
		return err
	}
	if c == nil {
		c = &Cluster{Nodes: readLocalConfig().nodes, width: r.width}
	}
	ids, err := c.resolve(nodes)
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(x view.Incident) bool {
		return x.Time.Before(since) || len(ids) > 0 && !slices.ContainsFunc(ids, func(id uint32) bool { return involves(&x, id) })
	})
	if asJSON {
		return r.encode(list, "  ")
	}
	if len(list) == 0 {
		_, _ = fmt.Fprintln(r.stdout, "no incidents")
	}
	c.incidentsText(r.stdout, list)
	return nil
}

func involves(x *view.Incident, node uint32) bool {
	return slices.Contains(x.Nodes, node) || slices.Contains(x.Joined, node) ||
		slices.ContainsFunc(x.Left, func(d ipcmsg.Departure) bool { return d.Node == node })
}

func duration(d time.Duration) string {
	switch {
	case d >= time.Minute:
		return d.Round(time.Second).String()
	case d >= time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return d.Round(time.Millisecond).String()
}

func outage(x *view.Incident) string { return duration(time.Duration(x.Outage) * time.Millisecond) }

// incidentsText prints incidents with their evidence. The newest comes last, next to the prompt.
func (c *Cluster) incidentsText(w io.Writer, list []view.Incident) {
	for i := range slices.Backward(list) {
		x := &list[i]
		head := fmt.Sprintf("%s  incident %d, %s, outage %s", x.Time.Local().Format(dateLayout), x.ID, x.Kind, outage(x))
		if x.Pending {
			head += ", still probing"
		}
		c.paragraph(w, "", head)
		c.paragraph(w, "  ", x.Summary)
		for _, line := range slices.Concat(x.Evidence, c.returns(x)) {
			c.paragraph(w, "    - ", line)
		}
		if i > 0 {
			_, _ = fmt.Fprintln(w)
		}
	}
}

// returns says when nodes came back, in one sentence for those that did so together.
func (c *Cluster) returns(x *view.Incident) (lines []string) {
	nodes := map[time.Duration][]uint32{}
	for _, d := range x.Left {
		if d.Returned != nil && d.Returned.After(x.Time) {
			absence := d.Returned.Sub(x.Time)
			nodes[absence] = append(nodes[absence], d.Node)
		}
	}
	for _, absence := range slices.Sorted(maps.Keys(nodes)) {
		verb := "was"
		if len(nodes[absence]) > 1 {
			verb = "were"
		}
		lines = append(lines, fmt.Sprintf("%s %s back after %s.", c.names(nodes[absence]), verb, duration(absence)))
	}
	return lines
}

// incidentsTable lists the latest incidents.
func (c *Cluster) incidentsTable(w io.Writer) {
	t := c.table(w, "TIME", "OUTAGE", "INCIDENT")
	for i := range c.Incidents[:min(len(c.Incidents), shownChanges)] {
		x := &c.Incidents[i]
		row(t, x.Time.Local().Format(time.DateTime), outage(x), x.Summary)
	}
	_ = t.Flush()
}
