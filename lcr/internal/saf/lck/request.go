package lck

import (
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Op says what a request asks for.
type Op uint64

// What can be asked.
const (
	Open   Op = 1 + iota // Name, Create. Answer: ID
	Close                // ID of what was opened
	Lock                 // ID of what was opened, Mode, Flags, Signal. Answer: ID of the lock, Status
	Unlock               // ID of the lock, also of one that waits
	Expire               // ID of a lock that should not wait any longer
	Purge                // ID of what was opened
)

// Mode of a lock.
type Mode uint64

// The modes.
const (
	Shared    Mode = 1 // SA_LCK_PR_LOCK_MODE
	Exclusive Mode = 2 // SA_LCK_EX_LOCK_MODE
)

// Flags of a lock.
type Flags uint64

// The flags.
const (
	NoQueue Flags = 1 // do not wait
	Orphan  Flags = 2 // the lock outlives its owner
)

// Status is what has become of a request for a lock.
type Status uint64

// The values of SaLckLockStatusT. Waiting is ours.
const (
	Waiting     Status = 0
	Granted     Status = 1
	Deadlock    Status = 2
	NotQueued   Status = 3
	Orphaned    Status = 4
	DuplicateEX Status = 6
)

// Request is a change of the state.
type Request struct {
	Op     Op
	Name   []byte
	Create bool
	ID     uint64
	Mode   Mode
	Flags  Flags
	Signal uint64 // told to those who are in the way
}

// Append encodes the request.
func (r Request) Append() []byte {
	var w pack.Writer
	w.Uint(uint64(r.Op), r.ID)
	switch r.Op {
	case Open:
		w.Bytes(r.Name)
		w.Bool(r.Create)
	case Lock:
		w.Uint(uint64(r.Mode), uint64(r.Flags), r.Signal)
	}
	return w
}

// ParseRequest decodes a request.
func ParseRequest(b []byte) (r Request, err error) {
	in := pack.Read(b)
	r.Op, r.ID = Op(in.Uint()), in.Uint()
	switch r.Op {
	case Open:
		r.Name, r.Create = in.Bytes(), in.Bool()
	case Lock:
		r.Mode, r.Flags, r.Signal = Mode(in.Uint()), Flags(in.Uint()), in.Uint()
	}
	return r, in.Err()
}

// Answer is what a request has led to.
type Answer struct {
	Error  cserr.Error
	ID     uint64
	Status Status
}

func (a Answer) append() []byte {
	var w pack.Writer
	w.Uint(uint64(a.Error), a.ID, uint64(a.Status))
	return w
}

// ParseAnswer decodes an answer.
func ParseAnswer(b []byte) (a Answer, err error) {
	in := pack.Read(b)
	a = Answer{cserr.Error(in.Uint()), in.Uint(), Status(in.Uint())}
	return a, in.Err()
}

// Event tells a client of one of its locks.
type Event struct {
	Lock uint64
	// InTheWay says that another request waits for this lock. Signal and Requested are those of the request, Held is the
	// mode of the lock. Otherwise the lock does not wait any more: Error and Status tell why.
	InTheWay        bool
	Error           cserr.Error
	Status          Status
	Signal          uint64
	Held, Requested Mode
}

func (e Event) append() []byte {
	var w pack.Writer
	w.Uint(e.Lock)
	w.Bool(e.InTheWay)
	w.Uint(uint64(e.Error), uint64(e.Status), e.Signal, uint64(e.Held), uint64(e.Requested))
	return w
}

// ParseEvent decodes an event.
func ParseEvent(b []byte) (e Event, err error) {
	in := pack.Read(b)
	e.Lock, e.InTheWay = in.Uint(), in.Bool()
	e.Error, e.Status, e.Signal = cserr.Error(in.Uint()), Status(in.Uint()), in.Uint()
	e.Held, e.Requested = Mode(in.Uint()), Mode(in.Uint())
	return e, in.Err()
}
