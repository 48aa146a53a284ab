package transaction_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/seed"
)

const (
	// transactionsPerSeed counts only those that at least one node has staged.
	transactionsPerSeed = 10
	// permanentHosts are never removed, so a node that returns still knows a peer.
	permanentHosts = 3
)

// TestSearch runs random changes on whole daemons, under crashes, partitions and failing disks. In the end, all listed
// nodes must have one configuration and one key. It must contain every change that was reported as done, and none
// that was reported as failed. Every start must succeed, and two partitions must never have quorum at once.
func TestSearch(t *testing.T) {
	counts := map[string]int{}
	seed.Each(t, 1, 6, func(t *testing.T, number uint64) {
		s := &search{cluster: newCluster(t, number, 3+int(number%3)), counts: counts, outcomes: map[string]api.Outcome{}}
		for _, h := range s.hosts {
			h.latency = time.Millisecond << s.rnd.IntN(8)
		}
		s.timeout = 30 * time.Minute // repeated faults get a node quarantined
		s.net.Tap(s.packet)
		for staged, attempts := 0, 0; staged < transactionsPerSeed; attempts++ {
			if attempts > 50*transactionsPerSeed {
				t.Fatal("the cluster accepts no more changes")
			}
			if s.step() {
				staged++
				counts["staged transactions"]++
			}
		}
		s.verify()
	})
	t.Log(counts)
}

type search struct {
	*cluster
	counts   map[string]int
	outcomes map[string]api.Outcome // by the key that each change adds
	trigger  func() bool            // asked at each packet
}

func (s *search) packet(simnet.Way, []byte) {
	if s.trigger != nil && s.trigger() {
		s.trigger = nil
		s.world.Do(0, s.fault)
	}
}

func (s *search) running() []*host {
	return slices.DeleteFunc(slices.Clone(s.hosts), func(h *host) bool { return !h.up() })
}

func (s *search) pick(hosts []*host) *host { return hosts[s.rnd.IntN(len(hosts))] }

func (s *search) promised() (highest uint64) {
	for _, h := range s.hosts {
		record, err := storage.Store{Disk: &h.disk, StateDir: "/var/lib/corosync"}.Load()
		s.must(err)
		highest = max(highest, record.Promised)
	}
	return highest
}

// step lets one or two administrators request a change, and reports whether one was staged.
func (s *search) step() bool {
	if s.rnd.IntN(2) == 0 || len(s.running()) == 0 {
		s.repair()
		if s.rnd.IntN(3) == 0 {
			s.arm() // hits the catch-up
		}
	}
	s.world.RunFor(s.upTo(15 * time.Second))
	before := s.promised()
	var finish []func()
	for range 1 + s.rnd.IntN(5)/4 {
		if hosts := s.running(); len(hosts) > 0 {
			h := s.pick(hosts)
			if state := h.state(); state != nil && h.up() {
				finish = append(finish, s.change(h, state))
			}
		}
	}
	s.arm()
	for _, fn := range finish {
		fn()
	}
	s.trigger = nil
	if hosts := s.running(); slices.ContainsFunc(hosts, func(h *host) bool { return !bytes.Equal(h.files[keyPath], hosts[0].files[keyPath]) }) {
		s.counts["steps that left different keys"]++
	}
	return s.promised() > before
}

// change sends a random request, and returns the function that waits for it.
func (s *search) change(h *host, state *api.State) func() {
	marker := fmt.Sprintf("application.change%d", len(s.outcomes))
	s.outcomes[marker] = api.Uncertain
	req := api.Request{Op: api.OpChange, Base: state.Digest, Text: s.edit(state.Text, marker+"=yes"), Accept: []api.Kind{api.RiskVotes}}
	switch s.rnd.IntN(12) {
	case 0, 1:
		req.Op = api.OpRotate
	case 2:
		req.Summary = "totem.crypto_cipher=" + []string{"aes128", "aes192", "aes256"}[s.rnd.IntN(3)]
		req.Text = s.edit(req.Text, req.Summary)
	case 3:
		req.Summary = fmt.Sprint("totem.token=", 1000+s.rnd.IntN(4000))
		req.Text = s.edit(req.Text, req.Summary)
	case 4:
		req.Summary, req.Text = "link", s.edit(req.Text, s.toggleLink(req.Text)...)
	case 5, 6, 7:
		s.changeNode(&req, state)
	case 8, 9, 10:
		for range 1 + s.rnd.IntN(2) {
			setting := fmt.Sprintf("node.n%d.quorum_votes=%d", 1+s.rnd.IntN(permanentHosts), 1+s.rnd.IntN(1<<s.rnd.IntN(4)))
			req.Summary, req.Text = req.Summary+setting+" ", s.edit(req.Text, setting)
		}
	}
	s.logf("%v requests %s %s (%s)", h, req.Op, req.Summary, marker)
	k := h.send(req)
	return func() {
		r := k.wait()
		s.logf("%s: %s %d %v %+v", marker, r.Outcome, r.Revision, r.Errors, r.Plan)
		s.counts["outcome "+string(r.Outcome)]++
		if req.Op == api.OpChange {
			s.outcomes[marker] = r.Outcome
		}
		if r.Outcome == api.Done && req.Op == api.OpChange {
			s.provisionFrom(h)
		}
	}
}

