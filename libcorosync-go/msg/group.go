package msg

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

// Policy says which queues of a group get a message.
type Policy uint32

const (
	// RoundRobin gives each message to the next queue.
	RoundRobin Policy = 1
	// LocalRoundRobin prefers queues that are open on the node of the sender.
	LocalRoundRobin Policy = 2
	// LocalBest does so too, and takes the queue with the most room.
	LocalBest Policy = 3
	// Broadcast gives each message to all queues.
	Broadcast Policy = 4
)

// CreateGroup creates a group without queues. Its name is one to send to. [cserr.Exist].
func (c *Client) CreateGroup(ctx context.Context, name string, p Policy) error {
	_, err := c.c.Do(ctx, ais.New(reqGroupCreate, 288).Name(16, name).Uint32(280, uint32(p)))
	return call.Failed(err, reasons, "msg: create group %q", name)
}

// DeleteGroup removes a group. Its queues stay. [cserr.NotExist].
func (c *Client) DeleteGroup(ctx context.Context, name string) error {
	_, err := c.c.Do(ctx, ais.New(reqGroupDelete, 280).Name(16, name))
	return call.Failed(err, reasons, "msg: delete group %q", name)
}

// Insert puts a queue into a group. [cserr.NotExist]: one of them does not exist; [cserr.Exist]: it is there already.
func (c *Client) Insert(ctx context.Context, group, queue string) error {
	_, err := c.c.Do(ctx, ais.New(reqGroupInsert, 544).Name(16, group).Name(280, queue))
	return call.Failed(err, reasons, "msg: add %q to group %q", queue, group)
}

// Remove takes a queue out of a group. [cserr.NotExist].
func (c *Client) Remove(ctx context.Context, group, queue string) error {
	_, err := c.c.Do(ctx, ais.New(reqGroupRemove, 544).Name(16, group).Name(280, queue))
	return call.Failed(err, reasons, "msg: remove %q from group %q", queue, group)
}
