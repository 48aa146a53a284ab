package kv

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
)

// Entry is a key with its value, or a change to a key.
type Entry struct {
	Key   string
	Value []byte
	// Revision is that of the write, or of the deletion.
	Revision uint64
	// Session says that the key expires with a [Session]. Deleted is only set by [Client.Watch].
	Session, Deleted bool
}

func newEntry(e *kvstore.Entry) Entry { return Entry{e.Key, e.Value, e.Revision, e.Session, e.Deleted} }

// Selector is the result of [Key] or [Prefix].
type Selector = kvstore.Selector

// Key selects one key.
func Key(key string) Selector { return Selector{Key: key} }

// Prefix selects all keys that begin with these bytes.
func Prefix(prefix string) Selector { return Selector{Key: prefix, Prefix: true} }

// ReadOption modifies a read.
type ReadOption int

const (
	// Stale reads this node's replica at once. It may lack the latest writes, and still needs quorum.
	Stale ReadOption = 1 + iota
	// KeysOnly omits the values.
	KeysOnly
)

func question(op kvstore.Op, sel Selector, options []ReadOption) (method, *kvstore.Request) {
	r := &kvstore.Request{Op: op, Selector: sel}
	if slices.Contains(options, KeysOnly) {
		r.Flags = kvstore.KeysOnly
	}
	if slices.Contains(options, Stale) {
		return (*component.Conn).Ask, r
	}
	return (*component.Conn).Read, r
}

// Get returns a key, or [ErrNotFound].
func (c *Client) Get(ctx context.Context, key string, options ...ReadOption) (Entry, error) {
	send, r := question(kvstore.List, Key(key), options)
	res, err := c.call(ctx, send, r)
	if err != nil {
		return Entry{}, err
	}
	if len(res.Entries) == 0 {
		return Entry{}, fmt.Errorf("%w: %q", ErrNotFound, key)
	}
	return newEntry(&res.Entries[0]), nil
}

// List returns the selected keys in byte order, as they all were at one revision. A watch can continue after that. A
// listing that cannot keep up with the writers fails with [ErrGap].
func (c *Client) List(ctx context.Context, sel Selector, options ...ReadOption) (entries []Entry, revision uint64, err error) {
	conn, err := c.connection(ctx)
	if err != nil {
		return nil, 0, err
	}
	// The service keeps nothing between pages, so they are corrected with the changes since the first one.
	send, r := question(kvstore.List, sel, options)
	history := kvstore.Request{Op: kvstore.History, Selector: sel, Flags: r.Flags}
	changed := map[string]Entry{}
	for more := true; more; send = (*component.Conn).Ask {
		page, err := call(ctx, conn, send, r)
		if r.From == "" {
			history.Revision, history.Digest = page.Revision, page.Digest
		} else if err == nil && (page.Revision != history.Revision || page.Digest != history.Digest) {
			err = readHistory(ctx, conn, &history, func(e Entry) bool { changed[e.Key] = e; return true })
		}
		if err != nil {
			return nil, 0, err
		}
		for _, e := range page.Entries {
			entries = append(entries, newEntry(&e))
		}
		if more = page.More; more {
			r.From = entries[len(entries)-1].Key + "\x00"
		}
	}
	return applyChanges(entries, changed), history.Revision, nil
}

func applyChanges(entries []Entry, changed map[string]Entry) []Entry {
	entries = slices.DeleteFunc(entries, func(e Entry) bool { return changed[e.Key].Revision != 0 })
	for _, e := range changed {
		if !e.Deleted {
			entries = append(entries, e)
		}
	}
	slices.SortFunc(entries, func(a, b Entry) int { return strings.Compare(a.Key, b.Key) })
	return entries
}

// Status describes the store.
type Status struct {
	// Revision is the latest one. A watch can continue after any from Oldest on.
	Revision, Oldest uint64
	// Keys and Bytes count against [MaxKeys] and [MaxBytes].
	Keys, Bytes uint64
	// Sessions counts those that have keys. Like Watches, it covers all nodes.
	Sessions, Watches uint64
}

// Status returns the revision and the size of the store.
func (c *Client) Status(ctx context.Context) (Status, error) {
	res, err := c.call(ctx, (*component.Conn).Read, &kvstore.Request{Op: kvstore.Count, Selector: Prefix("")})
	return Status{res.Revision, res.Oldest, res.Usage.Keys, res.Usage.Bytes, res.Usage.Sessions, res.Usage.Watches}, err
}
