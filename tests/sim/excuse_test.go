package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Node 3 follows C's rules, and node 1 withholds one message from its client. That is excused only if node 3 has sent it.
func TestCNodeExcusesOnlyItsOwnFaults(t *testing.T) {
	for sender, excused := range map[uint32]bool{2: false, 3: true} {
		p := quiet(3)
		p.CRules, p.Trouble = []int{3}, 3*time.Second
		seen := 0
		r := RunPlan(p, Options{LogLevel: -1, Mutant: &Mutant{Event: func(c *conn, msg []byte) [][]byte {
			h, _ := ipcmsg.ParseResponseHeader(msg)
			if _, isMember := c.client.(*member); isMember && c.p.h.id == 1 && h.ID == ipcmsg.CPGEventDeliver {
				if e, _ := ipcmsg.ParseCPGDeliverEvent(msg); e.NodeID == sender {
					if seen++; seen == 10 {
						return nil
					}
				}
			}
			return [][]byte{msg}
		}}})
		reported := false
		for _, v := range r.Violations {
			reported = reported || v.Property == "fifo"
		}
		if reported == excused || (r.Excused["fifo"] > 0) != excused {
			t.Errorf("a lost message of node %d: violations %v, excused %v", sender, r.Violations, r.Excused)
		}
	}
}
