//go:build cluster

package contracts

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/evt"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/libcorosync-go/tmr"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// Under each fault every call returns when its context ends, and releases take effect although theirs had ended before.
// Afterwards nothing is leaked, and no message or event is lost.
func TestContexts(t *testing.T) {
	if role() != "" {
		f := newFixture(t, role())
		f.underFault()
		f.afterFault()
		return
	}
	c := newCluster(t, 3, "clm", "ckpt", "evt", "msg", "tmr")
	for _, fault := range []struct {
		name           string
		inject, repair func()
	}{
		{"hung services", c.stopServices, c.continueServices},
		{"no quorum", c.isolate, c.heal},
		{"hung daemon", c.Node(1).Pause, c.Node(1).Resume},
	} {
		t.Log(fault.name)
		client := c.act(1, fault.name)
		client.at("inject", fault.inject)
		client.at("repair", fault.repair)
		client.succeeds()
	}
}

type calls map[string]func(context.Context) error

// fixture has a client of every package, with resources to use and to release. Their names begin with the fault.
type fixture struct {
	*testing.T
	ctx   context.Context
	fault string

	ckpt       *ckpt.Client
	msg        *msg.Client
	evt        *evt.Client
	clm        *clm.Client
	tmr        *tmr.Client
	component  *component.Conn
	cpg        *cpg.Client
	cmap       *cmap.Client
	cfg        *cfg.Client
	quorum     *quorum.Client
	votequorum *votequorum.Client

	checkpoint  *ckpt.Checkpoint
	full, empty *msg.Queue
	channel     *evt.Channel
	timer       *tmr.Timer
	events      chan evt.Event

	releases calls
	released map[string]func() error // nil once the release has taken effect
	repeated map[string]func() error // the same, but the check itself releases
}

func newFixture(t *testing.T, fault string) *fixture {
	ctx := testContext(t)
	f := &fixture{
		T: t, ctx: ctx, fault: fault, events: make(chan evt.Event, 10), releases: calls{},
		released: map[string]func() error{}, repeated: map[string]func() error{},
		ckpt: must(ckpt.Dial(ctx)), msg: must(msg.Dial(ctx)), evt: must(evt.Dial(ctx)), clm: must(clm.Dial(ctx)), tmr: must(tmr.Dial(ctx)),
		component: must(component.Dial(ctx, "openais_ckpt", component.Options{})),
		cpg:       must(cpg.Dial(ctx, cpg.Options{})), cmap: must(cmap.Dial(ctx, cmap.Options{})), cfg: must(cfg.Dial(ctx, cfg.Options{})),
		quorum: must(quorum.Dial(ctx, quorum.Options{})), votequorum: must(votequorum.Dial(ctx, votequorum.Options{})),
	}
	f.checkpoint = must(f.ckpt.Create(ctx, f.name("used"), ckpt.Attributes{Retention: ckpt.Forever}))
	f.full, f.empty = f.queue("full"), f.queue("empty")
	for _, data := range []string{"first", "second"} {
		check(t, f.msg.Send(ctx, f.name("full"), msg.Message{Data: []byte(data)}))
	}
	f.timer = must(f.tmr.Start(ctx, time.Hour, time.Hour, func(uint64) {}))
	f.channel = must(f.evt.Open(ctx, f.name("used")))
	must(f.channel.Subscribe(ctx, func(e evt.Event) { f.events <- e }, evt.Exact("wanted")))
	must(f.channel.Publish(ctx, evt.Event{Patterns: []string{"wanted"}, Data: []byte("waiting")}))
	f.prepareServiceReleases()
	f.prepareDaemonReleases()
	return f
}

func (f *fixture) name(s string) string { return f.fault + ": " + s }

func (f *fixture) queue(name string) *msg.Queue {
	return must(f.msg.Create(f.ctx, f.name(name), msg.Attributes{Persistent: true}))
}

