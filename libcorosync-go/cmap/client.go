package cmap

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node: none was there to connect
// to, or it ended.
var ErrNotRunning = conn.ErrNotRunning

// Map is a map of the daemon.
type Map int32

const (
	Icmap Map = iota // configuration and state
	Stats            // statistics, read-only
)

// Options of Dial. The zero value is the map of configuration and state.
type Options struct {
	Map  Map
	Conn *conn.Options // nil is right nearly always
}

// Client is a connection to one map of the daemon of this node.
//
// Methods may be called from any goroutine, also from a callback.
type Client struct {
	conn *conn.Conn

	mu       sync.Mutex
	tracks   map[uint64]*Track // guarded by mu; by instance handle
	instance uint64            // guarded by mu; the last one given out
}

// reasons are what result codes mean for keys.
var reasons = call.Reasons{
	cserr.NotExist:     "no such key",
	cserr.Access:       "the key is read-only",
	cserr.NameTooLong:  fmt.Sprintf("a key name must be 3 to %d characters from a-zA-Z0-9._-/:", ipcmsg.CmapNameMax),
	cserr.InvalidParam: "the value does not match the type",
	cserr.NoMemory: fmt.Sprintf("the limit of %d keys, or of %d iterators per connection (%d if read-only), is reached",
		ipcmsg.MaxCmapKeys, ipcmsg.MaxCmapHandles, ipcmsg.MaxReadOnlyIterators),
}

var trackReasons = call.Reasons{
	cserr.InvalidParam: "unknown event in the mask",
	cserr.NoMemory:     fmt.Sprintf("the limit of %d trackers per connection (%d if read-only) is reached", ipcmsg.MaxCmapHandles, ipcmsg.MaxReadOnlyTrackers),
}

// Dial connects to the daemon of this node. [ErrNotRunning]: there is none;
// [cserr.TryAgain]: it is starting; [cserr.Access]: it does not serve this user;
// [cserr.NotExist]: it has no such map.
func Dial(ctx context.Context, o Options) (*Client, error) {
	c, err := call.Dial(ctx, ipcmsg.IPCNameCmap, o.Conn, nil)
	if err != nil {
		return nil, err
	}
	return New(ctx, c, o)
}

// New is Dial for a connection that exists already, which it closes on error.
func New(ctx context.Context, c *conn.Conn, o Options) (*Client, error) {
	err := call.Status(ctx, c, ipcmsg.CmapSetCurrentMapRequest{Map: int32(o.Map)}.Append(nil))
	if err != nil {
		c.Close()
		return nil, call.Failed(err, call.Reasons{cserr.NotExist: "no such map"}, "cmap: select map %d", o.Map)
	}
	return &Client{conn: c, tracks: make(map[uint64]*Track)}, nil
}

// checkKey applies the library's own limit: at most 255 bytes, no NUL.
func checkKey(key string) error {
	switch {
	case len(key) > ipcmsg.CmapNameMax:
		return cserr.NameTooLong
	case strings.IndexByte(key, 0) >= 0:
		return cserr.InvalidParam
	}
	return nil
}

// status sends a request about a key that is answered by a result code.
func (c *Client) status(ctx context.Context, verb, key string, request interface{ Append([]byte) []byte }) error {
	err := checkKey(key)
	if err == nil {
		err = call.Status(ctx, c.conn, request.Append(nil))
	}
	return call.Failed(err, reasons, "cmap: %s %q", verb, key)
}

// Set creates or replaces a key. [cserr.Access]: read-only; [cserr.NameTooLong]:
// the name is too short, too long or has other characters than a-zA-Z0-9._-/:;
// [cserr.InvalidParam]: the bytes do not fit the type.
func (c *Client) Set(ctx context.Context, key string, v Value) error {
	return c.status(ctx, "set", key, ipcmsg.CmapSetRequest{Key: []byte(key), Type: uint8(v.Type), Value: v.Data})
}

// Set creates or replaces a key with a value of its Go type.
func Set[T Scalar](ctx context.Context, c *Client, key string, v T) error {
	return c.Set(ctx, key, Of(v))
}

// firstRoom is the size in bytes of the value that Get asks for at first; most
// values fit, and then one round trip does.
const firstRoom = 512

// Get reads a key. A missing one is [cserr.NotExist].
func (c *Client) Get(ctx context.Context, key string) (Value, error) {
	room := uint64(firstRoom)
	for {
		v, _, err := c.get(ctx, key, room)
		if !errors.Is(err, cserr.InvalidParam) || room > ipcmsg.MaxMessageSize {
			return v, call.Failed(err, reasons, "cmap: get %q", key)
		}
		// Too long. It may grow again between the two calls.
		_, n, err := c.get(ctx, key, 0)
		if err != nil {
			return Value{}, call.Failed(err, reasons, "cmap: get %q", key)
		}
		room = max(n, room+1)
	}
}

