package replicatest

import (
	"bytes"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

type text struct{ b []byte }

func (s *text) Change(_ replica.Client, change []byte) []byte {
	s.b = append(s.b, change...)
	return nil
}
func (s *text) Gone(replica.Client)     {}
func (s *text) Save() ([]byte, error)   { return bytes.Clone(s.b), nil }
func (s *text) Load(saved []byte) error { s.b = saved; return nil }

// split returns a cluster whose last node has left the nodelist of the others, and has continued alone with a much later session.
func split(t *testing.T, seed int64) *Cluster {
	c := New(t, seed)
	c.Durable, c.TwoNode = seed%3 > 0, true
	c.New = func(*Node) replica.State { return &text{} }
	c.Answer, c.Lost, c.Died = func(*Node, replica.Client, uint64, []byte) {}, func(*Node) {}, func(*Node) {}
	c.Start(4 + int(seed%2))
	write := func(n *Node, change string) {
		n.Machine.Propose(1, 1, []byte(change))
		c.Rest()
	}
	write(c.Nodes[0], "old ")
	last := len(c.Nodes) - 1
	c.parts = [][]*Node{slices.Clone(c.Nodes[:last]), slices.Clone(c.Nodes[last:])}
	c.reform(c.parts[0])
	c.reform(c.parts[1])
	c.Rest()
	c.Nodes[last].Machine.Force()
	c.Rest()
	for _, n := range c.Nodes {
		n.Machine.Nodes(n.nodes, n.nodes)
	}
	c.Rest()
	write(c.Nodes[1], "new")
	write(c.Nodes[last], "drill")
	return c
}

func TestInterruptedReturnOfNewcomer(t *testing.T) {
	Seeds(t, 1000, func(t *testing.T, seed int64) {
		c := split(t, seed)
		newcomer := c.Nodes[len(c.Nodes)-1]
		c.merge(0, 1)
		all := c.parts[0]
		for range 3 {
			for range c.R.Intn(60) {
				switch n := all[c.R.Intn(len(all))]; c.R.Intn(8) {
				case 0, 1:
					c.thaw(n)
				case 2, 3:
					c.write(n)
				case 4:
					n.Machine.Safe(n.place)
				case 5:
					n.Machine.Timeout()
				default:
					c.deliver(all, all)
				}
			}
			if c.R.Intn(2) == 0 {
				c.reform(all)
			} else if c.Durable {
				c.crash(newcomer)
				c.start(newcomer)
				c.view(all)
			}
		}
		c.Heal()
		if got := string(newcomer.State.(*text).b); got != "old new" {
			c.Failf("the cluster continues with %q", got)
		}
	})
}
