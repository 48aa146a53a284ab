package ckpt

import (
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Op says what a request asks for.
type Op uint64

// What can be asked. All but Open, Attach, Unlink and Tick have the ID of a checkpoint that the client has open.
const (
	Open      Op = 1 + iota // Name, and Attributes if it may be created. Answer: ID
	Attach                  // ID and Name: open what was open before this node was cut off
	Close                   // Now
	Unlink                  // Name
	Retain                  // Time: the new retention
	Activate                // make the replica of the client's node the active one
	Create                  // Section, Time of expiration, Data. Answer: Section, if the service has chosen it
	Delete                  // Section
	ExpireAt                // Section, Time
	Write                   // Section, Offset, Data
	Overwrite               // Section, Data
	Barrier                 // nothing: the state with the answer has all that was answered before, on any node
	Tick                    // Now
	Swap                    // Section, Old: the data that it must have, Data
)

// Flags are those of a new checkpoint.
type Flags uint64

// The flags.
const (
	AllReplicas       Flags = 1 // a write is on all nodes when it is answered
	ActiveReplica     Flags = 2
	ActiveReplicaWeak Flags = 4
	Collocated        Flags = 8
)

// Forever is the latest time, SA_TIME_END.
const Forever = 1<<63 - 1

// Attributes are fixed when a checkpoint is created, but for the retention.
type Attributes struct {
	Flags          Flags
	Size           uint64
	Retention      int64 // ns
	MaxSections    uint64
	MaxSectionSize uint64
	MaxSectionID   uint64
}

// Request is a change of the state. Times are in ns since 1970.
type Request struct {
	Op         Op
	ID         uint32
	Now, Time  int64
	Name       []byte
	Attributes *Attributes
	Section    []byte
	Offset     uint64
	Data, Old  []byte
}

// Append encodes the request.
func (r Request) Append() []byte {
	w := make(pack.Writer, 0, 64+len(r.Name)+len(r.Section)+len(r.Data)+len(r.Old))
	w.Uint(uint64(r.Op), uint64(r.ID), uint64(r.Now), uint64(r.Time), r.Offset)
	w.Bytes(r.Name)
	w.Bytes(r.Section)
	w.Bytes(r.Data)
	if w.Bool(r.Attributes != nil); r.Attributes != nil {
		r.Attributes.append(&w)
	}
	if r.Op == Swap {
		w.Bytes(r.Old)
	}
	return w
}

func (a *Attributes) append(w *pack.Writer) {
	w.Uint(uint64(a.Flags), a.Size, uint64(a.Retention), a.MaxSections, a.MaxSectionSize, a.MaxSectionID)
}

func parseAttributes(in *pack.Reader) Attributes {
	return Attributes{
		Flags: Flags(in.Uint()), Size: in.Uint(), Retention: int64(in.Uint()),
		MaxSections: in.Uint(), MaxSectionSize: in.Uint(), MaxSectionID: in.Uint(),
	}
}

// ParseRequest decodes a request. The result refers to b.
func ParseRequest(b []byte) (r Request, err error) {
	in := pack.Read(b)
	r = Request{Op: Op(in.Uint()), ID: uint32(in.Uint()), Now: int64(in.Uint()), Time: int64(in.Uint()), Offset: in.Uint()}
	r.Name, r.Section, r.Data = in.Bytes(), in.Bytes(), in.Bytes()
	if in.Bool() {
		a := parseAttributes(in)
		r.Attributes = &a
	}
	if r.Op == Swap {
		r.Old = in.Bytes()
	}
	return r, in.Err()
}

// Answer is what a request has led to.
type Answer struct {
	Error   cserr.Error
	ID      uint32
	Section []byte
}

func (a Answer) append() []byte {
	var w pack.Writer
	w.Uint(uint64(a.Error), uint64(a.ID))
	w.Bytes(a.Section)
	return w
}

// ParseAnswer decodes an answer.
func ParseAnswer(b []byte) (a Answer, err error) {
	in := pack.Read(b)
	a = Answer{cserr.Error(in.Uint()), uint32(in.Uint()), in.Bytes()}
	return a, in.Err()
}
