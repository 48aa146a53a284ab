package fenceclient

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Service is a connection to the fencing service; see component.Conn.
type Service interface {
	Change(ctx context.Context, change []byte) ([]byte, error)
	Ask(ctx context.Context, question []byte) ([]byte, error)
	Close() error
}

// Client combines what the daemon and the service know.
type Client struct {
	daemon  fencing.Daemon
	service Service
}

// NewClient connects to the daemon. It closes service on failure.
func NewClient(ctx context.Context, service Service) (*Client, error) {
	daemon, err := fencing.DialDaemon(ctx)
	if err != nil {
		_ = service.Close()
		return nil, err
	}
	return &Client{daemon, service}, nil
}

// Close ends both connections.
func (c *Client) Close() error { return errors.Join(c.service.Close(), c.daemon.Close()) }

// Node is the status of a node in one ring.
type Node struct {
	ipcmsg.Absence
	Ring   uint64
	State  fencing.State
	Detail string
}

// Status returns all nodes of the nodelist.
func (c *Client) Status(ctx context.Context) ([]Node, error) {
	absences, err := c.daemon.Absences(ctx)
	if err != nil {
		return nil, err
	}
	answer, err := c.service.Ask(ctx, nil)
	if err != nil {
		return nil, err
	}
	var records []fencing.Record
	if err := json.Unmarshal(answer, &records); err != nil {
		return nil, err
	}
	var nodes []Node
	for _, member := range absences.Members {
		nodes = append(nodes, Node{Absence: ipcmsg.Absence{NamedNode: member}, Ring: absences.Ring, State: fencing.Member})
	}
	for _, a := range absences.Absent {
		n := Node{Absence: a, Ring: absences.Ring, State: fencing.Unfenced}
		if i := slices.IndexFunc(records, func(r fencing.Record) bool { return r.Key.Covers(a) }); i >= 0 {
			n.State, n.Detail = records[i].State, ipcmsg.WithoutAgentOutput(records[i].Detail)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// Send requests or confirms the fencing of an absent node.
func (c *Client) Send(ctx context.Context, op fencing.Op, n Node) error {
	_, err := c.service.Change(ctx, fencing.Encode(fencing.Change{Op: op, Key: fencing.Key{Node: n.ID, Ring: n.Ring}, Seen: n.Seen, Clean: n.Clean}))
	return err
}

// RequestAll requests the fencing of all absent nodes, and returns the status after that.
func (c *Client) RequestAll(ctx context.Context) ([]Node, error) {
	for {
		nodes, err := c.Status(ctx)
		if err != nil || !slices.ContainsFunc(nodes, func(n Node) bool { return n.State == fencing.Unfenced }) {
			return nodes, err
		}
		for _, n := range nodes {
			if n.State != fencing.Unfenced {
				continue
			}
			if err := c.Send(ctx, fencing.OpRequest, n); err != nil {
				return nil, err
			}
		}
	}
}
