package register

import (
	"fmt"
	"time"
)

// Kind is the type of a request.
type Kind string

// The kinds of requests. Status is not part of a history: it returns the status of the service.
const (
	Read   Kind = "read"
	Write  Kind = "write"
	Swap   Kind = "swap"
	Status Kind = "status"
)

// Outcome is what a client knows about a request.
type Outcome string

// The outcomes of a request.
const (
	OK       Outcome = "ok"
	Mismatch Outcome = "mismatch" // a Swap found another value
	Refused  Outcome = "refused"  // it had no effect
	Unknown  Outcome = "unknown"
)

// Request is a call for an agent. Each Client has its own connection to the service, and one request at a time.
type Request struct {
	Service  string
	Client   int
	Kind     Kind
	Key      int
	Old, New string
	Timeout  time.Duration
}

// Response is the result of the client's latest request. A missing section has the empty Value.
type Response struct {
	Client  int
	Outcome Outcome
	Value   string
	Error   string
}

// Operation is an entry of a history. Its times count from the start of the workload.
type Operation struct {
	Node         int
	Request      Request
	Response     Response
	Call, Return time.Duration
}

func (o Operation) String() string {
	return fmt.Sprintf("%.6f..%.6f node %d client %d: %s %q %q: %s %q %s", o.Call.Seconds(), o.Return.Seconds(), o.Node,
		o.Request.Client, o.Request.Kind, o.Request.Old, o.Request.New, o.Response.Outcome, o.Response.Value, o.Response.Error)
}

func (o Operation) indeterminate() bool {
	return o.Request.Kind != Read && o.Response.Outcome == Unknown
}
