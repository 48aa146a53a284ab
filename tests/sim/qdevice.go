package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// qdeviceName is the one that corosync-qdevice registers.
const qdeviceName = "Qdevice"

// qdevice is corosync-qdevice on one node. Unlike arbiterClient, it waits for the reports of the other nodes.
type qdevice struct {
	conn      *conn
	ring      ipcmsg.RingID
	members   clients.Set
	casting   bool
	due       clock.Instant // of the next poll
	responded clock.Instant // when the daemon last ran
	// noticesAt is set while the server has no connection. Until then the device repeats its last vote, and then withdraws it.
	noticesAt clock.Instant
	hangs     bool // instead of withdrawing it
}

// poll repeats a vote when that is due, and reports a new one at once.
func (d *qdevice) poll(now clock.Instant, vote bool) {
	if now >= d.due || vote != d.casting {
		d.casting, d.due = vote, now.Add(5*time.Second)
		d.conn.send(ipcmsg.VotequorumQdevicePollRequest{Name: []byte(qdeviceName), CastVote: vote, RingID: d.ring}.Append(nil))
	}
}

// pollAlone is all that a device does without a server.
func (d *qdevice) pollAlone(now clock.Instant) {
	if now < d.noticesAt && d.due != 0 {
		d.poll(now, d.casting)
	} else if now >= d.noticesAt && !d.hangs {
		d.poll(now, false)
	}
}

// reply repeats a poll that has overtaken the registration. corosync-qdevice waits for that instead.
func (d *qdevice) reply(msg []byte) {
	if must(ipcmsg.ParseResponseHeader(msg)).Error == cserr.NotExist {
		d.due = 0
	}
}

func (*qdevice) closed(string) {}

func (d *qdevice) event(msg []byte) {
	if must(ipcmsg.ParseResponseHeader(msg)).ID == ipcmsg.VotequorumEventNodeList {
		e := must(ipcmsg.ParseVotequorumNodeListEvent(msg))
		d.ring, d.members, d.due = e.RingID, clients.SetOf(e.Members...), 0
	}
}

// qnetd is the server of the quorum devices.
type qnetd struct {
	c         *Cluster
	algorithm string
	devices   []*qdevice
}

// startQnetd does nothing without an algorithm.
func (c *Cluster) startQnetd(algorithm string) *qnetd {
	if algorithm == "" {
		return nil
	}
	q := &qnetd{c: c, algorithm: algorithm, devices: make([]*qdevice, len(c.hosts))}
	q.step()
	return q
}

// connect gives each daemon that has started a device.
func (q *qnetd) connect() {
	for i, h := range q.c.hosts {
		if d := q.devices[i]; d != nil && !d.conn.gone {
			continue
		}
		if q.devices[i] = nil; !h.up() || h.proc.stopping {
			continue
		}
		h.nextPID++
		d := &qdevice{}
		if d.conn = h.proc.connect(service.Votequorum, h.nextPID, d); d.conn != nil {
			d.conn.send(ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: []byte(qdeviceName)}.Append(nil))
			d.conn.send(ipcmsg.VotequorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil))
			q.devices[i] = d
		}
	}
}

func (q *qnetd) step() {
	now := q.c.world.Now()
	var connected []*qdevice
	q.connect()
	for _, d := range q.devices {
		if d == nil {
			continue
		}
		d.conn.p.loop.Input(func() { d.responded = q.c.world.Now() })
		if d.noticesAt != 0 {
			d.pollAlone(now)
		} else if !d.members.Empty() && now.Sub(d.responded) < faults.DeviceTimeout {
			connected = append(connected, d)
		}
	}
	for _, d := range connected {
		vote, decided := q.decide(d, connected)
		if !decided {
			vote = d.casting
		}
		// A device repeats its last vote, except in a ring for which it has none yet.
		if decided || d.due != 0 {
			d.poll(now, vote)
		}
	}
	q.c.world.After(50*time.Millisecond, q.step)
}

// decide waits until the reported rings are consistent. The best partition gets the vote once the others have given it up.
func (q *qnetd) decide(d *qdevice, connected []*qdevice) (vote, decided bool) {
	rival := func(match func(*qdevice) bool) bool {
		return slices.ContainsFunc(connected, func(o *qdevice) bool { return o.ring != d.ring && match(o) })
	}
	switch {
	case rival(func(o *qdevice) bool { return !o.members.Intersect(d.members).Empty() }):
		return false, false
	case rival(func(o *qdevice) bool { return o.members.Outranks(d.members) }),
		q.algorithm == faults.FFSplit && 2*d.members.Len() < len(q.devices):
		return false, true
	}
	return true, !rival(func(o *qdevice) bool { return o.casting })
}