// failsWith returns nil if err is the wanted error.
func failsWith(err, want error) error {
	if errors.Is(err, want) {
		return nil
	}
	return fmt.Errorf("got %q, want %q", fmt.Sprint(err), want.Error())
}

// release adds a call that must have taken effect when repeating it fails with again.
func (f *fixture) release(name string, call func(context.Context) error, again error) {
	f.releases[name] = call
	f.repeated[name] = func() error { return failsWith(call(f.ctx), again) }
}

func (f *fixture) prepareServiceReleases() {
	f.releases["ckpt.Close"] = must(f.ckpt.Create(f.ctx, f.name("closed"), ckpt.Attributes{})).Close
	f.released["ckpt.Close"] = func() error { return f.checkpointGone("closed") }
	f.releases["msg.Close"] = must(f.msg.Create(f.ctx, f.name("closed"), msg.Attributes{})).Close
	f.released["msg.Close"] = func() error { return f.queueGone("closed") }

	acknowledged := f.queue("acknowledged")
	check(f.T, f.msg.Send(f.ctx, f.name("acknowledged"), msg.Message{}))
	m := must(acknowledged.Peek(f.ctx))
	f.releases["msg.Acknowledge"] = func(ctx context.Context) error { return acknowledged.Acknowledge(ctx, m) }
	f.released["msg.Acknowledge"] = func() error {
		s, err := f.msg.Status(f.ctx, f.name("acknowledged"))
		if s.Messages > 0 {
			return errors.New("the message is still there")
		}
		return err
	}

	channel := must(f.evt.Open(f.ctx, f.name("closed")))
	f.releases["evt.Close"] = channel.Close
	f.released["evt.Close"] = func() error { return failsWith(failure(channel.Publish(f.ctx, evt.Event{})), cserr.BadHandle) }
	f.release("evt.Subscription.Close", must(f.channel.Subscribe(f.ctx, func(evt.Event) {}, evt.Exact("other"))).Close, cserr.NotExist)
	f.release("tmr.Stop", must(f.tmr.Start(f.ctx, time.Hour, 0, func(uint64) {})).Stop, cserr.NotExist)
}

func (f *fixture) prepareDaemonReleases() {
	group := []byte(f.fault)
	check(f.T, errors.Join(f.cpg.Join(f.ctx, group), f.votequorum.TrackStart(f.ctx, 0, votequorum.TrackChanges),
		f.quorum.TrackStart(f.ctx, quorum.TrackChanges), f.cfg.TrackStart(f.ctx, 0)))
	f.release("cpg.Leave", func(ctx context.Context) error { return f.cpg.Leave(ctx, group) }, cserr.NotExist)
	f.release("cpg.Iterator.Close", must(f.cpg.Iterate(f.ctx, cpg.All, nil)).Close, cserr.Library)
	f.release("cmap.Iterator.Close", must(f.cmap.Iterate(f.ctx, "")).Close, cserr.BadHandle)
	f.release("cmap.Track.Delete", must(f.cmap.Track(f.ctx, "key", cmap.Added, func(cmap.Notification) {})).Delete, cserr.BadHandle)
	f.release("votequorum.TrackStop", f.votequorum.TrackStop, cserr.NotExist)
	f.releases["quorum.TrackStop"] = f.quorum.TrackStop
	f.released["quorum.TrackStop"] = func() error { return f.quorum.TrackStart(f.ctx, quorum.TrackChanges) }
	f.releases["cfg.TrackStop"] = f.cfg.TrackStop
	f.releases["cpg.Close"] = must(cpg.Dial(f.ctx, cpg.Options{})).Close
}

// checkpointGone and queueGone return nil once nobody has an object without retention open.
func (f *fixture) checkpointGone(name string) error {
	c, err := f.ckpt.Open(f.ctx, f.name(name))
	if err == nil {
		check(f.T, c.Close(f.ctx))
	}
	return failsWith(err, cserr.NotExist)
}

