package ckpt

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node, or that the service has ended.
var ErrNotRunning = conn.ErrNotRunning

// ErrChanged says that somebody else has changed a section.
var ErrChanged = errors.New("modified by another client")

// Forever is the retention of a checkpoint that stays until it is unlinked.
const Forever time.Duration = math.MaxInt64

// Numbers of the requests.
const (
	reqOpen       = 0
	reqClose      = 1
	reqUnlink     = 2
	reqRetention  = 3
	reqStatus     = 5
	reqCreate     = 6
	reqDelete     = 7
	reqExpiration = 8
	reqWrite      = 9
	reqOverwrite  = 10
	reqRead       = 11
	reqIterate    = 14
	reqIterateEnd = 15
	reqNext       = 16
	reqSwap       = 17
)

// Client is a connection to the service of this node. Methods may be called from any goroutine.
type Client struct{ c *ais.Client }

var reasons = ais.Reasons(call.Reasons{
	cserr.NoResources: fmt.Sprintf("a limit is reached: the checkpoint's SectionBytes, %d MiB in all checkpoints, %d checkpoints, or %d iterators per client",
		ipcmsg.MaxCheckpointBytes>>20, ipcmsg.MaxCheckpoints, ipcmsg.MaxCheckpointIterators),
	cserr.NotExist:     "does not exist",
	cserr.Exist:        "already exists with different attributes",
	cserr.NoSpace:      "the checkpoint has reached its section limit",
	cserr.InvalidParam: "invalid argument, or the data exceeds the checkpoint's limits",
	cserr.BadOperation: "the checkpoint has been unlinked",
})

// Dial connects to the service. [ErrNotRunning]: there is no daemon; [cserr.NotSupported]: the service does not run;
// [cserr.Access]: the daemon does not serve this user.
func Dial(ctx context.Context) (*Client, error) {
	c, err := ais.Dial(ctx, ais.Service{Name: "ckpt", Number: 3})
	if err != nil {
		return nil, err
	}
	return &Client{c}, nil
}

// Close ends the connection, and closes all checkpoints that were opened over it.
func (c *Client) Close() error { return c.c.Close() }

// Attributes of a checkpoint. What is 0 has a default.
type Attributes struct {
	// Retention is how long the checkpoint stays when no program has it open.
	Retention time.Duration
	// Sections is how many it may have: 1000. SectionBytes is how long each of them may be: 64 KiB.
	Sections, SectionBytes int
	// Loose reads are faster: they do not ask other nodes, and may lack what was written just now.
	Loose bool
}

const (
	defaultSections     = 1000
	defaultSectionBytes = 64 << 10

	flagAll   = 1 // a write is on all nodes when it is answered
	flagLoose = 4

	openExisting = 3 // to read and write
	openCreate   = 7
)

// Checkpoint is one that is open.
type Checkpoint struct {
	c    *Client
	name string
	id   uint32
}

// Open opens a checkpoint. [cserr.NotExist]: there is none with this name.
func (c *Client) Open(ctx context.Context, name string) (*Checkpoint, error) {
	return c.open(ctx, name, ais.New(reqOpen, 384).Uint32(336, openExisting))
}

// Create opens a checkpoint, and creates it if there is none. [cserr.Exist]: there is one with other attributes. The retention may
// differ, and is left as it is.
func (c *Client) Create(ctx context.Context, name string, a Attributes) (*Checkpoint, error) {
	if a.Sections == 0 {
		a.Sections = defaultSections
	}
	if a.SectionBytes == 0 {
		a.SectionBytes = defaultSectionBytes
	}
	flags := uint32(flagAll)
	if a.Loose {
		flags = flagLoose
	}
	r := ais.New(reqOpen, 384).Uint32(280, flags).Uint64(288, uint64(a.Sections)*uint64(a.SectionBytes)).Uint64(296, uint64(a.Retention))
	r.Uint32(304, uint32(a.Sections)).Uint64(312, uint64(a.SectionBytes)).Uint64(320, ais.NameMax).Uint32(328, 1)
	return c.open(ctx, name, r.Uint32(336, openCreate))
}

func (c *Client) open(ctx context.Context, name string, r *ais.Request) (*Checkpoint, error) {
	a, err := c.c.Acquire(ctx, r.Name(16, name), func(a ais.Answer) *ais.Request { return closing(name, a.Uint32(24)) })
	if err != nil {
		return nil, call.Failed(err, reasons, "ckpt: open %q", name)
	}
	return &Checkpoint{c, name, a.Uint32(24)}, nil
}

