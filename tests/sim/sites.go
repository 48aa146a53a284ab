package sim

import (
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

const sequencedFrames = "frames that wait for a majority"

func (c *Cluster) countSequenced(frame []byte) {
	if in := new(wire.Mcast); in.Parse(frame) == nil && in.Guarantee == wire.Sequenced {
		c.faults[sequencedFrames]++
	}
}

func (p *Plan) distance(w simnet.Way) time.Duration {
	if int(max(w.From, w.To)) > len(p.Sites) || p.Sites[w.From-1] == p.Sites[w.To-1] {
		return 0
	}
	return p.Distance
}