func (f *fixture) queueGone(name string) error {
	return failsWith(failure(f.msg.Status(f.ctx, f.name(name))), cserr.NotExist)
}

func drain[T any](items iter.Seq2[T, error]) (err error) {
	for _, failed := range items {
		err = errors.Join(err, failed)
	}
	return err
}

func (f *fixture) checkpointCalls() calls {
	c := f.checkpoint
	return calls{
		"ckpt.Dial":     func(ctx context.Context) error { return failure(ckpt.Dial(ctx)) },
		"ckpt.Open":     func(ctx context.Context) error { return failure(f.ckpt.Open(ctx, "none")) },
		"ckpt.Unlink":   func(ctx context.Context) error { return f.ckpt.Unlink(ctx, "none") },
		"ckpt.Retain":   func(ctx context.Context) error { return c.Retain(ctx, time.Hour) },
		"ckpt.Status":   func(ctx context.Context) error { return failure(c.Status(ctx)) },
		"ckpt.Write":    func(ctx context.Context) error { return c.Write(ctx, "s", nil) },
		"ckpt.Add":      func(ctx context.Context) error { return failure(c.Add(ctx, nil)) },
		"ckpt.WriteAt":  func(ctx context.Context) error { return c.WriteAt(ctx, "s", nil, 0) },
		"ckpt.Swap":     func(ctx context.Context) error { return c.Swap(ctx, "s", nil, nil) },
		"ckpt.Read":     func(ctx context.Context) error { return failure(c.Read(ctx, "s")) },
		"ckpt.Delete":   func(ctx context.Context) error { return c.Delete(ctx, "s") },
		"ckpt.Expire":   func(ctx context.Context) error { return c.Expire(ctx, "s", time.Time{}) },
		"ckpt.Sections": func(ctx context.Context) error { return drain(c.Sections(ctx)) },
	}
}

func (f *fixture) queueCalls() calls {
	return calls{
		"msg.Dial":        func(ctx context.Context) error { return failure(msg.Dial(ctx)) },
		"msg.Open":        func(ctx context.Context) error { return failure(f.msg.Open(ctx, "none")) },
		"msg.Unlink":      func(ctx context.Context) error { return f.msg.Unlink(ctx, "none") },
		"msg.Status":      func(ctx context.Context) error { return failure(f.msg.Status(ctx, "none")) },
		"msg.Send":        func(ctx context.Context) error { return f.msg.Send(ctx, "none", msg.Message{}) },
		"msg.Ask":         func(ctx context.Context) error { return failure(f.msg.Ask(ctx, "none", msg.Message{})) },
		"msg.Reply":       func(ctx context.Context) error { return f.msg.Reply(ctx, msg.Message{}, msg.Message{}) },
		"msg.Receive":     func(ctx context.Context) error { return failure(f.full.Receive(ctx)) },
		"msg.Peek":        func(ctx context.Context) error { return failure(f.empty.Peek(ctx)) },
		"msg.CreateGroup": func(ctx context.Context) error { return f.msg.CreateGroup(ctx, "group", msg.Broadcast) },
		"msg.DeleteGroup": func(ctx context.Context) error { return f.msg.DeleteGroup(ctx, "group") },
		"msg.Insert":      func(ctx context.Context) error { return f.msg.Insert(ctx, "group", "none") },
		"msg.Remove":      func(ctx context.Context) error { return f.msg.Remove(ctx, "group", "none") },
	}
}

