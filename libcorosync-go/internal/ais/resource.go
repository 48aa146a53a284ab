package ais

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

// Acquire is Do for a request that obtains a resource. If ctx ends first and the service grants the resource later, the request
// that undo returns frees it.
func (c *Client) Acquire(ctx context.Context, r *Request, undo func(granted Answer) *Request) (Answer, error) {
	var granted Answer
	err := c.acquiring.Acquire(ctx, func(ctx context.Context) (err error) {
		granted, err = c.Do(ctx, r)
		return err
	}, func(ctx context.Context) error {
		_, err := c.Do(ctx, undo(granted))
		return err
	})
	if err != nil {
		return nil, err
	}
	return granted, nil
}

// Release is Do for a request that frees a resource; see [call.Release].
func (c *Client) Release(ctx context.Context, r *Request) error {
	return call.Release(ctx, func(ctx context.Context) error {
		_, err := c.Do(ctx, r)
		return err
	})
}
