package transaction

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	trialInterval = 50 * time.Millisecond
	// minTrial is how long the ring must work with new settings.
	minTrial = time.Second
	// A link may take minLinkWait longer than its pings need, and at most maxLinkWait.
	minLinkWait = 3 * time.Second
	maxLinkWait = 40 * time.Second
	// paddingBytes exceeds a jumbo frame, in Base64.
	paddingBytes = 7 << 10
)

// trial runs Totem and the transport with new settings. Files, cmap and votes keep the old ones, so clients do not see
// a change that is reverted, and a crash reverts it too.
type trial struct {
	settings *config.Config
	required []path
	start    clock.Instant
	// askedAt is since when the token is awaited, or 0.
	askedAt    clock.Instant
	stallLimit time.Duration
	failed     bool
}

type path struct {
	to   totem.NodeID
	link int
}

func (s *Sync) try(t *transaction) {
	if s.txn != t || t.change == nil {
		return
	}
	old := s.env.Config()
	a, b := old.Totem, t.next.Totem
	if a.ConfigVersion = b.ConfigVersion; a == b && sameLinks(old, t.next) {
		t.confirmed = true
		s.report(t, report{})
		return
	}
	t.trial = &trial{
		settings: withNodesOf(t.next, old), required: s.requiredPaths(t), start: s.env.Turns.Now(),
		// The rest of the timeout is for the old links to come up again, before a member is declared failed.
		stallLimit: min(a.Token(), b.Token(), cmp.Or(a.Silence(), a.Token()), cmp.Or(b.Silence(), b.Token())) / 3,
	}
	if err := s.retune(); err != nil {
		s.revert(t, err.Error())
		return
	}
	s.observe(t)
}

func sameLinks(a, b *config.Config) bool {
	links := a.Links
	for i := range links {
		links[i].Bind = b.Links[i].Bind // a reload does not derive it
	}
	return reflect.DeepEqual(links, b.Links)
}

// withNodesOf leaves out the new nodes. If they were running, their arrival would end the transaction.
func withNodesOf(next, old *config.Config) *config.Config {
	c := *next
	for i := range c.Links {
		c.Links[i].Members = slices.DeleteFunc(slices.Clone(c.Links[i].Members), func(m config.Member) bool {
			return assess.Find(old, m.NodeID) == nil
		})
	}
	return &c
}

// requiredPaths returns the paths to members that work now or are new. A link that is already broken blocks no change.
func (s *Sync) requiredPaths(t *transaction) (paths []path) {
	for _, id := range t.members {
		status, _ := s.env.NodeStatus(id)
		for i := range t.next.Links {
			if id != s.self && t.next.Links[i].Configured && (status.Links[i].Connected || !s.env.Config().Links[i].Configured) {
				paths = append(paths, path{id, i})
			}
		}
	}
	return paths
}

// observe continues after this member's confirmation, because only the confirmations of all show that the ring works.
func (s *Sync) observe(t *transaction) {
	tr, now := t.trial, s.env.Turns.Now()
	if s.txn != t || t.round != roundTrial || tr.failed {
		return
	}
	s.env.Turns.After(trialInterval, func() { s.observe(t) })
	if tr.askedAt == 0 {
		tr.askedAt = now
		s.env.AwaitToken(func() { tr.askedAt = 0 })
	} else if now.Sub(tr.askedAt) > tr.stallLimit {
		s.revert(t, fmt.Sprintf("the new settings break connectivity: no token arrived for %d ms", tr.stallLimit.Milliseconds()))
		return
	}
	switch elapsed := now.Sub(tr.start); {
	case elapsed < minTrial:
	case !t.confirmed:
		s.confirm(t, elapsed)
	case elapsed > roundTimeout:
		s.revert(t, "the new settings break connectivity: the token circulates, but messages do not arrive")
	}
}

func (s *Sync) confirm(t *transaction, elapsed time.Duration) {
	var down []string
	var limit time.Duration
	for _, p := range t.trial.required {
		if status, _ := s.env.NodeStatus(p.to); !status.Links[p.link].Connected {
			l := &t.next.Links[p.link]
			limit = max(limit, minLinkWait+l.PingInterval()*time.Duration(l.PongCount+1))
			down = append(down, fmt.Sprintf("link %d to %s (%s) is down; check both addresses, and that no firewall blocks UDP port %d",
				p.link, s.name(p.to), status.Links[p.link].Dst, cmp.Or(int(l.Port), config.DefaultPort+p.link)))
		}
	}
	if len(down) == 0 {
		t.confirmed = true
		s.report(t, report{Padding: make([]byte, paddingBytes)})
	} else if elapsed > min(limit, maxLinkWait) {
		s.revert(t, down[:min(len(down), maxFindings)]...)
	}
}

// revert restores the old settings at once, because the report may need them.
func (s *Sync) revert(t *transaction, reasons ...string) {
	t.trial.failed = true
	s.retuneSoon()
	s.report(t, report{Abort: api.Reverted, Errors: reasons})
}
