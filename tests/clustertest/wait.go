package clustertest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/libcorosync-go/component"
)

const pollInterval = 20 * time.Millisecond

// Wait returns when the running nodes of each partition have formed a ring, and their services are ready or know that
// they have no quorum. It does not wait for leases to expire. It fails the test if a service has exited, or after a minute.
func (c *Cluster) Wait() {
	c.t.Helper()
	c.await(func(n *Node) error {
		err := c.checkRing(n)
		for _, s := range n.services {
			if err == nil {
				err = c.checkService(n, s)
			}
		}
		return err
	})
}

// await polls until check accepts all running nodes.
func (c *Cluster) await(check func(*Node) error) {
	c.t.Helper()
	hung, cancel := c.world.withHangTimeout(context.Background())
	defer cancel()
	for {
		c.must(c.takeFailure())
		var err error
		for _, n := range c.nodes {
			if err == nil && !n.daemon.down.Load() {
				if err = check(n); err != nil && hung.Err() != nil {
					c.t.Fatalf("clustertest: node %d is not ready after %v: %v", n.id, hangTimeout, err)
				}
			}
		}
		if err == nil {
			return
		}
		time.Sleep(pollInterval)
	}
}

// takeFailure returns the failure of a service that has not been reported yet, or nil.
func (c *Cluster) takeFailure() (err error) {
	for _, n := range c.nodes {
		for _, s := range n.services {
			select {
			case <-s.exited:
				if err, s.failure = s.failure, nil; err != nil {
					return err
				}
			default:
			}
		}
	}
	return nil
}

// reachable returns the running nodes in the partition of n.
func (c *Cluster) reachable(n *Node) (ids []totem.NodeID) {
	for _, other := range c.nodes {
		if !other.daemon.down.Load() && c.groups[other.id] == c.groups[n.id] {
			ids = append(ids, totem.NodeID(other.id))
		}
	}
	return ids
}

func (c *Cluster) checkRing(n *Node) (err error) {
	c.world.do(func() {
		ring, router := n.daemon.node.Driver(), n.daemon.node.Router()
		if got, want := slices.Sorted(slices.Values(ring.Members())), c.reachable(n); !slices.Equal(got, want) {
			err = fmt.Errorf("the members are %v instead of %v", got, want)
		} else if ring.State() != srp.Operational || !router.Ready() || router.Syncing() {
			err = fmt.Errorf("the ring of %v is still forming", want)
		}
	})
	return err
}

func (c *Cluster) checkService(n *Node, s *service) error {
	ctx, cancel := c.world.withHangTimeout(n.ctx)
	defer cancel()
	conn, err := component.Dial(ctx, s.name, component.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	status, err := conn.Status(ctx)
	if err != nil {
		return err
	}
	members, state := len(c.reachable(n)), "running"
	if !n.quorate() {
		state = "no quorum"
	} else if s.saf != nil && !s.saf.Ready() {
		return fmt.Errorf("service %s admits no clients", s.name)
	}
	if !strings.Contains(status, "\nstate "+state+"\n") || !strings.Contains(status, fmt.Sprintf("\nmembers %d\n", members)) {
		return fmt.Errorf("service %s should be in state %q with %d members, but reports:\n%s", s.name, state, members, status)
	}
	return nil
}

func (n *Node) quorate() (quorate bool) {
	n.cluster.world.do(func() { quorate = n.daemon.node.Router().Quorum().Quorate })
	return quorate
}
