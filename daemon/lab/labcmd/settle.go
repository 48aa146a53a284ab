//go:build linux

package labcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	cluster "github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

// scene is what the observers have reported.
func (l *lab) scene() *scene {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &scene{nodes: len(l.nodes), views: map[int]*view{}, network: l.network, links: l.plan.Links, witness: l.plan.Witness, down: map[int]linkDown{}}
	for _, n := range l.nodes {
		if n.state == running {
			s.views[n.ID], s.down[n.ID] = n.view, n.links
		}
	}
	return s
}

// changed returns a channel that is closed at the next report.
func (l *lab) changed() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.news
}

// lastView is when a running node last saw another ring.
func (l *lab) lastView() time.Time {
	return l.last(func(n *node) time.Time { return n.viewed })
}

func (l *lab) last(when func(*node) time.Time) (t time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, n := range l.nodes {
		if n.state == running && when(n).After(t) {
			t = when(n)
		}
	}
	return t
}

// linksInterval is the time between questions for links, which tell nothing by themselves. Each node has one to each other node.
// So on 64 nodes a short interval would leave the daemons no time for their ring.
func (l *lab) linksInterval() time.Duration {
	const shortest, few = 50 * time.Millisecond, 8
	return shortest * time.Duration(max(1, l.plan.Nodes*l.plan.Nodes/(few*few)))
}

// checked tells whether all running nodes have told of their links since a time. It asks those that have not.
func (l *lab) checked(since time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := true
	for _, n := range l.nodes {
		if n.state == running && n.observer != nil && n.checked.Before(since) {
			n.observer.question()
			all = false
		}
	}
	return all
}

// settle waits until the nodes agree, among those that hear each other, and says what has changed since before.
func (l *lab) settle(before *scene, began time.Time, say printf) error {
	tick := time.NewTicker(l.linksInterval())
	defer tick.Stop()
	knet := l.plan.Transport == cluster.Knet
	asked := began
	for {
		news, now := l.changed(), l.scene()
		_, why, minor := now.rings()
		end := began.Add(l.settlePatience())
		if minor {
			end = later(began, l.lastView()).Add(minorPatience)
		}
		if why == "" && knet {
			switch {
			case !l.checked(asked):
				why = "some nodes do not report their link state"
			case now.unlinked() != "":
				why = now.unlinked()
			}
		}
		late := time.Now().After(end)
		votes := ""
		if l.qnetd != nil && (why == "" || late) {
			var pending string
			votes, pending = l.witnessVotes()
			why = cmp.Or(why, pending)
		}
		if why == "" || late {
			l.tell(before, began, say)
			if votes != "" {
				say("%s", votes)
			}
			if why != "" && !minor {
				say("not converged after %s: %s", seconds(time.Since(began)), why)
			}
			return nil
		}
		select {
		case <-news:
		case <-tick.C:
			asked = time.Now()
		case <-l.leaving:
			return errLeaving
		}
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (l *lab) tell(before *scene, began time.Time, say printf) {
	now := l.scene()
	old, _, _ := before.rings()
	rings, _, _ := now.rings()
	say("%s; %s", change(old, rings, later(began, l.lastView()).Sub(began)), now.summary(rings))
	took := seconds(later(began, l.last(func(n *node) time.Time { return n.linked })).Sub(began))
	was, is := before.broken(), now.broken()
	if lost := without(is, was); len(lost) > 0 {
		say("down after %s: %s", took, label(lost))
	}
	mended := slices.DeleteFunc(without(was, is), func(w wire) bool { return !now.mates(w) }) // else their node is out
	if len(mended) > 0 {
		say("up after %s: %s", took, label(mended))
	}
}

// status is the table of nodes, each with its own view, and the faults in force.
func (l *lab) status(width int) string {
	if l.plan.Transport == cluster.Knet {
		for began := time.Now(); !l.checked(began) && time.Since(began) < linksPatience; {
			select {
			case <-l.changed():
			case <-time.After(l.linksInterval()):
			}
		}
	}
	votes := ""
	if l.witness != nil {
		votes, _ = l.witnessVotes()
	}
	s := l.scene()
	rings, _, _ := s.rings()
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s; up for %v\n\n", l.place.name, s.summary(rings), time.Since(l.began).Round(time.Second))
	w := hostio.NewTable(&b, width)
	fmt.Fprintln(w, "NODE\tDAEMON\tRING\tMEMBERS\tQUORUM\tLINKS DOWN")
	l.mu.Lock()
	for _, n := range l.hosts() {
		ring, sees, quorate, down := "-", "-", "-", "-"
		if v := n.view; v != nil && n.state == running {
			ring, sees, quorate = v.Ring, list(v.Members), map[bool]string{true: "yes", false: "no"}[v.Quorate]
			down = s.unreached(n.ID)
		}
		fmt.Fprintf(w, "%s\t%s %s\t%s\t%s\t%s\t%s\n", list([]int{n.id()}), n.Daemon.Name, n.state, ring, sees, quorate, down)
	}
	faults := l.network.lines()
	l.mu.Unlock()
	if lost, err := l.Overruns(); err != nil {
		faults = append(faults, err.Error())
	} else if lost > 0 {
		faults = append(faults, "the network emulator was overloaded and lost "+plural(lost, "packet"))
	}
	if votes != "" {
		faults = append(faults, votes)
	}
	if l.plan.Pacemaker {
		faults = append(faults, l.pacemaker())
	}
	w.Flush()
	if faults != nil {
		fmt.Fprintf(&b, "\n%s\n", strings.Join(faults, "\n"))
	}
	return b.String()
}

// unreached lists by link which running nodes a node does not reach: "0 to 2 4".
func (s *scene) unreached(id int) string {
	if s.down[id] == nil {
		return "-"
	}
	var out []string
	for l := range s.links {
		peers := slices.DeleteFunc(slices.Clone(s.down[id][l]), func(p int) bool { return s.views[p] == nil })
		if len(peers) > 0 {
			out = append(out, fmt.Sprintf("%d to %s", l, list(peers)))
		}
	}
	if out == nil {
		return "none"
	}
	return strings.Join(out, ", ")
}
