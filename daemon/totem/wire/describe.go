package wire

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/totem"
)

// Describe tells in a line what a frame says, for the log. It allocates.
func Describe(frame []byte) string {
	h, err := ParseHeader(frame)
	if err != nil {
		return fmt.Sprintf("invalid frame of %d bytes: %v", len(frame), err)
	}
	var text string
	switch h.Type {
	case TypeToken:
		var t Token
		err = t.Parse(frame)
		text = t.describe()
	case TypeMcast:
		var m Mcast
		err = m.Parse(frame)
		kind := "message"
		if m.Encapsulated {
			kind = "recovery message"
		}
		text = fmt.Sprintf("%s %v of ring %v from node %d, %d bytes", kind, m.Seq, m.Ring, m.SystemFrom, len(m.Payload))
	case TypeMergeDetect:
		var m MergeDetect
		err = m.Parse(frame)
		text = fmt.Sprintf("MERGE_DETECT of ring %v from node %d", m.Ring, m.SystemFrom)
	case TypeJoin:
		var j Join
		err = j.Parse(frame)
		kind := "JOIN"
		if j.IsLeave() {
			kind = "LEAVE"
		}
		text = fmt.Sprintf("%s from node %d: ring seq %x, proc list %s, failed list %s",
			kind, j.SystemFrom, j.RingSeq, nodeList(j.Proc), nodeList(j.Failed))
	case TypeCommitToken:
		var c CommitToken
		err = c.Parse(frame)
		text = fmt.Sprintf("commit token %v of ring %v from node %d: members %s, memb_index %d",
			c.TokenSeq, c.Ring, c.NodeID, nodeList(c.Addrs), c.MembIndex)
	case TypeHoldCancel:
		var c HoldCancel
		err = c.Parse(frame)
		text = fmt.Sprintf("HOLD_CANCEL of ring %v from node %d", c.Ring, c.NodeID)
	}
	if err != nil {
		return fmt.Sprintf("malformed %v of %d bytes: %v", h.Type, len(frame), err)
	}
	return text
}

func (t *Token) describe() string {
	var b strings.Builder
	fmt.Fprintf(&b, "token %v of ring %v from node %d: seq %v, aru %v",
		t.TokenSeq, t.Ring, t.NodeID, t.Seq, t.ARU)
	if t.ARUAddr != 0 {
		fmt.Fprintf(&b, " set by node %d", t.ARUAddr)
	}
	fmt.Fprintf(&b, ", fcc %d, backlog %d", t.FCC, t.Backlog)
	for i, r := range t.RTR {
		if i == 0 {
			b.WriteString(", retransmit requests:")
		}
		fmt.Fprintf(&b, " %v", r.Seq)
	}
	return b.String()
}

func nodeList(ids []totem.NodeID) string {
	if len(ids) == 0 {
		return "none"
	}
	return strings.Trim(fmt.Sprint(ids), "[]")
}
