//go:build system

package ctl

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// span is a time in which one node has noted the same thing without a gap.
type span struct {
	node     int
	detail   string
	from, to time.Duration
}

// journals returns the keys that the production cluster has acknowledged, and the spans of its quorums and lock jobs.
func (a *admin) journals() (keys []string, spans map[string][]span) {
	spans = map[string][]span{}
	for id := 1; id <= machines; id++ {
		text, _ := os.ReadFile(a.journal(id)) // a node that has never run has none
		for line := range strings.Lines(string(text)) {
			var kind, cluster, detail string
			var at time.Duration
			if _, err := fmt.Sscanln(line, &kind, &cluster, &at, &detail); err != nil || cluster != production || !strings.HasSuffix(line, "\n") {
				continue
			}
			list := spans[kind]
			switch last := len(list) - 1; {
			case kind == "W":
				keys = append(keys, detail)
			case last >= 0 && list[last].node == id && list[last].detail == detail && (kind == "L" || at-list[last].to < 3*sampleInterval):
				list[last].to = at
			default:
				spans[kind] = append(list, span{id, detail, at, at})
			}
		}
	}
	return keys, spans
}

// judge checks the journals against the keys that the store has. acknowledged was read before those.
func (a *admin) judge(acknowledged, stored []string, spans map[string][]span) {
	slices.Sort(stored)
	lost := slices.DeleteFunc(slices.Clone(acknowledged), func(key string) bool {
		_, found := slices.BinarySearch(stored, key)
		return found
	})
	if len(lost) > 0 {
		a.t.Fatalf("VIOLATION: %d of %d acknowledged writes are lost, such as %s", len(lost), len(acknowledged), lost[0])
	}
	a.exclude(spans["L"], "two owners of the lock", func(x, y string) bool { return x != y })
	a.exclude(spans["Q"], "two quorums", func(x, y string) bool {
		return !slices.ContainsFunc(strings.Split(x, ","), func(id string) bool { return slices.Contains(strings.Split(y, ","), id) })
	})
}

func (a *admin) exclude(spans []span, what string, rivals func(x, y string) bool) {
	for i, x := range spans {
		for _, y := range spans[:i] {
			if x.from < y.to && y.from < x.to && rivals(x.detail, y.detail) {
				a.t.Fatalf("VIOLATION: %s: %+v and %+v; the clock is at %v", what, x, y, a.now())
			}
		}
	}
}