func (f *fixture) otherServiceCalls() calls {
	return calls{
		"evt.Dial":   func(ctx context.Context) error { return failure(evt.Dial(ctx)) },
		"evt.Open":   func(ctx context.Context) error { return failure(f.evt.Open(ctx, "channel")) },
		"evt.Unlink": func(ctx context.Context) error { return f.evt.Unlink(ctx, "none") },
		"evt.Publish": func(ctx context.Context) error {
			return failure(f.channel.Publish(ctx, evt.Event{Patterns: []string{"-"}}))
		},
		"evt.Forget":    func(ctx context.Context) error { return f.channel.Forget(ctx, 0) },
		"evt.Subscribe": func(ctx context.Context) error { return failure(f.channel.Subscribe(ctx, func(evt.Event) {})) },
		"evt.Run":       f.evt.Run,
		"clm.Dial":      func(ctx context.Context) error { return failure(clm.Dial(ctx)) },
		"clm.View":      func(ctx context.Context) error { return failure(f.clm.View(ctx)) },
		"clm.Node":      func(ctx context.Context) error { return failure(f.clm.Node(ctx, 1)) },
		"clm.Track":     func(ctx context.Context) error { return f.clm.Track(ctx, func(clm.View) {}) },
		"clm.Run":       f.clm.Run,
		"tmr.Dial":      func(ctx context.Context) error { return failure(tmr.Dial(ctx)) },
		"tmr.Start":     func(ctx context.Context) error { return failure(f.tmr.Start(ctx, time.Hour, 0, nil)) },
		"tmr.StartAt":   func(ctx context.Context) error { return failure(f.tmr.StartAt(ctx, time.Now().Add(time.Hour), 0, nil)) },
		"tmr.Reset":     func(ctx context.Context) error { return f.timer.Reset(ctx, time.Hour, time.Hour) },
		"tmr.Skip":      f.timer.Skip,
		"tmr.Remaining": func(ctx context.Context) error { return failure(f.timer.Remaining(ctx)) },
		"tmr.Run":       f.tmr.Run,
		"component.Dial": func(ctx context.Context) error {
			return failure(component.Dial(ctx, "openais_ckpt", component.Options{}))
		},
		"component.Change": func(ctx context.Context) error { return failure(f.component.Change(ctx, make([]byte, 1<<20))) },
		"component.Ask":    func(ctx context.Context) error { return failure(f.component.Ask(ctx, nil)) },
		"component.Status": func(ctx context.Context) error { return failure(f.component.Status(ctx)) },
		"component.Wait":   f.component.Wait,
	}
}

func (f *fixture) daemonCalls() calls {
	return calls{
		"cpg.Dial":    func(ctx context.Context) error { return failure(cpg.Dial(ctx, cpg.Options{})) },
		"cpg.Join":    func(ctx context.Context) error { return f.cpg.Join(ctx, []byte(f.fault)) },
		"cpg.Send":    func(ctx context.Context) error { return f.cpg.Send(ctx, nil) },
		"cpg.Mcast":   func(ctx context.Context) error { return f.cpg.Mcast(ctx, cpg.Agreed, nil) },
		"cpg.Members": func(ctx context.Context) error { return failure(f.cpg.Members(ctx, nil)) },
		"cpg.Walk":    func(ctx context.Context) error { return drain(f.cpg.Walk(ctx, cpg.All, nil)) },
		"cpg.Run":     f.cpg.Run,
		"cmap.Get":    func(ctx context.Context) error { return failure(f.cmap.Get(ctx, "key")) },
		"cmap.All":    func(ctx context.Context) error { return drain(f.cmap.All(ctx, "nodelist.")) },
		"cmap.Track": func(ctx context.Context) error {
			return failure(f.cmap.Track(ctx, "key", cmap.Added, func(cmap.Notification) {}))
		},
		"quorum.Quorate":  func(ctx context.Context) error { return failure(f.quorum.Quorate(ctx)) },
		"votequorum.Info": func(ctx context.Context) error { return failure(f.votequorum.Info(ctx, 1)) },
		"cfg.LocalNode":   func(ctx context.Context) error { return failure(f.cfg.LocalNode(ctx)) },
	}
}

// failing wraps calls that cannot succeed under any of the faults.
func (f *fixture) failing(all calls) calls {
	for name, call := range all {
		all[name] = func(ctx context.Context) error {
			err := call(ctx)
			if err == nil {
				f.Errorf("%s has succeeded", name)
			}
			return err
		}
	}
	return all
}

