package clients

import (
	"fmt"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Resets are the hosts that each model resets, including faulty ones.
type Resets struct{ Proxmox, Pacemaker, SBD, DLM Set }

// Count adds up the models, because each stands for a different cluster.
func (r Resets) Count() int { return r.Proxmox.Len() + r.Pacemaker.Len() + r.SBD.Len() + r.DLM.Len() }

// Hosts returns the hosts that any model resets.
func (r Resets) Hosts() Set { return r.Proxmox.Union(r.Pacemaker).Union(r.SBD).Union(r.DLM) }

// Among returns the resets of the given hosts.
func (r Resets) Among(hosts Set) Resets {
	return Resets{r.Proxmox.Intersect(hosts), r.Pacemaker.Intersect(hosts), r.SBD.Intersect(hosts), r.DLM.Intersect(hosts)}
}

// Score is the harm done in a run.
type Score struct {
	Lost        int // commits, apart from those in LastPass
	LastPass    int // see [LostCommit]
	Owners      Set // nodes that remained owners after a takeover
	Resets      Resets
	faults.Gaps // between the commits of the worst healthy node
}

// Score applies all models.
func (r Run) Score(healthy []int) Score {
	lost := r.LostCommits()
	s := Score{Owners: r.twoOwners(lost), Resets: Resets{r.proxmox(), r.pacemaker(), r.sbd(), r.dlm()}}
	for _, c := range lost {
		if c.LastPass {
			s.LastPass++
		} else {
			s.Lost++
		}
	}
	for _, id := range healthy {
		g := faults.MeasureGaps(r.Commits(id), r.From, r.To)
		s.Longest, s.Stalled = max(s.Longest, g.Longest), max(s.Stalled, g.Stalled)
	}
	return s
}

// Criterion is a part of a score.
type Criterion string

// The criteria, from the most severe.
const (
	LostCommits Criterion = "lost commits"
	TwoOwners   Criterion = "two owners"
	HostsReset  Criterion = "hosts reset"
	TimeStalled Criterion = "time stalled"
)

// stallMargin is the smallest difference in the time stalled that counts.
const stallMargin = 2 * time.Second

// WorseThan returns the criteria by which s is worse than other, in order, up to the first by which it is better.
func (s Score) WorseThan(other Score) (worse []Criterion) {
	for _, c := range []struct {
		name   Criterion
		excess int
	}{
		{LostCommits, s.Lost - other.Lost},
		{TwoOwners, s.Owners.Len() - other.Owners.Len()},
		{HostsReset, s.Resets.Count() - other.Resets.Count()},
		{TimeStalled, int((s.Stalled - other.Stalled) / stallMargin)},
	} {
		if c.excess < 0 {
			break
		}
		if c.excess > 0 {
			worse = append(worse, c.name)
		}
	}
	return worse
}

func (s Score) String() (text string) {
	if s.Lost+s.LastPass > 0 {
		text = fmt.Sprintf("%d commits lost (%d in the token's last pass), ", s.Lost+s.LastPass, s.LastPass)
	}
	add := func(what string, nodes Set) {
		if !nodes.Empty() {
			text += fmt.Sprintf("%s %v, ", what, nodes)
		}
	}
	add("second owner on", s.Owners)
	add("Proxmox VE resets", s.Resets.Proxmox)
	add("Pacemaker fences", s.Resets.Pacemaker)
	add("sbd resets", s.Resets.SBD)
	add("DLM fences", s.Resets.DLM)
	return text + s.Gaps.String()
}