// Stat reads type and length in bytes of a key.
func (c *Client) Stat(ctx context.Context, key string) (Type, uint64, error) {
	v, n, err := c.get(ctx, key, 0)
	return v.Type, n, call.Failed(err, reasons, "cmap: type of %q", key)
}

func (c *Client) get(ctx context.Context, key string, room uint64) (Value, uint64, error) {
	if err := checkKey(key); err != nil {
		return Value{}, 0, err
	}
	request := ipcmsg.CmapGetRequest{Key: []byte(key), ValueLen: room}.Append(nil)
	r, err := call.Do(ctx, c.conn, request, ipcmsg.ParseCmapGetResponse)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return Value{}, 0, err
	}
	return Value{Type: Type(r.Type), Data: r.Value}, r.ValueLen, nil
}

// Get reads a key whose value has the type that T stands for; another type is
// [cserr.InvalidParam].
func Get[T Scalar](ctx context.Context, c *Client, key string) (T, error) {
	v, err := c.Get(ctx, key)
	if err != nil {
		var none T
		return none, err
	}
	t, err := As[T](v)
	if err != nil {
		return t, call.Failed(cserr.InvalidParam, otherType(v.Type, Of(t).Type), "cmap: get %q", key)
	}
	return t, nil
}

// Delete removes a key. [cserr.NotExist], [cserr.Access].
func (c *Client) Delete(ctx context.Context, key string) error {
	return c.status(ctx, "delete", key, ipcmsg.CmapKeyRequest{ID: ipcmsg.CmapReqDelete, Key: []byte(key)})
}

// Adjust adds to an integer key, wrapping around in its width; other types are
// [cserr.InvalidParam].
func (c *Client) Adjust(ctx context.Context, key string, step int32) error {
	return c.status(ctx, "add to", key, ipcmsg.CmapAdjustRequest{Key: []byte(key), Step: step})
}

// Inc adds one to an integer key (cmap_inc).
func (c *Client) Inc(ctx context.Context, key string) error { return c.Adjust(ctx, key, 1) }

// Dec takes one from an integer key (cmap_dec).
func (c *Client) Dec(ctx context.Context, key string) error { return c.Adjust(ctx, key, -1) }

// Entry is one step of an iteration.
type Entry struct {
	Key  string
	Type Type
	Len  uint64 // bytes of the value; 0 for some texts of the statistics map
}

// Iterator is All in single steps. It walks over keys in byte order, sees keys
// that are added ahead of it, and survives the deletion of the key it stands on.
type Iterator struct {
	c      *Client
	handle uint64
}

// Iterate starts an iteration over the keys that begin with prefix; "" is all.
func (c *Client) Iterate(ctx context.Context, prefix string) (*Iterator, error) {
	if err := checkKey(prefix); err != nil {
		return nil, call.Failed(err, reasons, "cmap: list %q", prefix)
	}
	handle, err := c.acquire(ctx, ipcmsg.CmapKeyRequest{ID: ipcmsg.CmapReqIterInit, Key: []byte(prefix)}.Append(nil), ipcmsg.CmapReqIterFinalize)
	if err != nil {
		return nil, call.Failed(err, reasons, "cmap: list %q", prefix)
	}
	return &Iterator{c: c, handle: handle}, nil
}

// acquire requests a handle. If that arrives after ctx has ended, a request with the ID release frees it.
func (c *Client) acquire(ctx context.Context, request []byte, release int32) (uint64, error) {
	return call.Acquire(ctx, func(ctx context.Context) (uint64, error) {
		r, err := call.Do(ctx, c.conn, request, ipcmsg.ParseCmapHandleResponse)
		if err == nil {
			err = r.Error.Err()
		}
		return r.Handle, err
	}, func(ctx context.Context, handle uint64) error { return c.release(ctx, release, handle) })
}

func (c *Client) release(ctx context.Context, id int32, handle uint64) error {
	return call.Release(ctx, call.Sender(c.conn, ipcmsg.CmapHandleRequest{ID: id, Handle: handle}.Append(nil)))
}

// Next returns the next key; [cserr.NoSections] at the end.
func (it *Iterator) Next(ctx context.Context) (Entry, error) {
	request := ipcmsg.CmapHandleRequest{ID: ipcmsg.CmapReqIterNext, Handle: it.handle}.Append(nil)
	r, err := call.Do(ctx, it.c.conn, request, ipcmsg.ParseCmapIterNextResponse)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return Entry{}, call.Failed(err, nil, "cmap: next key")
	}
	return Entry{Key: string(r.Key), Type: Type(r.Type), Len: r.ValueLen}, nil
}