// Unlink removes a name. The checkpoint goes once no program has it open. [cserr.NotExist].
func (c *Client) Unlink(ctx context.Context, name string) error {
	_, err := c.c.Do(ctx, ais.New(reqUnlink, 280).Name(16, name))
	return call.Failed(err, reasons, "ckpt: unlink %q", name)
}

// Close closes the checkpoint, even if ctx has ended. Its retention begins if nobody else has it open.
func (c *Checkpoint) Close(ctx context.Context) error {
	return call.Failed(c.c.c.Release(ctx, closing(c.name, c.id)), reasons, "ckpt: close %q", c.name)
}

func closing(name string, id uint32) *ais.Request {
	return ais.New(reqClose, 288).Name(16, name).Uint32(280, id)
}

// Retain changes the retention. [cserr.BadOperation]: the checkpoint has been unlinked.
func (c *Checkpoint) Retain(ctx context.Context, d time.Duration) error {
	_, err := c.c.c.Do(ctx, ais.New(reqRetention, 296).Name(16, c.name).Uint64(280, uint64(d)).Uint32(288, c.id))
	return call.Failed(err, reasons, "ckpt: set the retention of %q", c.name)
}

// Status is what a checkpoint has.
type Status struct {
	Attributes
	Count int // of sections
	Bytes int // in all sections
}

// Status asks for the attributes and the size.
func (c *Checkpoint) Status(ctx context.Context) (Status, error) {
	a, err := c.c.c.Do(ctx, ais.New(reqStatus, 288).Name(16, c.name).Uint32(280, c.id))
	if err != nil {
		return Status{}, call.Failed(err, reasons, "ckpt: get status of %q", c.name)
	}
	return Status{Attributes{
		Retention: time.Duration(a.Uint64(40)), Sections: int(a.Uint32(48)), SectionBytes: int(a.Uint64(56)), Loose: a.Uint32(24) != flagAll,
	}, int(a.Uint32(72)), int(a.Uint32(80))}, nil
}

// failed is an error about a section.
func (c *Checkpoint) failed(err error, what, section string) error {
	return call.Failed(err, reasons, "ckpt: %s %q of %q", what, section, c.name)
}

// Write puts data in the place of those of a section. A section that does not exist is created. [cserr.InvalidParam]: the data are
// too long; [cserr.NoSpace]: there are too many sections.
func (c *Checkpoint) Write(ctx context.Context, section string, data []byte) error {
	err := c.overwrite(ctx, section, data)
	if errors.Is(err, cserr.NotExist) {
		if _, err = c.create(ctx, section, data); errors.Is(err, cserr.Exist) { // by somebody else, meanwhile
			err = c.overwrite(ctx, section, data)
		}
	}
	return c.failed(err, "write", section)
}

func (c *Checkpoint) overwrite(ctx context.Context, section string, data []byte) error {
	r := ais.New(reqOverwrite, 304).Name(16, c.name).Uint32(280, c.id).Uint32(288, uint32(len(section))).Uint32(296, uint32(len(data)))
	_, err := c.c.c.Do(ctx, r.Add([]byte(section), data))
	return err
}

func (c *Checkpoint) create(ctx context.Context, section string, data []byte) (string, error) {
	r := ais.New(reqCreate, 312).Name(16, c.name).Uint32(280, uint32(len(section))).Uint64(288, uint64(Forever)).Uint32(296, uint32(len(data)))
	a, err := c.c.c.Do(ctx, r.Uint32(304, c.id).Add([]byte(section), data))
	return string(a.Part(24, ais.NameMax)), err
}

// Add creates a section with a name that nobody has used, and returns the name.
func (c *Checkpoint) Add(ctx context.Context, data []byte) (section string, err error) {
	section, err = c.create(ctx, "", data)
	return section, c.failed(err, "create section", section)
}

// WriteAt writes a part of a section, which grows if need be. [cserr.NotExist]: there is no such section.
func (c *Checkpoint) WriteAt(ctx context.Context, section string, data []byte, offset int64) error {
	r := ais.New(reqWrite, 312).Name(16, c.name).Uint32(280, c.id).Uint32(288, uint32(len(section))).Uint64(296, uint64(offset))
	_, err := c.c.c.Do(ctx, r.Uint64(304, uint64(len(data))).Add([]byte(section), data))
	return c.failed(err, "write", section)
}

