package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// warnings rate-limits the log lines about received frames.
type warnings struct {
	lastBad     clock.Instant `handover:"lastBad"`
	lastForeign clock.Instant `handover:"-"`
}

// malformed logs what may have sent an invalid frame, at most once a second.
func (w *warnings) malformed(log Logger, now clock.Instant, frame []byte, err error) {
	if w.lastBad != 0 && now.Sub(w.lastBad) < time.Second {
		return
	}
	w.lastBad = now
	if err == wire.ErrMagic {
		log.Warningf("Received message has bad magic number (probably sent by %s).. Ignoring", wire.PeerHint(frame))
		return
	}
	log.Warningf("Received message of %d bytes is invalid (%v)...  ignoring.", len(frame), err)
}

// byteOrder gives the reason why a ring with a node may never form, at most once a minute.
func (w *warnings) byteOrder(log Logger, now clock.Instant, node totem.NodeID) {
	if w.lastForeign != 0 && now.Sub(w.lastForeign) < time.Minute {
		return
	}
	w.lastForeign = now
	log.Warningf("Node %d has a different byte order. The cluster can form only if all nodes run corosync-go, "+
		"and application messages are not converted.", node)
}
