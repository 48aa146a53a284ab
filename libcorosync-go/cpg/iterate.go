package cpg

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// IterType says what an iteration yields.
type IterType uint32

const (
	NameOnly IterType = 1 + iota // each group once
	OneGroup                     // the members of one group
	All                          // the members of all groups
)

// Description is one step of an iteration; node and pid are 0 with NameOnly.
type Description struct {
	Group  string
	NodeID uint32
	PID    uint32
}

// Iterator is Walk in single steps, over a snapshot of the groups of the cluster.
type Iterator struct {
	c      *Client
	handle uint64
}

// Iterate takes a snapshot. The group is for OneGroup and must be nil otherwise
// ([cserr.InvalidParam]).
func (c *Client) Iterate(ctx context.Context, t IterType, group []byte) (*Iterator, error) {
	if len(group) > NameMax {
		return nil, call.Failed(cserr.NameTooLong, reasons, "cpg: list groups")
	}
	if t < NameOnly || t > All || (t == OneGroup) != (group != nil) {
		return nil, call.Failed(cserr.InvalidParam, call.Reasons{cserr.InvalidParam: "a group name is valid only with OneGroup"}, "cpg: list groups")
	}
	request := ipcmsg.CPGIterInitRequest{Group: group, Type: uint32(t)}.Append(nil)
	it, err := call.Acquire(ctx, func(ctx context.Context) (*Iterator, error) {
		r, err := call.Do(ctx, c.conn, request, ipcmsg.ParseCPGIterInitResponse)
		if err == nil {
			err = r.Error.Err()
		}
		return &Iterator{c: c, handle: r.Handle}, err
	}, func(ctx context.Context, it *Iterator) error { return it.Close(ctx) })
	limit := fmt.Sprintf("the limit of %d open iterators (%d if read-only) or %d entries in them is reached",
		ipcmsg.MaxCPGIterators, ipcmsg.MaxReadOnlyIterators, ipcmsg.MaxCPGIteratorItems)
	return it, call.Failed(err, call.Reasons{cserr.NoMemory: limit}, "cpg: list groups")
}

// Next returns the next step; [cserr.NoSections] at the end.
func (it *Iterator) Next(ctx context.Context) (Description, error) {
	request := ipcmsg.CPGHandleRequest{ID: ipcmsg.CPGReqIterationNext, Handle: it.handle}.Append(nil)
	r, err := call.Do(ctx, it.c.conn, request, ipcmsg.ParseCPGIterNextResponse)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return Description{}, call.Failed(err, nil, "cpg: list groups")
	}
	return Description{Group: string(r.Group), NodeID: r.NodeID, PID: r.PID}, nil
}

// Close frees the snapshot in the daemon, even if ctx has ended.
func (it *Iterator) Close(ctx context.Context) error {
	err := call.Release(ctx, call.Sender(it.c.conn, ipcmsg.CPGHandleRequest{ID: ipcmsg.CPGReqIterationFinalize, Handle: it.handle}.Append(nil)))
	return call.Failed(err, nil, "cpg: close iterator")
}

// Walk lists groups or their members:
//
//	for m, err := range client.Walk(ctx, cpg.All, nil) {
//
// An error ends it and is the last pair. The group is for OneGroup and must be
// nil otherwise.
func (c *Client) Walk(ctx context.Context, t IterType, group []byte) iter.Seq2[Description, error] {
	return func(yield func(Description, error) bool) {
		it, err := c.Iterate(ctx, t, group)
		if err != nil {
			yield(Description{}, err)
			return
		}
		defer it.Close(ctx)
		for {
			d, err := it.Next(ctx)
			if errors.Is(err, cserr.NoSections) {
				return
			}
			if !yield(d, err) || err != nil {
				return
			}
		}
	}
}