// changeNode takes one step of a join or a removal.
func (s *search) changeNode(req *api.Request, state *api.State) {
	h := s.pick(s.hosts[permanentHosts:])
	switch i := slices.IndexFunc(state.Nodes, func(n api.Node) bool { return n.ID == h.id }); {
	case i < 0:
		req.Summary, req.Text = "add "+h.String(), s.withNode(req.Text, h, 0)
		if state.Quorate && !slices.Contains(s.listed(s.newest().text()), h) { // join replaces the files of a removed machine
			h.crash()
			h.files = nil
		}
	case !state.Nodes[i].Member:
		req.Summary, req.Text = "remove "+h.String(), s.withoutNode(req.Text, h)
	case state.Nodes[i].Votes == 0 && s.rnd.IntN(3) == 0:
		req.Summary, req.Op, req.Node = h.String(), api.OpRetire, h.id
	default:
		req.Summary = fmt.Sprintf("node.%v.quorum_votes=%d", h, 1-state.Nodes[i].Votes)
		req.Text = s.edit(req.Text, req.Summary)
	}
}

// provisionFrom does what join does on listed nodes without files, and wipes the nodes that have been removed.
func (s *search) provisionFrom(member *host) {
	if !member.Exists(confPath) {
		return
	}
	for _, h := range s.hosts {
		if !slices.Contains(s.listed(member.text()), h) {
			h.crash()
			h.files = nil
		} else if !h.Exists(confPath) && !h.up() {
			h.provision(member.text(), member.files[keyPath])
			h.boot()
		}
	}
}

// arm chooses the moment of the next fault. The first commit is the most dangerous one.
func (s *search) arm() {
	if len(s.running()) == 0 {
		return
	}
	s.net.Drop(nil)
	switch s.rnd.IntN(8) {
	case 0, 1:
		packets := s.rnd.IntN(30 << s.rnd.IntN(6))
		s.trigger = func() bool { packets--; return packets < 0 }
	case 2:
		s.atCommit()
	case 3, 4:
		s.splitCommit()
	case 5:
		s.counts["fault: crash in a write"]++
		s.pick(s.running()).crashIn = 1 + s.rnd.IntN(12)
	case 6:
		s.counts["fault: all crash in a write"]++
		for _, h := range s.running() {
			h.crashIn = 5 + s.rnd.IntN(6)
		}
	}
}

// splitCommit lets some nodes miss the last confirmation: they lose half of the packets with messages,
// and the network splits as soon as another node has committed.
func (s *search) splitCommit() {
	late := s.rnd.Uint64()
	s.net.Drop(func(w simnet.Way, datagram []byte) bool {
		const tokenBytes = 170
		return s.trigger != nil && late>>w.To&1 == 1 && len(datagram) > tokenBytes && s.rnd.IntN(2) == 0
	})
	s.atCommit()
	committed := s.trigger
	s.trigger = func() bool {
		if !committed() {
			return false
		}
		var groups [2][]simnet.ID
		for _, h := range s.hosts {
			groups[late>>h.id&1] = append(groups[late>>h.id&1], simnet.ID(h.id))
		}
		s.logf("partition: %v", groups)
		s.counts["fault: partition at the commit"]++
		s.net.Partition(groups[:]...)
		s.trigger = nil
		return s.rnd.IntN(3) == 0
	}
}

// atCommit injects a fault when the first node applies a revision.
func (s *search) atCommit() {
	revisions := func() (all string) {
		for _, h := range s.running() {
			r, _ := h.keys.GetString(api.RevisionKey)
			all += r
		}
		return all
	}
	before := revisions()
	s.trigger = func() bool { return revisions() != before }
}

func (s *search) fault() {
	if len(s.running()) == 0 {
		return
	}
	h := s.pick(s.running())
	kind := []string{"crash", "crash", "all crash", "partition", "partition", "partition", "pause", "full disk", "reload", "upgrade"}[s.rnd.IntN(10)]
	s.counts["fault: "+kind]++
	s.logf("fault: %s (%v)", kind, h)
	switch kind {
	case "crash":
		h.crash()
	case "all crash":
		for _, h := range s.hosts {
			s.world.Do(s.upTo(2*h.latency), h.crash)
		}
	case "partition":
		s.partition()
	case "pause":
		h.loop.Pause()
		s.world.Do(s.upTo(15*time.Second), h.loop.Resume)
	case "full disk":
		h.full = true
	case "reload":
		h.loop.Input(h.node.Reload)
	case "upgrade":
		h.upgrade()
	}
}

func (s *search) partition() {
	groups := make([][]simnet.ID, 2+s.rnd.IntN(4)/3)
	for _, h := range s.hosts {
		i := s.rnd.IntN(len(groups))
		groups[i] = append(groups[i], simnet.ID(h.id))
	}
	s.logf("partition: %v", groups)
	s.net.Partition(groups...)
}

// repair starts all nodes. Sometimes the partition only changes, so that another majority meets.
func (s *search) repair() {
	s.heal()
	if s.rnd.IntN(4) == 0 {
		s.partition()
	}
}

func (s *search) heal() {
	s.logf("heal")
	s.trigger = nil
	s.net.Heal()
	for _, h := range s.hosts {
		h.full, h.crashIn = false, 0
		h.boot()
	}
}

func (s *search) verify() {
	s.world.RunFor(time.Second)
	s.heal()
	s.world.RunFor(30 * time.Second)
	s.provisionFrom(s.newest())
	s.converge()
	final := s.newest().text()
	for marker, outcome := range s.outcomes {
		if outcome != api.Uncertain && has(final, marker) != (outcome == api.Done) {
			s.t.Errorf("%s ended as %s, but the final file is:\n%s", marker, outcome, final)
		}
	}
	// A node that restarts shows that the key on the disks is the one in use.
	s.hosts[0].crash()
	s.hosts[0].boot()
	if s.converge(); !bytes.Equal(s.newest().text(), final) {
		s.t.Error("the file changed after the nodes had agreed")
	}
}
