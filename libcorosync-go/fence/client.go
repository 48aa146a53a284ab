package fence

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fenceclient"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Errors of Fence and Confirm. All methods may also return those of package component, such as component.ErrNoQuorum.
var (
	// ErrFailed says that all devices have failed. The service keeps trying.
	ErrFailed = errors.New("fencing failed")
	// ErrMember says that the node is in the ring, or has rejoined it. It may still have the state that it had before.
	ErrMember = errors.New("the node is a member of the cluster")
	// ErrUnknownNode says that the nodelist has no such node.
	ErrUnknownNode = errors.New("the node is not in the nodelist")
)

// State is how far the fencing of a node has come.
type State string

// The states.
const (
	Member    = State(fencing.Member)    // in the ring
	Unfenced  = State(fencing.Unfenced)  // absent, and nobody has requested fencing
	Pending   = State(fencing.Pending)   // requested
	Failed    = State(fencing.Failed)    // the last attempt has failed
	Fenced    = State(fencing.Fenced)    // a device or Pacemaker has reported success
	Confirmed = State(fencing.Confirmed) // by an administrator
	Stopped   = State(fencing.Stopped)   // it has left cleanly, and needs no fencing
)

// Down reports whether the node is known to have stopped since it was last a member.
func (s State) Down() bool { return fencing.State(s).Down() }

// Node is the status of a node.
type Node struct {
	ID    uint32 `json:"id"`
	Name  string `json:"name"`
	State State  `json:"state"`
	// Detail says who has fenced the node and how, or why that has failed.
	Detail string `json:"detail"`
}

func export(n fenceclient.Node) Node { return Node{n.ID, n.Name, State(n.State), n.Detail} }

// Client is a connection to the fencing service of this node. Its methods may be called from any goroutine.
// After component.ErrLost, dial again.
type Client struct{ client *fenceclient.Client }

// Dial connects to the service. It fails with component.ErrNotRunning unless fencing is configured, and with
// component.ErrAccess for any user but root.
func Dial(ctx context.Context) (*Client, error) {
	service, err := component.Dial(ctx, ipcmsg.FenceService, component.Options{})
	if err != nil {
		return nil, err
	}
	client, err := fenceclient.NewClient(ctx, service)
	if err != nil {
		return nil, err
	}
	return &Client{client}, nil
}

// Close ends the connection. Fencing that it has requested continues.
func (c *Client) Close() error { return c.client.Close() }

// Status returns all nodes of the nodelist, ordered by ID.
func (c *Client) Status(ctx context.Context) ([]Node, error) {
	all, err := c.client.Status(ctx)
	var nodes []Node
	for _, n := range all {
		nodes = append(nodes, export(n))
	}
	slices.SortFunc(nodes, func(a, b Node) int { return cmp.Compare(a.ID, b.ID) })
	return nodes, err
}

// Fence has an absent node fenced, and returns nil once it is down. All requests for one failure of a node share one action,
// and a node that has left cleanly needs none. After a failed attempt, it starts the next one, which in a race waits
// for this partition's turn. Where Pacemaker runs, it only waits for Pacemaker.
func (c *Client) Fence(ctx context.Context, node uint32) (Node, error) {
	return c.await(ctx, fencing.OpRetry, node)
}

// Confirm declares that an absent node is down. If that is not true, data can be corrupted.
// It applies only until the node rejoins.
func (c *Client) Confirm(ctx context.Context, node uint32) (Node, error) {
	return c.await(ctx, fencing.OpConfirm, node)
}

func (c *Client) await(ctx context.Context, op fencing.Op, id uint32) (Node, error) {
	n, err := c.absent(ctx, id)
	// After the first pass, Unfenced means that the node has rejoined and left again, or that the service has lost its state.
	for first := true; err == nil && !n.State.Down(); first = false {
		switch {
		case first, n.State == fencing.Unfenced && op != fencing.OpConfirm:
			err = c.client.Send(ctx, op, n)
		case op == fencing.OpConfirm:
			err = errors.New("the membership has changed; check the node again")
		case n.State == fencing.Failed:
			err = fmt.Errorf("%w: %s", ErrFailed, n.Detail)
		default:
			err = call.Pause(ctx, fencing.PollInterval)
		}
		if err == nil {
			n, err = c.absent(ctx, id)
		}
	}
	if err != nil {
		err = fmt.Errorf("node %d: %w", id, err)
	}
	return export(n), err
}

func (c *Client) absent(ctx context.Context, id uint32) (fenceclient.Node, error) {
	nodes, err := c.client.Status(ctx)
	if err != nil {
		return fenceclient.Node{}, err
	}
	i := slices.IndexFunc(nodes, func(n fenceclient.Node) bool { return n.ID == id })
	switch {
	case i < 0:
		return fenceclient.Node{}, ErrUnknownNode
	case nodes[i].State == fencing.Member:
		return nodes[i], ErrMember
	}
	return nodes[i], nil
}
