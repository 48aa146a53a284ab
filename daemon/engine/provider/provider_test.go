package provider

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// program is a provider under the test's control.
type program struct {
	t         *testing.T
	c         *servicetest.Cluster
	e         *Engine
	api       *servicetest.Node
	questions []ipcmsg.ProviderQuestion
	heard     []bool // what clients were told
	rings     []totem.RingID
}

func newProgram(t *testing.T) *program {
	p := &program{t: t}
	p.c = servicetest.New(t, 3, func(n *servicetest.Node) {
		e := New("judge", func([]byte) {})
		if n.ID == 1 {
			e.send = func(b []byte) {
				q, err := ipcmsg.ParseProviderQuestion(b)
				if err != nil {
					t.Fatal(err)
				}
				p.questions = append(p.questions, q)
			}
			p.e, p.api = e, n
			n.Router.WatchQuorum(func(q service.QuorumState) {
				if !q.Quiet {
					p.heard, p.rings = append(p.heard, q.Quorate), append(p.rings, q.Ring)
				}
			})
		}
		n.Load(e)
	}, func(c *service.Config) { c.QuorumProvider = true })
	return p
}

func (p *program) last() ipcmsg.ProviderQuestion { return p.questions[len(p.questions)-1] }

func (p *program) say(yes bool) {
	p.e.Heard(ipcmsg.ProviderAnswer{Number: p.last().Number, Quorate: yes}.Append(nil))
}

// expect compares what a client hears that asks, and what those have been told that follow.
func (p *program) expect(what string, asked bool, told ...bool) {
	p.t.Helper()
	if got := p.api.Router.Quorum().Quorate; got != asked {
		p.t.Errorf("%s: who asks hears %v", what, got)
	}
	if !slices.Equal(p.heard, told) {
		p.t.Errorf("%s: clients were told %v, wanted %v", what, p.heard, told)
	}
	p.heard = nil
}

func TestAnswerBelongsToOneMembership(t *testing.T) {
	p := newProgram(t)
	p.c.FormQuiet(1, 2, 3)
	if q := p.last(); !slices.Equal(q.Members, []uint32{1, 2, 3}) || q.Forming || q.Ring.NodeID != 1 {
		t.Fatalf("%+v", q)
	}
	p.say(true)
	p.expect("gained quorum waits for the synchronisation", false)
	p.c.Run()
	p.expect("synchronised", true, true)
	p.say(true)
	p.expect("the same again", true)

	old := p.last()
	p.api.Router.Remaining([]totem.NodeID{1, 2})
	if q := p.last(); !q.Forming || !slices.Equal(q.Members, []uint32{1, 2}) || !slices.Equal(q.Left, []uint32{3}) || q.Ring != old.Ring {
		t.Fatalf("%+v", q)
	}
	p.expect("a node is lost", false)
	p.e.Heard(ipcmsg.ProviderAnswer{Number: old.Number, Quorate: true}.Append(nil))
	p.expect("an answer about the membership before", false)
	p.say(true)
	p.expect("the others are enough", true)

	p.c.FormQuiet(1, 2)
	p.expect("a new ring", false)
	p.say(true)
	p.expect("answered", true)
	p.c.Run()
	p.expect("synchronised again", true, true)

	p.c.Form(1)
	p.expect("alone, and not answered", false)
	p.say(false)
	p.expect("a loss counts at once", false, false)
	p.say(true)
	p.expect("it changes its mind", true, true)
}

func TestLossWithoutRing(t *testing.T) {
	p := newProgram(t)
	p.c.Form(1, 2, 3)
	p.say(true)
	p.expect("start", true, false, true)
	p.api.Router.Remaining([]totem.NodeID{1})
	p.say(false)
	p.expect("lost", false)
	p.c.Advance(noticeDelay)
	p.expect("told, since no ring has come", false, false)
	p.c.Form(1)
	p.say(false)
	p.expect("once for the new ring", false, false)
	p.c.Advance(time.Second)
	p.say(false)
	p.expect("no more", false)
}