// returnInTime starts calls at once, and checks that they return soon after their context has ended.
func (f *fixture) returnInTime(after time.Duration, tables ...calls) {
	const slack = 5 * time.Second // for a busy machine; the fault lasts until the calls have returned
	ctx, cancel := context.WithTimeout(f.ctx, after)
	defer cancel()
	var running sync.WaitGroup
	for _, table := range tables {
		for name, call := range table {
			returned := make(chan struct{})
			go func() {
				_ = call(ctx) // some succeed, or are refused at once
				close(returned)
			}()
			running.Go(func() {
				select {
				case <-returned:
				case <-time.After(after + slack):
					f.Errorf("%s ignores its context", name)
				}
			})
		}
	}
	running.Wait()
}

func (f *fixture) underFault() {
	const short = 50 * time.Millisecond
	waiting, cancel := context.WithCancel(f.ctx)
	received := make(chan error, 1)
	go func() { received <- failure(f.empty.Receive(waiting)) }()
	// This leaves an idle connection, over which the next Receive reaches the service even if the daemon hangs.
	wantError(f.T, failure(f.msg.Ask(f.ctx, "none", msg.Message{})), cserr.NotExist)
	step(f.T, "inject")
	cancel()
	f.returnInTime(0, calls{"msg.Receive that was waiting": func(context.Context) error { return <-received }})

	f.returnInTime(short, f.failing(calls{
		"ckpt.Create": func(ctx context.Context) error {
			return failure(f.ckpt.Create(ctx, f.name("cancelled"), ckpt.Attributes{}))
		},
		"msg.Create": func(ctx context.Context) error {
			return failure(f.msg.Create(ctx, f.name("cancelled"), msg.Attributes{}))
		},
		"msg.Receive": func(ctx context.Context) error { return failure(f.full.Receive(ctx)) },
	}))
	// The calls of the tables wait behind these.
	go func() { _, _ = f.evt.Open(f.ctx, "channel") }()
	go func() { _, _ = f.clm.View(f.ctx) }()
	go func() { _, _ = f.timer.Remaining(f.ctx) }()
	go func() { _, _ = f.cpg.LocalNode(f.ctx) }()
	go func() { _, _ = f.cmap.Get(f.ctx, "key") }()
	f.returnInTime(short, f.checkpointCalls(), f.queueCalls(), f.otherServiceCalls(), f.daemonCalls())
	f.returnInTime(0, f.releases)
	step(f.T, "repair")
}

func (f *fixture) afterFault() {
	for name, released := range f.released {
		eventually(f.T, name, released)
	}
	time.Sleep(500 * time.Millisecond) // the release in the background must come first
	for name, repeat := range f.repeated {
		if err := repeat(); err != nil {
			f.Errorf("%s had no effect: %v", name, err)
		}
	}
	eventually(f.T, "cancelled ckpt.Create", func() error { return f.checkpointGone("cancelled") })
	eventually(f.T, "cancelled msg.Create", func() error { return f.queueGone("cancelled") })
	for _, want := range []string{"first", "second"} {
		if m := must(f.full.Receive(f.ctx)); string(m.Data) != want {
			f.Fatalf("received %q, want %q", m.Data, want)
		}
	}
	go func() { _ = f.evt.Run(f.ctx) }()
	eventually(f.T, "publish", func() error {
		return failure(f.channel.Publish(f.ctx, evt.Event{Patterns: []string{"wanted"}, Data: []byte("last")}))
	})
	for _, want := range []string{"waiting", "last"} {
		e := next(f.T, "an event", f.events)
		if e.ID == evt.Lost {
			e = next(f.T, "an event", f.events)
		}
		if string(e.Data) != want {
			f.Fatalf("event %q, want %q", e.Data, want)
		}
	}
}
