package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// createCommit makes the commit token of a new ring.
func (r *recoveryState) createCommit(ring totem.RingID, members nodeSet) {
	c := &r.commit
	c.TokenSeq, c.Ring, c.RetransFlg, c.MembIndex = seq.New(0), ring, 0, 0
	c.Addrs = append(c.Addrs[:0], members...)
	c.Members = append(c.Members[:0], make([]wire.CommitMember, len(members))...)
}

// copyCommit makes a received commit token the one that this node works with.
func (r *recoveryState) copyCommit(c *wire.CommitToken) {
	d := &r.commit
	d.TokenSeq, d.Ring, d.RetransFlg, d.MembIndex = c.TokenSeq, c.Ring, 0, c.MembIndex
	d.Addrs = append(d.Addrs[:0], c.Addrs...)
	d.Members = append(d.Members[:0], c.Members...)
}

// fillsNext reports whether the next empty entry is that of node self. The order of the list is the order of the ring.
func fillsNext(c *wire.CommitToken, self totem.NodeID) bool {
	return c.MembIndex < len(c.Addrs) && c.Addrs[c.MembIndex] == self && c.Ring.Rep == c.Addrs[0]
}

// hasOwnEntry is false if a clone of node self has filled in a commit token for the same ring.
func (r *recoveryState) hasOwnEntry(c *wire.CommitToken, self totem.NodeID) bool {
	return c.Members[slices.Index(c.Addrs, self)].Ring == r.oldRing
}

// passCommit numbers the commit token for its next hop, and appends it to dst.
func (r *recoveryState) passCommit(dst []byte, self, target totem.NodeID) []byte {
	c := &r.commit
	c.TokenSeq, c.NodeID, c.Target = c.TokenSeq.Next(), self, target
	return c.Append(dst)
}

// commitReturned reports, once, that the commit token is back at the representative from its second rotation. Its number
// distinguishes it from a duplicate of the first.
func (r *recoveryState) commitReturned(c *wire.CommitToken) bool {
	n := len(c.Addrs)
	if c.MembIndex != n || r.originated || c.TokenSeq.LT(r.commit.TokenSeq.Add(uint32(n)-1)) {
		return false
	}
	r.originated = true
	return true
}
