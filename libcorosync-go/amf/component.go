package amf

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/lease"
)

// ErrNotRunning says that no daemon serves this node, or that the service has ended.
var ErrNotRunning = conn.ErrNotRunning

// ErrLost says that the node's lease has expired, or that the connection to the service has ended. Other components are about to
// take over.
var ErrLost = errors.New("the assignments are lost")

// lostError also matches ErrNotRunning, which Run has always returned when the service exits.
type lostError struct{}

func (lostError) Error() string   { return "the lease expired or the service exited" }
func (lostError) Unwrap() []error { return []error{ErrLost, ErrNotRunning, cserr.Library} }

// NameEnv is the environment variable with the name of a component that the service has started.
const NameEnv = "SA_AMF_COMPONENT_NAME"

// Numbers of the requests and events.
const (
	reqRegister   = 0
	reqCheckStart = 4
	reqRespond    = 13
	reqLease      = 32
	reqToken      = 33

	eventAssign    = 14
	eventCheck     = 15
	eventWithdraw  = 16
	eventTerminate = 17
)

const (
	attributesAt = 856
	// registerPause is the time until the program asks again whether the service is ready for it.
	registerPause = 20 * time.Millisecond
)

var reasons = ais.Reasons(call.Reasons{
	cserr.InvalidParam: "amf.conf has no such component on this node",
	cserr.Exist:        "another process is registered as this component",
	cserr.NotExist:     "amf.conf has no such health check",
})

// Role is what a component does for a piece of work.
type Role uint32

const (
	// Active does it.
	Active Role = 1
	// Standby is ready to do it at once.
	Standby Role = 2
)

// Work is a piece of it (safCsi in amf.conf).
type Work struct {
	Name string
	Role Role
	// Other is the component that is active, or that was before this one. It may be "".
	Other string
	// Attributes are those in amf.conf.
	Attributes map[string][]string
	// Token is the fencing token of an active assignment. It is greater than that of every earlier one for this work. It is 0 for
	// a standby, and while the service on any node is of a release without leases.
	Token uint64

	lease *lease.Watcher
}

// Lost is closed when the component loses all its assignments, or Run returns. Unlike Withdraw, it does not wait for a callback
// that is still running.
func (w Work) Lost() <-chan struct{} {
	if w.lease == nil {
		return nil
	}
	return w.lease.Ended()
}

// Remaining returns how much longer the component's lease lasts unless it is renewed, or 0 if it has ended. It does not wait
// for the service. Without leases the result is the largest Duration.
func (w Work) Remaining() time.Duration {
	if w.lease == nil {
		return 0
	}
	return w.lease.Remaining()
}

// Component is what a program does. All functions are called one after the other. None is necessary.
type Component struct {
	// Name is that of amf.conf: safComp=A,safSu=B,safSg=C,safApp=D. A program that the service has started need not know it.
	Name string
	// Assign gives the component a role for a piece of work. An error, or no return in time, has the component started again.
	Assign func(w Work) error
	// Withdraw says that it has no role for that work any more.
	Withdraw func(work string) error
	// Checks are health checks by their keys in amf.conf. Others take over from a component that is not healthy.
	Checks map[string]func() error
}

// Run is the component until ctx ends, whose error it then returns, or until the service wants the program to end, when it returns
// nil. Before, it waits until the service is ready for the component. [cserr.InvalidParam]: amf.conf has none of that name on this
// node; [cserr.NotSupported]: the service does not run.
//
// If the lease expires or the service exits, Run calls Withdraw for every assignment and returns [ErrLost]. The error also
// matches [ErrNotRunning].
func (p Component) Run(ctx context.Context) error {
	if p.Name = cmp.Or(p.Name, os.Getenv(NameEnv)); p.Name == "" {
		return errors.New("amf: missing component name; the service passes it in " + NameEnv + " to the processes it starts")
	}
	c, err := ais.Dial(ctx, ais.Service{Name: "amf", Number: 17})
	if err != nil {
		return err
	}
	defer c.Close()
	s := session{Component: p, c: c, assigned: make(map[string]bool)}
	if err := s.register(ctx); err != nil {
		return call.Failed(err, reasons, "amf: register %q", p.Name)
	}
	for key := range p.Checks {
		const byService, failover = 1, 3
		r := ais.New(reqCheckStart, 336).Name(16, p.Name).Name(280, key[:min(len(key), 32)]).Uint32(320, byService).Uint32(328, failover)
		if _, err := c.Do(ctx, r); err != nil {
			return call.Failed(err, reasons, "amf: start health check %q", key)
		}
	}
	s.lease = lease.Watch(c, ais.New(reqLease, 16))
	defer s.lease.Stop()
	life, end := context.WithCancel(ctx)
	defer end()
	go func() {
		<-s.lease.Ended()
		end()
	}()
	err = c.Run(life, func(e ais.Answer) error {
		err := s.event(life, e)
		if s.over {
			end()
		}
		return err
	})
	switch {
	case s.over:
		return nil
	case ctx.Err() != nil:
		return err
	}
	lost := life.Err() != nil || errors.Is(err, lease.ErrEnded) || !c.Connected()
	s.lease.Stop()
	s.withdrawAll()
	if lost {
		return fmt.Errorf("amf: run %q: %w", p.Name, lostError{})
	}
	return err
}

