package replica_test

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// write is an acknowledged change.
type write struct {
	line string
	// holders are the processes that had received it, with the number of states that each had loaded by then.
	holders map[*history]int
	onDisk  bool
}

// audit checks that every primary has every acknowledged change. The only excuse is a crash that destroys the last copy.
type audit struct {
	*world
	writes   []write
	setAside []byte
	token    uint64
	acks     int
}

func newAudit(t *testing.T, seed int64) *audit {
	a := &audit{world: &world{clients: make(map[*replicatest.Node]*client), answered: make(map[string]replicatest.Copies)}}
	a.Cluster = replicatest.New(t, seed)
	a.OneClient(a.fresh, func(n *replicatest.Node) uint64 { return a.clients[n].number }, func(*replicatest.Node) replica.State {
		return &history{world: a.world, live: make(map[string]bool)}
	})
	if seed%7 == 0 {
		a.large = replica.PartSize // so that transfers take several messages
	}
	a.Overlap, a.Answer, a.Died = true, a.acknowledged, a.died
	a.Diverged = func(n *replicatest.Node, snapshot []byte) {
		if !a.TwoNode {
			a.Failf("node %d reports a diverged history", n.ID)
		}
		a.setAside = append(a.setAside, snapshot...)
	}
	return a
}

func stateOf(n *replicatest.Node) *history { return n.State.(*history) }

func (a *audit) acknowledged(n *replicatest.Node, c replica.Client, number uint64, response []byte) {
	change, open := a.clients[n].open[number]
	if a.answer(n, c, number, response); !open || c.Number != a.clients[n].number {
		return
	}
	if a.acks++; a.Ephemeral {
		return
	}
	w := write{line: fmt.Sprintf("%v: %s", c, change), holders: make(map[*history]int)}
	w.onDisk = a.Durable && (a.Volatile == nil || !a.Volatile(n))
	for holder := range a.Copies(n) {
		w.holders[stateOf(holder)] = stateOf(holder).loads
	}
	if !a.TwoNode {
		a.requireAll(n)
	}
	a.writes = append(a.writes, w)
}

// requireAll checks a node that has just acknowledged a change. Other nodes may have acknowledged later ones already.
func (a *audit) requireAll(n *replicatest.Node) {
	for _, w := range a.writes {
		if !a.has(n, w) {
			a.Failf("node %d goes on without %.40q, which was acknowledged and has a copy", n.ID, w.line)
		}
	}
}

// has reports whether the history of a node contains a write, applied or not.
func (a *audit) has(n *replicatest.Node, w write) bool {
	if n.Machine == nil {
		return false
	}
	state := stateOf(n)
	if loads, held := w.holders[state]; held && loads == state.loads || slices.Contains(state.done, w.line) {
		return true
	}
	if n.Machine.Phase() != replica.Running {
		return false
	}
	image, err := n.Machine.Image()
	if err != nil {
		a.Failf("%v", err)
	}
	b, _ := io.ReadAll(image) // from memory
	_, change, _ := strings.Cut(w.line, ": ")
	return bytes.Contains(b, append(le(uint64(len(change))), change...))
}

func le(n uint64) []byte { return []byte{byte(n), byte(n >> 8), byte(n >> 16), 0, 0, 0, 0, 0} }

// died forgets the writes whose last copy was in the process that has crashed.
func (a *audit) died(n *replicatest.Node) {
	a.fresh(n)
	state := stateOf(n)
	a.writes = slices.DeleteFunc(a.writes, func(w write) bool {
		_, held := w.holders[state]
		had := held || slices.Contains(state.done, w.line) || state.loads > 0
		return had && !w.onDisk && !slices.ContainsFunc(a.Nodes, func(o *replicatest.Node) bool { return a.has(o, w) })
	})
}

// finish checks the healed cluster.
func (a *audit) finish() {
	for _, n := range a.Nodes {
		if n.Machine == nil {
			continue
		}
		if !n.Machine.Serving() {
			a.Failf("all nodes are up, and node %d is %v", n.ID, n.Machine.Phase())
		}
		for _, w := range a.writes {
			_, change, _ := strings.Cut(w.line, ": ")
			saved := bytes.Contains(a.setAside, []byte(w.line)) || bytes.Contains(a.setAside, fmt.Appendf(nil, "bytes %d\n%s\n", len(change), change))
			if !slices.Contains(stateOf(n).done, w.line) && !saved {
				a.Failf("node %d has lost %.40q", n.ID, w.line)
			}
		}
	}
}

