package amf

import (
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Op says what a request asks for.
type Op uint64

// What can be asked. The first four come from the agent of a node, which starts and ends the programs there.
const (
	Join    Op = 1 + iota // Text: the configuration; Names: what the machine is called
	Begin                 // the time for starting is over
	Cleaned               // Name of a component, Number
	Failed                // the same, Recovery

	Register   // Name
	Unregister // Name
	Report     // Name of a component with an error, Recovery
	Clear      // Name of a component of a unit that is to be tried again
	Respond    // Number of a call, Error
)

// Request is a change of the state.
type Request struct {
	Op       Op
	Text     string
	Names    []string
	Name     string
	Number   uint64
	Recovery Recovery
	Error    cserr.Error
	Now      int64 // ns, of the node that asks
}

// Append encodes the request.
func (r Request) Append() []byte {
	var w pack.Writer
	w.Uint(uint64(r.Op), r.Number, uint64(r.Recovery), uint64(r.Error), uint64(r.Now))
	w.Bytes([]byte(r.Name))
	w.Bytes([]byte(r.Text))
	w.Uint(uint64(len(r.Names)))
	for _, n := range r.Names {
		w.Bytes([]byte(n))
	}
	return w
}

// ParseRequest decodes a request.
func ParseRequest(b []byte) (r Request, err error) {
	in := pack.Read(b)
	r.Op, r.Number, r.Recovery, r.Error, r.Now = Op(in.Uint()), in.Uint(), Recovery(in.Uint()), cserr.Error(in.Uint()), int64(in.Uint())
	r.Name, r.Text = string(in.Bytes()), string(in.Bytes())
	for range in.Count() {
		r.Names = append(r.Names, string(in.Bytes()))
	}
	return r, in.Err()
}

func answer(result cserr.Error) []byte {
	var w pack.Writer
	w.Uint(uint64(result))
	return w
}

// ParseAnswer decodes an answer.
func ParseAnswer(b []byte) cserr.Error {
	in := pack.Read(b)
	if result := cserr.Error(in.Uint()); in.Err() == nil {
		return result
	}
	return cserr.Library
}

// Role is what a component does for a part of the work. The numbers are those of SaAmfHAStateT.
type Role uint64

// The roles.
const (
	None    Role = 0
	Active  Role = 1
	Standby Role = 2
)

// Event gives a component a role, or takes it away.
type Event struct {
	Call      uint64 // to be answered with Respond
	Component string
	Part      string
	Role      Role // None: it has no role any more
	First     bool // it had none before
	// Other is the component that is active, or was before this one.
	Other string
}

func (e Event) append() []byte {
	var w pack.Writer
	w.Uint(e.Call, uint64(e.Role))
	w.Bool(e.First)
	for _, s := range []string{e.Component, e.Part, e.Other} {
		w.Bytes([]byte(s))
	}
	return w
}

// ParseEvent decodes an event.
func ParseEvent(b []byte) (e Event, err error) {
	in := pack.Read(b)
	e.Call, e.Role, e.First = in.Uint(), Role(in.Uint()), in.Bool()
	e.Component, e.Part, e.Other = string(in.Bytes()), string(in.Bytes()), string(in.Bytes())
	return e, in.Err()
}