// withdrawAll ends the assignments when the service cannot do so.
func (s *session) withdrawAll() {
	if s.Withdraw == nil {
		return
	}
	for _, work := range slices.Sorted(maps.Keys(s.assigned)) {
		_ = s.Withdraw(work) // there is no service to report an error to
	}
}

// session is a component at work.
type session struct {
	Component
	c        *ais.Client
	lease    *lease.Watcher
	assigned map[string]bool // by work; each counts as an owner of the lease
	over     bool            // the service wants the program to end
}

func (s *session) register(ctx context.Context) error {
	for {
		_, err := s.c.Do(ctx, ais.New(reqRegister, 544).Name(16, s.Name))
		if !errors.Is(err, cserr.TryAgain) {
			return err
		}
		if err := call.Pause(ctx, registerPause); err != nil {
			return err
		}
	}
}

func (s *session) event(ctx context.Context, e ais.Answer) error {
	var err error
	switch e.ID() {
	case eventAssign:
		w := work(e)
		if err := s.accept(ctx, &w); err != nil {
			return call.Failed(err, reasons, "amf: accept %q", w.Name)
		}
		if s.Assign != nil {
			err = s.Assign(w)
		}
	case eventWithdraw:
		if s.Withdraw != nil {
			err = s.Withdraw(e.Name(296))
		}
		if s.assigned[e.Name(296)] {
			delete(s.assigned, e.Name(296))
			s.lease.Release()
		}
	case eventCheck:
		if check := s.Checks[e.Name(296)]; check != nil {
			err = check()
		}
	case eventTerminate:
		s.over = true
	default:
		return nil
	}
	result := cserr.OK
	if err != nil {
		result = cserr.FailedOperation
	}
	_, refused := s.c.Do(ctx, ais.New(reqRespond, 32).Uint64(16, e.Uint64(24)).Uint32(24, uint32(result)))
	if errors.Is(refused, cserr.InvalidParam) {
		return nil // it was too late, and the program is about to be killed
	}
	return call.Failed(refused, reasons, "amf: send response")
}

// accept fetches the token of an assignment, and makes sure that there is a lease.
func (s *session) accept(ctx context.Context, w *Work) error {
	if w.Role == Active {
		a, err := s.c.Do(ctx, ais.New(reqToken, 544).Name(16, s.Name).Name(280, w.Name))
		if len(a) == 0 { // a service without tokens responds with an error
			return err
		}
		w.Token = a.Uint64(24)
	}
	if err := s.lease.Acquire(ctx); err != nil {
		return err
	}
	if s.assigned[w.Name] {
		s.lease.Release()
	}
	s.assigned[w.Name], w.lease = true, s.lease
	return nil
}

func work(e ais.Answer) Work {
	w := Work{Name: e.Name(312), Role: Role(e.Uint32(296)), Other: e.Name(584), Attributes: make(map[string][]string)}
	texts := bytes.Split(e.Part(attributesAt, uint64(len(e))), []byte{0})
	for i := 0; i+1 < len(texts) && i/2 < int(e.Uint32(848)); i += 2 {
		name := string(texts[i])
		w.Attributes[name] = append(w.Attributes[name], string(texts[i+1]))
	}
	return w
}