// overlapping runs one seed. The seed selects the size of the cluster, the nodes with the service and the kind of state.
func overlapping(a *audit, seed int64) {
	nodes := 2 + a.R.Intn(5)
	switch a.Durable = seed%2 == 1; seed % 16 {
	case 0, 1:
		a.TwoNode, nodes = true, 2
	case 2, 3:
		a.Leader = true
	case 6, 7:
		a.Protocol2 = func(*replicatest.Node) bool { return true }
	case 8, 9:
		a.Protocol2 = func(*replicatest.Node) bool { return a.R.Intn(6) == 0 }
		if a.Durable {
			// Release 1bd4f04 applies the uncommitted end of a log, which is then set aside. That excuses no acknowledged change.
			a.Diverged = nil
		}
	case 5:
		a.Volatile = func(n *replicatest.Node) bool { return n.ID%2 == 0 }
	}
	if voters := a.R.Intn(nodes); seed%3 == 0 && !a.TwoNode {
		only := a.R.Perm(nodes)[:voters]
		a.Runs = func(n *replicatest.Node) bool { return !slices.Contains(only, int(n.ID)-1) }
	}
	a.Start(nodes)
	a.Run(1500, 5, a.act, func() { a.Rest() })
	a.finish()
	if n := a.Nodes[a.R.Intn(nodes)]; a.Durable && a.Volatile == nil && n.Machine != nil && len(n.Machine.Members()) > 1 {
		a.Damage(n)
		a.Run(200, 5, a.act, func() { a.Rest() })
		a.finish()
	}
}

func TestOverlappingFaults(t *testing.T) {
	seeds, acks := 0, 0
	replicatest.Seeds(t, 400, func(t *testing.T, seed int64) {
		a := newAudit(t, seed)
		overlapping(a, seed)
		seeds, acks = seeds+1, acks+a.acks
	})
	if t.Logf("%d seeds, %d acknowledged changes", seeds, acks); acks < 10*seeds {
		t.Error("the service is hardly ever available")
	}
}

// The checker must notice what protocol 1 loses.
func TestOverlappingFaultsBreakProtocol1(t *testing.T) {
	type failure string
	lost := 0
	const seeds = 100
	for seed := int64(4); seed < 16*seeds; seed += 16 { // in memory, with majority quorum
		func() {
			defer func() {
				switch text := recover().(type) {
				case nil:
				case failure:
					if strings.Contains(string(text), "was acknowledged and has a copy") {
						lost++
					}
				default:
					panic(text)
				}
			}()
			a := newAudit(t, seed)
			a.Fail = func(text string) { panic(failure(text)) }
			a.Protocol1 = func(*replicatest.Node) bool { return true }
			overlapping(a, seed)
		}()
	}
	if t.Logf("protocol 1 loses acknowledged changes in %d of %d seeds", lost, seeds); lost == 0 {
		t.Error("the checker has noticed nothing")
	}
}

// Members of both protocols keep equal states, and lose nothing while a majority has it.
func TestMixedProtocols(t *testing.T) {
	replicatest.Seeds(t, 200, func(t *testing.T, seed int64) {
		w := newWorld(t, seed)
		w.Leader, w.Durable, w.large = false, seed%3 == 0, int(seed%5/4)*replica.PartSize
		w.Protocol1 = func(*replicatest.Node) bool { return w.R.Intn(3) == 0 }
		w.Protocol2 = func(*replicatest.Node) bool { return w.R.Intn(4) == 0 }
		w.Start(2 + w.R.Intn(4))
		w.Run(600, 4, w.act, w.look)
	})
}

// An ephemeral state never waits, and a later primary gives out higher tokens whatever was lost.
func TestEphemeral(t *testing.T) {
	replicatest.Seeds(t, 200, func(t *testing.T, seed int64) {
		a := newAudit(t, seed)
		a.Ephemeral, a.Protocol2 = true, func(*replicatest.Node) bool { return seed%4 == 0 && a.R.Intn(3) == 0 }
		var highest uint64
		a.Answer = func(n *replicatest.Node, c replica.Client, number uint64, response []byte) {
			if _, open := a.clients[n].open[number]; open && c.Number == a.clients[n].number {
				if n.Machine.Token() <= a.token {
					a.Failf("node %d has token %x after %x", n.ID, n.Machine.Token(), a.token)
				}
				highest = max(highest, n.Machine.Token())
			}
			a.answer(n, c, number, response)
		}
		a.Start(1 + a.R.Intn(5))
		a.Run(1000, 5, a.act, func() {
			a.Rest()
			a.token = highest
			for _, n := range a.Nodes {
				if n.Machine != nil && n.Machine.Phase() == replica.Waiting {
					a.Failf("node %d waits for %v", n.ID, n.Machine.Missing())
				}
			}
		})
	})
}
