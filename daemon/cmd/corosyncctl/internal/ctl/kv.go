package ctl

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

func (c *kvCall) get(ctx context.Context) error {
	e, err := c.client.Get(ctx, c.key, c.readOptions()...)
	switch {
	case err != nil:
		return err
	case c.json:
		c.report.KV = newKVEntry(e, true)
	case isTerminal(c.stdout):
		c.write(quoteBytes(string(e.Value)) + "\n")
	default:
		c.write(string(e.Value))
	}
	return c.writeErr
}

func (c *kvCall) readValue() ([]byte, error) {
	if isTerminal(c.stdin) && c.flags.NArg() == 1 {
		return nil, fail(badUsage, "the value is missing")
	}
	value, err := io.ReadAll(io.LimitReader(c.input(), kv.MaxValue+1))
	if len(value) > kv.MaxValue {
		return nil, fail(badUsage, "the value is too large; the limit is %d bytes", kv.MaxValue)
	}
	return value, err
}

func (c *kvCall) put(ctx context.Context) error {
	conditions, err := c.conditions()
	if err != nil {
		return err
	}
	if !c.flags.Bool("session") {
		return c.written(c.client.Put(ctx, c.key, c.value, conditions...))
	}
	owner, err := c.client.NewSession(ctx)
	if err != nil {
		return err
	}
	if err := c.written(owner.Put(ctx, c.key, c.value, conditions...)); err != nil {
		return err
	}
	c.flush(nil)
	select {
	case <-owner.Done():
		return errors.New("the session has ended: the node has lost quorum, or the service has exited or was restored")
	case <-c.untimed.Done():
		return delegated(exitOK)
	}
}

func (c *kvCall) written(revision uint64, err error) error {
	if err != nil {
		return uncertainWrite(err)
	}
	c.report.KV = kvListing{Revision: revision}
	c.print(fmt.Sprintln(revision))
	return nil
}

func (c *kvCall) delete(ctx context.Context) error {
	conditions, err := c.conditions()
	count, existed := 0, false
	switch {
	case err != nil:
	case !c.flags.Bool("prefix"):
		if existed, err = c.client.Delete(ctx, c.key, conditions...); existed {
			count = 1
		}
	case c.key == "" && !c.force:
		return fail(api.NeedsForce, "the empty prefix selects all keys; use --force to delete them")
	default:
		count, err = c.client.DeletePrefix(ctx, c.key)
	}
	if err != nil {
		return uncertainWrite(err)
	}
	c.report.KV = kvDeletion{count}
	c.print(fmt.Sprintln(count))
	return nil
}

func (c *kvCall) list(ctx context.Context) error {
	entries, revision, err := c.client.List(ctx, kv.Prefix(c.key), c.readOptions()...)
	if err != nil {
		return err
	}
	listing, values, out := kvListing{revision, []kvEntry{}}, !c.flags.Bool("keys-only"), bufio.NewWriter(c.stdout)
	for _, e := range entries {
		if c.json {
			listing.Entries = append(listing.Entries, newKVEntry(e, values))
		} else {
			_, _ = out.WriteString(entryLine(e, values)) // Flush returns the error
		}
	}
	c.report.KV = listing
	return out.Flush()
}

func (c *kvCall) watch(ctx context.Context) error {
	status, err := c.client.Status(ctx)
	if err != nil {
		return err
	}
	after := status.Revision
	if c.flags.IsSet("after") {
		after = c.revision
	}
	for e, err := range c.client.Watch(c.untimed, kv.Selector{Key: c.key, Prefix: c.flags.Bool("prefix") || c.flags.NArg() == 0}, after) {
		switch {
		case err != nil:
		case c.json:
			err = json.NewEncoder(c.stdout).Encode(newKVEntry(e, !e.Deleted))
		case e.Deleted:
			_, err = fmt.Fprintf(c.stdout, "%d\tdelete\t%s", e.Revision, entryLine(e, false))
		default:
			_, err = fmt.Fprintf(c.stdout, "%d\tput\t%s", e.Revision, entryLine(e, true))
		}
		if err != nil && c.untimed.Err() == nil {
			return err
		}
	}
	return delegated(exitOK) // after a signal, and without a report
}

func (c *kvCall) status(ctx context.Context) error {
	st, err := c.client.Status(ctx)
	if err != nil {
		return err
	}
	out := kvStatus{st.Revision, st.Oldest, st.Keys, st.Bytes, st.Sessions, st.Watches, kv.MaxBytes, nil}
	if err := out.readBudget(ctx); err != nil {
		return err
	}
	c.report.KV = out
	c.print(fmt.Sprintf("revision  %d\noldest    %d\nkeys      %d of %d\nbytes     %d of %d\nsessions  %d\nwatches   %d\n",
		st.Revision, st.Oldest, st.Keys, kv.MaxKeys, st.Bytes, out.Quota, st.Sessions, st.Watches))
	if out.DiskFree != nil {
		c.print(fmt.Sprintf("disk      %d more bytes fit on this node\n", *out.DiskFree))
	}
	return c.writeErr
}

// readBudget adds what only this node's member knows.
func (st *kvStatus) readBudget(ctx context.Context) error {
	conn, err := component.Dial(ctx, kv.Name, component.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	text, err := conn.Status(ctx)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch n, _ := strconv.ParseUint(value, 10, 64); name {
		case "quota":
			st.Quota = n
		case "disk_free":
			st.DiskFree = &n
		}
	}
	return err
}