// Swap writes data if the section still has those that were read before. Otherwise it returns [ErrChanged]. A section that does not
// exist counts as empty, and is created.
func (c *Checkpoint) Swap(ctx context.Context, section string, before, data []byte) error {
	r := ais.New(reqSwap, 312).Name(16, c.name).Uint32(280, c.id).Uint32(288, uint32(len(section))).Uint64(296, uint64(len(before)))
	_, err := c.c.c.Do(ctx, r.Uint64(304, uint64(len(data))).Add([]byte(section), before, data))
	if errors.Is(err, cserr.FailedOperation) {
		err = ErrChanged
	}
	return c.failed(err, "change", section)
}

// piece is how much is read at once.
const piece = 512 << 10

// Read returns the data of a section. Longer ones than 512 KiB are read in pieces, between which somebody may write.
// [cserr.NotExist]: there is no such section.
func (c *Checkpoint) Read(ctx context.Context, section string) ([]byte, error) {
	var data []byte
	for {
		r := ais.New(reqRead, 312).Name(16, c.name).Uint32(280, c.id).Uint32(288, uint32(len(section))).Uint64(296, uint64(len(data)))
		a, err := c.c.c.Do(ctx, r.Uint64(304, piece).Add([]byte(section)))
		if err != nil {
			return nil, c.failed(err, "read", section)
		}
		part := a.Part(32, a.Uint64(24))
		if data = append(data, part...); len(part) < piece {
			return data, nil
		}
	}
}

// Delete removes a section. [cserr.NotExist].
func (c *Checkpoint) Delete(ctx context.Context, section string) error {
	r := ais.New(reqDelete, 296).Name(16, c.name).Uint32(280, c.id).Uint32(288, uint32(len(section)))
	_, err := c.c.c.Do(ctx, r.Add([]byte(section)))
	return c.failed(err, "delete", section)
}

// Expire has a section removed at some time. With the zero time it stays.
func (c *Checkpoint) Expire(ctx context.Context, section string, at time.Time) error {
	end := int64(Forever)
	if !at.IsZero() {
		end = at.UnixNano()
	}
	r := ais.New(reqExpiration, 304).Name(16, c.name).Uint32(280, uint32(len(section))).Uint64(288, uint64(end)).Uint32(296, c.id)
	_, err := c.c.c.Do(ctx, r.Add([]byte(section)))
	return c.failed(err, "set the expiration of", section)
}

// Section is one of a checkpoint.
type Section struct {
	Name    string
	Bytes   int
	Expires time.Time // zero: never
	Written time.Time
}

// Sections goes over those that are there when it begins, in the order of their names.
func (c *Checkpoint) Sections(ctx context.Context) iter.Seq2[Section, error] {
	const all = 5
	return func(yield func(Section, error) bool) {
		end := func(a ais.Answer) *ais.Request { return ais.New(reqIterateEnd, 24).Uint64(16, a.Uint64(24)) }
		a, err := c.c.c.Acquire(ctx, ais.New(reqIterate, 304).Name(16, c.name).Uint32(280, c.id).Uint32(288, all), end)
		if err != nil {
			yield(Section{}, call.Failed(err, reasons, "ckpt: list %q", c.name))
			return
		}
		handle := a.Uint64(24)
		defer func() {
			// The loop must end without quorum too, so it does not wait for the release.
			expired, cancel := context.WithCancel(ctx)
			cancel()
			_ = c.c.c.Release(expired, end(a))
		}()
		for {
			a, err := c.c.c.Do(ctx, ais.New(reqNext, 24).Uint64(16, handle))
			if errors.Is(err, cserr.NoSections) {
				return
			}
			if err != nil {
				yield(Section{}, call.Failed(err, reasons, "ckpt: list %q", c.name))
				return
			}
			s := Section{Name: string(a.Part(72, uint64(a.Uint32(24)&0xffff))), Bytes: int(a.Uint64(48)), Written: time.Unix(0, int64(a.Uint64(64)))}
			if end := int64(a.Uint64(40)); end != int64(Forever) {
				s.Expires = time.Unix(0, end)
			}
			if !yield(s, nil) {
				return
			}
		}
	}
}
