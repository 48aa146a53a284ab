package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// trafficClient sends a traffic pattern of the catalogue, and records when its own messages are delivered.
type trafficClient struct {
	h          *host
	conn       *conn
	state      faults.Batch
	deliveries []time.Duration
}

// startTraffic returns one client for each host, once all have joined their group.
func (c *Cluster) startTraffic(t faults.Traffic) []*trafficClient {
	var clients []*trafficClient
	for _, h := range c.hosts {
		h.nextPID++
		k := &trafficClient{h: h}
		k.conn = h.proc.connect(service.CPG, h.nextPID, k)
		k.conn.send(ipcmsg.CPGJoinRequest{Group: []byte("traffic"), PID: h.nextPID}.Append(nil))
		clients = append(clients, k)
	}
	c.run(time.Second)
	for _, k := range clients {
		k.state = t.State
		c.world.After(c.exp(t.Interval/20), func() {
			c.repeat(t.Interval, func() { k.send(faults.Batch{Count: 1, Size: t.Size}) })
		})
	}
	if turn := 0; t.Burst.Count > 0 {
		c.repeat(t.BurstInterval, func() {
			clients[turn%len(clients)].send(t.Burst)
			turn++
		})
	}
	return clients
}

// send skips a batch while the daemon has not read the earlier ones.
func (k *trafficClient) send(b faults.Batch) {
	if len(k.conn.ring) > window {
		return
	}
	for range b.Count {
		k.h.c.sent++
		k.conn.send(ipcmsg.CPGMcastRequest{Guarantee: ipcmsg.CPGAgreed, Payload: noise[:b.Size]}.Append(nil))
	}
}

func (k *trafficClient) event(msg []byte) {
	c, self := k.h.c, uint32(k.h.id)
	switch h, _ := ipcmsg.ParseResponseHeader(msg); h.ID {
	case ipcmsg.CPGEventDeliver:
		e, err := ipcmsg.ParseCPGDeliverEvent(msg)
		if c.delivered++; err != nil || string(e.Payload) != string(noise[:len(e.Payload)]) {
			c.violate("integrity", "%v: a message of node %d is damaged (%v)", k.h, e.NodeID, err)
		}
		if e.NodeID == self {
			k.deliveries = append(k.deliveries, c.world.Now().Sub(c.begin))
		}
	case ipcmsg.CPGEventConfchg:
		e, _ := ipcmsg.ParseCPGConfchgEvent(msg)
		senior := func(m ipcmsg.CPGAddress) bool {
			return m.NodeID < self && !slices.ContainsFunc(e.Joined, func(j ipcmsg.CPGAddress) bool { return j.NodeID == m.NodeID })
		}
		if len(e.Joined) > 0 && 2*len(e.Joined) <= len(e.Members) && !c.final && !slices.ContainsFunc(e.Members, senior) {
			k.send(k.state)
		}
	}
}

func (*trafficClient) reply([]byte)  {}
func (*trafficClient) closed(string) {}
