package sim

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// trafficClient sends a traffic pattern of the catalogue, and records a trace. Each message starts with the number
// of its write, or with 0 if it belongs to a burst or a state transfer.
type trafficClient struct {
	h          *host
	conn       *conn
	state      faults.Batch
	deliveries []time.Duration
	trace      clients.Trace
	writes     []submission // by number - 1
	// The closed loop waits for the write with the number awaited, and runs until loopEnd.
	awaited int
	loopEnd time.Duration
}

// submission is the time of a write, and the number of tokens that the node had received by then.
type submission struct {
	at     time.Duration
	tokens uint64
}

const numberSize = 4

func (c *Cluster) elapsed() time.Duration { return c.world.Now().Sub(c.begin) }

// startTraffic returns one client for each host, once all have joined their group.
func (c *Cluster) startTraffic(t faults.Traffic) []*trafficClient {
	return c.startTrafficBy(t, func() time.Duration { return c.exp(t.Interval / 20) })
}

// startTrafficBy is startTraffic with a function that draws the delay of a client's first write.
func (c *Cluster) startTrafficBy(t faults.Traffic, delay func() time.Duration) []*trafficClient {
	var all []*trafficClient
	for _, h := range c.hosts {
		h.nextPID++
		k := &trafficClient{h: h}
		k.conn = h.proc.connect(service.CPG, h.nextPID, k)
		k.join()
		all = append(all, k)
	}
	c.run(time.Second)
	for _, k := range all {
		k.state, k.trace, k.h.proc.watcher.notify = t.State, nil, k.quorum
		c.world.After(delay(), func() {
			c.repeat(t.Interval, func() {
				if len(k.conn.ring) <= window {
					k.write(t.Size)
				}
			})
		})
	}
	if turn := 0; t.Burst.Count > 0 {
		c.repeat(t.BurstInterval, func() {
			all[turn%len(all)].send(t.Burst)
			turn++
		})
	}
	return all
}

// send skips a batch while the daemon has not read the earlier ones.
func (k *trafficClient) send(b faults.Batch) {
	if len(k.conn.ring) > window {
		return
	}
	for range b.Count {
		k.multicast(0, b.Size)
	}
}

func (k *trafficClient) multicast(number, size int) {
	k.h.c.sent++
	request := ipcmsg.CPGMcastRequest{Guarantee: ipcmsg.CPGAgreed, Payload: noise[:size]}.Append(nil)
	binary.LittleEndian.PutUint32(request[len(request)-size:], uint32(number))
	k.conn.send(request)
}

func (k *trafficClient) tokens() uint64 { return k.conn.p.node.Driver().Stats().SRP.OrfTokenRx }

func (k *trafficClient) write(size int) {
	k.writes = append(k.writes, submission{k.h.c.elapsed(), k.tokens()})
	k.multicast(len(k.writes), size)
}

// startLoop makes the client the writer of a scenario.
func (k *trafficClient) startLoop() {
	k.loopEnd = k.h.c.elapsed() + faults.WriterTime
	k.continueLoop()
}

func (k *trafficClient) continueLoop() {
	if k.h.c.elapsed() < k.loopEnd {
		k.write(faults.WriterSize)
		k.awaited = len(k.writes)
	}
}

func (k *trafficClient) record(e clients.Event) {
	e.At = k.h.c.elapsed()
	k.trace = append(k.trace, e)
}

func (k *trafficClient) quorum(e ipcmsg.QuorumV1QuorumEvent) {
	kind := clients.Inquorate
	if e.Quorate {
		kind = clients.Quorate
	}
	k.record(clients.Event{Kind: kind, Nodes: clients.SetOf(e.View...)})
}