// A ring forms just before a loss would be reported. The loss is not attributed to that ring before the provider can answer.
func TestPendingLossWaitsForNewRing(t *testing.T) {
	pending := func() *program {
		p := newProgram(t)
		p.c.Form(1, 2)
		p.say(true)
		p.expect("start", true, false, true)
		p.api.Router.Remaining([]totem.NodeID{1})
		p.say(false)
		p.c.Advance(noticeDelay - 2*time.Millisecond)
		p.c.Form(1, 3)
		p.c.Advance(answerGrace / 2)
		p.expect("no answer yet", false)
		return p
	}
	p := pending()
	p.say(true)
	p.expect("quorum is restored", true, true)

	p = pending()
	p.c.Form(1, 2, 3)
	p.c.Advance(answerGrace / 2)
	p.expect("a further ring does not postpone the loss again", false, false)
}

func TestSilence(t *testing.T) {
	p := newProgram(t)
	p.c.Form(1, 2, 3)
	p.expect("the program is being started", false, false)
	p.say(true)
	p.expect("answered", true, true)
	for range 20 {
		p.c.Advance(defaultTimeout / questionsPerTimeout)
		p.say(true)
	}
	p.expect("steady", true)
	p.c.Advance(defaultTimeout)
	p.expect("it may still answer", true)
	old := p.last().Number
	p.c.Advance(defaultTimeout)
	p.expect("it hangs", false, false)
	p.e.Heard(ipcmsg.ProviderAnswer{Number: old, Quorate: true}.Append(nil))
	p.expect("it answers a question that is too old", false)
	p.c.Form(1, 2)
	p.expect("a ring while it hangs", false, false)
	p.say(true)
	p.expect("it wakes up", true, true)

	p.e.Heard(nil)
	p.expect("it has died", false)
	p.say(true)
	p.expect("the next process answers in time", true)
	p.e.Heard(nil)
	p.c.Advance(defaultTimeout)
	p.expect("no next process", false, false)

	// A ring that changes faster than the timeout hides no program that hangs.
	p.say(true)
	p.heard = nil
	for range 10 {
		p.c.Form(1, 2, 3)
		p.c.Advance(defaultTimeout / 5)
		if p.api.Router.Quorum().Quorate {
			t.Fatal("quorate without an answer")
		}
	}
	if len(p.heard) == 0 || slices.Contains(p.heard, true) {
		t.Errorf("clients were told %v", p.heard)
	}

	p.api.DB.SetUint32(keyTimeout, 100)
	p.say(true)
	p.heard = nil
	p.c.Advance(700 * time.Millisecond)
	p.expect("another timeout", false, false)
}

// Garbage, and answers that nobody has asked for, change nothing.
func TestNonsense(t *testing.T) {
	p := newProgram(t)
	p.e.Heard([]byte("yes 1\n"))
	p.c.Form(1, 2, 3)
	p.expect("no program yet", false, false)
	for _, s := range []string{"", "yes", "yes 99\n", "yes 0\n", "maybe 1\n"} {
		p.e.Heard([]byte(s))
		p.expect(s, false)
	}
}

func TestHandover(t *testing.T) {
	p := newProgram(t)
	p.c.Form(1, 2, 3)
	p.say(true)
	p.heard = nil
	saved := handover.Save()
	p.e.Hand(saved, nil)
	state, err := handover.Open(saved.Bytes(), nil)
	if err != nil || saved.Err() != nil {
		t.Fatal(err, saved.Err())
	}
	next := New("judge", p.e.send)
	p.e.Exit()
	if err := next.Init(p.e.api); err != nil {
		t.Fatal(err)
	}
	next.Hand(state, nil)
	p.e = next
	if state.Err() != nil {
		t.Fatal(state.Err())
	}
	before := len(p.questions)
	p.c.Advance(defaultTimeout / 2)
	if len(p.questions) == before {
		t.Error("no more questions")
	}
	p.say(true)
	p.expect("taken over", true)
	p.c.Advance(2 * defaultTimeout)
	p.expect("the program hangs", false, false)
}