// Close frees the iteration in the daemon, even if ctx has ended.
func (it *Iterator) Close(ctx context.Context) error {
	err := it.c.release(ctx, ipcmsg.CmapReqIterFinalize, it.handle)
	return call.Failed(err, nil, "cmap: close iterator")
}

// All lists the keys that begin with prefix, in byte order:
//
//	for key, err := range client.All(ctx, "nodelist.") {
//
// An error ends it and is the last pair.
func (c *Client) All(ctx context.Context, prefix string) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		it, err := c.Iterate(ctx, prefix)
		if err != nil {
			yield(Entry{}, err)
			return
		}
		defer it.Close(ctx)
		for {
			e, err := it.Next(ctx)
			if errors.Is(err, cserr.NoSections) {
				return
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Event is what happened to a key. Track takes a sum of them.
type Event int32

const (
	Deleted  Event = 1
	Modified Event = 2
	Added    Event = 4
	// Prefix, added to others, means all keys that begin with the name.
	Prefix Event = 8
)

// Notification reports a change. Values are valid during the callback only; the
// absent side of an addition or deletion is the zero Value.
type Notification struct {
	Track    *Track
	Event    Event
	Key      string
	New, Old Value
}

// Track is a watch on keys.
type Track struct {
	c        *Client
	instance uint64
	handle   uint64 // guarded by c.mu; 0 until the daemon has answered
	notify   func(Notification)
}

// Track watches a key, which need not exist yet: notify is called, by Run or
// Dispatch, for the events in mask. With [Prefix] in mask it watches all keys that
// begin with the name; "" is every key then.
func (c *Client) Track(ctx context.Context, key string, mask Event, notify func(Notification)) (*Track, error) {
	if err := checkKey(key); err != nil {
		return nil, call.Failed(err, reasons, "cmap: watch %q", key)
	}
	if notify == nil {
		return nil, call.Failed(cserr.InvalidParam, call.Reasons{cserr.InvalidParam: "nil callback"}, "cmap: watch %q", key)
	}
	// An event may overtake the response, so the tracker is known before.
	c.mu.Lock()
	c.instance++
	t := &Track{c: c, instance: c.instance, notify: notify}
	c.tracks[t.instance] = t
	c.mu.Unlock()

	request := ipcmsg.CmapTrackAddRequest{Key: []byte(key), TrackType: int32(mask), Instance: t.instance}.Append(nil)
	handle, err := c.acquire(ctx, request, ipcmsg.CmapReqTrackDelete)
	if err != nil {
		c.forget(t)
		return nil, call.Failed(err, trackReasons, "cmap: watch %q", key)
	}
	c.mu.Lock()
	t.handle = handle
	c.mu.Unlock()
	return t, nil
}

func (c *Client) forget(t *Track) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.tracks, t.instance)
}

// Delete ends the watch, even if ctx has ended; events under way are dropped.
func (t *Track) Delete(ctx context.Context) error {
	t.c.mu.Lock()
	handle := t.handle
	t.c.mu.Unlock()
	t.c.forget(t)
	return call.Failed(t.c.release(ctx, ipcmsg.CmapReqTrackDelete, handle), nil, "cmap: stop watching")
}

// Run calls back for events until ctx ends, whose error it then returns, or until
// Close, when it returns nil. [ErrNotRunning]: the daemon ended. One goroutine at
// a time may run or dispatch.
func (c *Client) Run(ctx context.Context) error { return call.Run(ctx, c.Dispatch) }

// Dispatch is Run for programs with a loop of their own: the mode says how many
// events it handles and whether it waits (cmap_dispatch).
func (c *Client) Dispatch(ctx context.Context, mode conn.Mode) error {
	return call.Failed(c.conn.Dispatch(ctx, mode, c.handle), call.Dispatching, "cmap: wait for events")
}

func (c *Client) handle(b []byte) error {
	h, err := ipcmsg.ParseResponseHeader(b)
	if err != nil {
		return call.Malformed(err)
	}
	if h.ID != ipcmsg.CmapEventNotify {
		return call.UnknownEvent("cmap", h.ID)
	}
	e, err := ipcmsg.ParseCmapNotifyEvent(b)
	if err != nil {
		return call.Malformed(err)
	}
	c.mu.Lock()
	t := c.tracks[e.Instance]
	c.mu.Unlock()
	if t != nil {
		t.notify(Notification{
			Track: t,
			Event: Event(e.Event),
			Key:   string(bytes.TrimRight(e.Key, "\x00")),
			New:   Value{Type(e.New.Type), e.New.Data},
			Old:   Value{Type(e.Old.Type), e.Old.Data},
		})
	}
	return nil
}

// Fd returns the descriptor that polls readable when Dispatch has work.
func (c *Client) Fd() int { return c.conn.Fd() }

// Close ends the connection with its lists and watches.
func (c *Client) Close() error { return call.Failed(c.conn.Close(), nil, "cmap: close") }
