package incident

import (
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// scripted is the recorder of n1 in a ring of three. The path to n3 has the given loss and delay.
type scripted struct {
	*Recorder
	world  *simloop.World
	random *rand.Rand
	sent   [][]byte
	rounds clock.Alarm

	loss             float64
	delay            time.Duration
	forming          bool
	laggard          totem.NodeID
	syncing          []totem.NodeID
	received, newest uint32 // messages per second
}

func (s *scripted) Probe(to totem.NodeID, id uint8, large bool) {
	delay := time.Millisecond
	if to == 3 {
		if s.random.Float64() < s.loss {
			return
		}
		delay += time.Duration((0.5 + s.random.Float64()) * float64(s.delay))
	}
	s.env.Turns.After(delay, func() { s.env.Monitor.Responded(s.world.Now(), to, id, large) })
}

func (s *scripted) probeRound() {
	m, now := s.env.Monitor, s.world.Now()
	m.Begin(now)
	for _, p := range m.Send(now) {
		s.Probe(p.To, p.ID, p.Full)
	}
	s.rounds.Set(m.Next())
}
func (*scripted) OnProbeReply(func(totem.NodeID, uint8, bool)) {}
func (*scripted) Interfaces() []transport.Interface            { return nil }
func (*scripted) Peer(totem.NodeID) transport.PeerEvidence     { return transport.PeerEvidence{} }

func (s *scripted) start() *scripted {
	s.world, s.random = simloop.New(), rand.New(rand.NewSource(1))
	count := func(rate uint32) seq.Num { return seq.New(rate * uint32(s.world.Now().Sub(0)/time.Second)) }
	s.Recorder = New(Env{
		Self: 1, Turns: s.world.NewNode(), Wall: time.Now, Log: logsys.Discard(), Offload: func(_, _ func()) {}, Network: s,
		Monitor: &pathmon.Monitor{Schedule: pathmon.NewSchedule(0, 3, 3*time.Second, 7*time.Second)}, Requested: func() { s.rounds.Set(s.env.Monitor.Next()) },
		Progress: func() srp.Progress {
			return srp.Progress{Forming: s.forming, TokenAt: s.world.Now(), Since: s.world.Now(), Received: count(s.received)}
		},
		Laggard:       func() (totem.NodeID, seq.Num) { return s.laggard, count(s.newest).Next() },
		Synchronizing: func() []totem.NodeID { return s.syncing },
		Multicast:     func(msg []byte) bool { s.sent = append(s.sent, msg); return true },
	}, &Loaded{})
	s.rounds = s.env.Turns.NewAlarm(s.probeRound)
	s.Configure(Timeouts{Token: 3 * time.Second, Detection: 7 * time.Second}, map[uint32]string{1: "n1", 2: "n2", 3: "n3"})
	s.Start()
	s.form([]totem.NodeID{1, 2, 3}, nil, nil)
	return s
}

func (s *scripted) runFor(seconds int) {
	for range seconds {
		s.env.Turns.After(0, s.Tick)
		s.world.RunFor(time.Second)
	}
}

// only returns the one incident of a kind, which must blame n3.
func (s *scripted) only(t *testing.T, kind, summary string) *record {
	t.Helper()
	list := slices.DeleteFunc(slices.Clone(s.records), func(r *record) bool { return r.Kind != kind })
	if len(list) != 1 || list[0].Summary != summary || !slices.Equal(list[0].Nodes, []uint32{3}) {
		t.Fatalf("want %q in %s", summary, s.Incidents(0))
	}
	return list[0]
}

func TestStallNamesTheNodeAtFault(t *testing.T) {
	const unknown, loss, latency = ", waiting for n3: cause unknown", ": packet loss at n3", ": high latency at n3"
	for name, x := range map[string]struct {
		ring scripted
		want string
	}{
		"inbound loss":      {scripted{laggard: 3, loss: 0.2}, loss},
		"outbound loss":     {scripted{laggard: 2, loss: 0.2}, loss},
		"little loss":       {scripted{laggard: 3, loss: 0.04}, loss},
		"crawl":             {scripted{laggard: 3, received: 1, newest: 20}, unknown},
		"late replies":      {scripted{laggard: 3, delay: 2 * time.Second}, latency},
		"very late replies": {scripted{laggard: 3, delay: 6 * time.Second}, latency},
		"synchronization":   {scripted{syncing: []totem.NodeID{3}}, ": slow service synchronization on n3"},
		"no ring forms":     {scripted{forming: true, loss: 0.5}, loss},
	} {
		t.Run(name, func(t *testing.T) {
			s, want := x.ring.start(), "delivery stalled"+x.want
			s.runFor(640)
			if rec := s.only(t, ipcmsg.IncidentStall, want); rec.Outage < 630_000 || rec.Outage > 640_000 || (s.Stuck() == nil) != s.forming {
				t.Errorf("outage of %d ms, stuck: %v", rec.Outage, s.Stuck())
			}
			sent := s.sent
			s.laggard, s.syncing, s.forming = 0, nil, false
			if s.runFor(1); s.Stuck() != nil {
				t.Error("the stall has not ended")
			}
			if len(sent) > 0 {
				other := new(scripted).start()
				other.Receive(2, sent[len(sent)-1])
				other.only(t, ipcmsg.IncidentStall, want)
			}
		})
	}
}

func TestAccountsWaitForSynchronization(t *testing.T) {
	s := (&scripted{syncing: []totem.NodeID{3}}).start()
	if s.runFor(60); len(s.sent) > 0 {
		t.Errorf("sent during synchronization: %s", s.sent)
	}
	if s.sendTimer != nil {
		t.Error("polls between ticks")
	}
	s.syncing = nil
	if s.runFor(1); len(s.sent) == 0 {
		t.Error("sent no account afterwards")
	}
}

func TestBusyRingIsNotStalled(t *testing.T) {
	s := (&scripted{laggard: 3, received: 1000, newest: 1000}).start()
	if s.runFor(60); len(s.records) != 1 {
		t.Errorf("%s", s.Incidents(0))
	}
}