func (k *trafficClient) delivered(w clients.Write) {
	e := clients.Event{Kind: clients.Delivered, Write: w}
	if w.Sender == int(k.h.id) {
		own := k.writes[w.Number-1]
		e.Sent, e.Bypassed = own.at, own.tokens == k.tokens()
		if w.Number == k.awaited {
			k.h.c.world.After(faults.WriterPause, k.continueLoop)
		}
	}
	k.record(e)
}

// finishTrace adds the pauses of the daemon and the nodes that have left its ring to the trace, and returns it.
func (k *trafficClient) finishTrace() clients.Trace {
	kinds := map[history.StepKind]clients.Kind{history.LifeStands: clients.Paused, history.LifeGoesOn: clients.Resumed}
	var ring clients.Set
	for _, step := range k.conn.p.spy.life.Steps {
		at := time.Duration(step.Time) * time.Microsecond
		if kind, ok := kinds[step.Kind]; ok {
			k.trace = append(k.trace, clients.Event{At: at, Kind: kind})
		} else if step.Kind == history.LifeRegular {
			members := clients.SetOf(step.Nodes...)
			if left := ring.Without(members); !left.Empty() {
				k.trace = append(k.trace, clients.Event{At: at, Kind: clients.Excluded, Nodes: left})
			}
			ring = members
		}
	}
	slices.SortStableFunc(k.trace, func(a, b clients.Event) int { return cmp.Compare(a.At, b.At) })
	return k.trace
}

func (k *trafficClient) event(msg []byte) {
	c, self := k.h.c, uint32(k.h.id)
	switch h, _ := ipcmsg.ParseResponseHeader(msg); h.ID {
	case ipcmsg.CPGEventDeliver:
		e, err := ipcmsg.ParseCPGDeliverEvent(msg)
		if c.delivered++; err != nil || len(e.Payload) < numberSize || string(e.Payload[numberSize:]) != string(noise[numberSize:len(e.Payload)]) {
			c.violate("integrity", "%v: a message of node %d is damaged (%v)", k.h, e.NodeID, err)
		} else if number := binary.LittleEndian.Uint32(e.Payload); number != 0 {
			k.delivered(clients.Write{Sender: int(e.NodeID), Number: int(number)})
		}
		if e.NodeID == self {
			k.deliveries = append(k.deliveries, c.elapsed())
		}
	case ipcmsg.CPGEventTotemConfchg:
		e := must(ipcmsg.ParseCPGTotemConfchgEvent(msg))
		k.record(clients.Event{Kind: clients.Installed, Ring: clients.Ring{Seq: int(e.RingID.Seq - c.Plan.StoredSeq), Representative: int(e.RingID.NodeID)}})
	case ipcmsg.CPGEventConfchg:
		e, _ := ipcmsg.ParseCPGConfchgEvent(msg)
		for _, m := range e.Left {
			k.record(clients.Event{Kind: clients.Left, Nodes: clients.SetOf(m.NodeID)})
		}
		senior := func(m ipcmsg.CPGAddress) bool {
			return m.NodeID < self && !slices.ContainsFunc(e.Joined, func(j ipcmsg.CPGAddress) bool { return j.NodeID == m.NodeID })
		}
		if len(e.Joined) > 0 && 2*len(e.Joined) <= len(e.Members) && !c.final && !slices.ContainsFunc(e.Members, senior) {
			k.send(k.state)
		}
	}
}

// join uses further groups for the nodes that do not fit into the first.
func (k *trafficClient) join() {
	group := "traffic" + strings.Repeat("+", int(k.h.id-1)/ipcmsg.CPGMembersMax)
	k.conn.send(ipcmsg.CPGJoinRequest{Group: []byte(group), PID: k.conn.pid}.Append(nil))
}

func (k *trafficClient) reply(msg []byte) {
	if h := must(ipcmsg.ParseResponseHeader(msg)); h.ID == ipcmsg.CPGResJoin && h.Error == cserr.TryAgain {
		k.h.c.world.After(time.Millisecond, k.join)
	}
}

func (*trafficClient) closed(string) {}
