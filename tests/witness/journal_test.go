//go:build system

package witness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// The kinds of entries, which are also the roles of the clients.
const (
	resource = "resource"
	job      = "job"
	write    = "write"
	view     = "view"
)

const (
	journalFile = "/journal"
	// fresh is the age up to which an entry shows that its client is served.
	fresh = 3 * time.Second
	// formation is how long after a change of its membership a node may still report the quorum of the previous one.
	formation = 500 * time.Millisecond
)

// entry is a line of the journal.
type entry struct {
	At   time.Duration
	Node int
	Kind string
	// ID identifies a run of the resource, or is the job's fencing token, or an acknowledged key.
	ID      uint64 `json:",omitempty"`
	Quorate bool   `json:",omitempty"`
	Members []int  `json:",omitempty"`
}

// now reads a clock that all nodes share.
func now() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &t) // that clock always exists
	return time.Duration(t.Nano())
}

func record(dir string, e entry) {
	e.At = now()
	f, err := os.OpenFile(dir+journalFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err == nil {
		err = json.NewEncoder(f).Encode(e)
		_ = f.Close()
	}
	if err != nil {
		panic(err)
	}
}

// run is one execution of the resource or the job.
type run struct {
	node        int
	id          uint64
	first, last time.Duration
}

// journal checks the safety properties on each entry, and keeps what the other checks need.
type journal struct {
	violation func(format string, args ...any)
	unread    []byte

	runs    map[string][]run
	keys    []uint64
	written map[int]time.Duration // by node, like the next three
	views   map[int]entry
	formed  map[int]time.Duration // the last change of the membership
	denied  map[int]time.Duration // the last report without quorum

	splitSince time.Duration // since when two disjoint partitions report quorum, if they do
	split      time.Duration // the longest such time
}

func newJournal(violation func(string, ...any)) *journal {
	return &journal{
		violation: violation, runs: map[string][]run{}, views: map[int]entry{},
		written: map[int]time.Duration{}, formed: map[int]time.Duration{}, denied: map[int]time.Duration{},
	}
}

// read takes the complete lines that have been added to a file.
func (j *journal) read(file io.Reader) error {
	added, err := io.ReadAll(file)
	j.unread = append(j.unread, added...)
	for err == nil {
		line, rest, complete := bytes.Cut(j.unread, []byte("\n"))
		if !complete {
			break
		}
		var e entry
		if j.unread, err = rest, json.Unmarshal(line, &e); err == nil {
			j.add(e)
		}
	}
	return err
}

func (j *journal) add(e entry) {
	switch e.Kind {
	case write:
		j.keys, j.written[e.Node] = append(j.keys, e.ID), e.At
	case view:
		j.addView(e)
	default:
		j.addBeat(e)
	}
}

// addBeat relies on IDs that grow with each run: an entry with a lower one is from a runner that has a successor.
func (j *journal) addBeat(e entry) {
	runs := j.runs[e.Kind]
	if i := slices.IndexFunc(runs, func(r run) bool { return r.id == e.ID && r.node == e.Node }); i >= 0 {
		if i < len(runs)-1 && runs[i].last <= runs[i+1].first {
			j.violation("the %s runs on n%d after it has started on n%d", e.Kind, e.Node, runs[i+1].node)
		}
		runs[i].last = e.At
		return
	}
	if previous := j.latest(e.Kind); e.ID <= previous.id {
		j.violation("the %s starts on n%d as %d, after %d on n%d", e.Kind, e.Node, e.ID, previous.id, previous.node)
	}
	j.runs[e.Kind] = append(runs, run{e.Node, e.ID, e.At, e.At})
}

func (j *journal) addView(e entry) {
	if a, b := j.splitBrain(); a != 0 {
		j.split = max(j.split, e.At-j.splitSince)
		if e.At-max(j.formed[a], j.formed[b]) > formation {
			j.violation("%v and %v have both reported quorum for %v", j.views[a].Members, j.views[b].Members, e.At-j.splitSince)
		}
	} else {
		j.splitSince = e.At
	}
	if !slices.Equal(e.Members, j.views[e.Node].Members) {
		j.formed[e.Node] = e.At
	}
	if j.views[e.Node] = e; !e.Quorate {
		j.denied[e.Node] = e.At
	}
}

// splitBrain returns two nodes that report quorum and have no member in common, or zeros.
func (j *journal) splitBrain() (int, int) {
	for _, a := range j.views {
		for _, b := range j.views {
			if a.Quorate && b.Quorate && !slices.ContainsFunc(a.Members, func(id int) bool { return slices.Contains(b.Members, id) }) {
				return a.Node, b.Node
			}
		}
	}
	return 0, 0
}

func (j *journal) latest(kind string) run {
	if runs := j.runs[kind]; len(runs) > 0 {
		return runs[len(runs)-1]
	}
	return run{}
}

// serves returns why these nodes do not have quorum, the resource and the job, or do not all acknowledge writes.
func (j *journal) serves(nodes []int) error {
	for _, id := range nodes {
		if v := j.views[id]; !v.Quorate || !slices.Equal(v.Members, nodes) {
			return fmt.Errorf("n%d has the members %v, quorate: %t", id, v.Members, v.Quorate)
		}
		if now()-j.written[id] > fresh {
			return fmt.Errorf("n%d acknowledges no writes", id)
		}
	}
	for _, kind := range []string{resource, job} {
		if r := j.latest(kind); !slices.Contains(nodes, r.node) || now()-r.last > fresh {
			return fmt.Errorf("the %s does not run on %v", kind, nodes)
		}
	}
	return nil
}
