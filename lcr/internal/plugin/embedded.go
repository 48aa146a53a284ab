package plugin

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/openais"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

// Embedded is an SA Forum service in the process of its daemon.
type Embedded struct {
	number    int
	clients   clients
	admitting sync.WaitGroup

	mu    sync.Mutex // guards ready
	ready bool
}

// Embed returns a service that has not been started.
func Embed(name string) (*Embedded, error) {
	number, ok := openais.Number(name)
	if !ok {
		return nil, fmt.Errorf("unknown service %q", name)
	}
	if name == "openais_amf" {
		return nil, fmt.Errorf("%s needs its own process, because it kills those of its clients", name)
	}
	e := &Embedded{number: number, clients: clients{l: coroipc.Inherit(-1), all: make(map[uint64]*client)}}
	e.clients.native = openais.New(name, &e.clients)
	return e, nil
}

// Run serves until ctx or the daemon ends, and then disconnects the clients.
func (e *Embedded) Run(ctx context.Context) error {
	err := e.clients.native.Run(ctx, func() { e.setReady(true) })
	e.setReady(false)
	e.admitting.Wait()
	e.clients.mu.Lock()
	defer e.clients.mu.Unlock()
	for _, c := range e.clients.all {
		e.clients.end(c)
	}
	return err
}

func (e *Embedded) setReady(ready bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ready = ready
}

// Ready reports whether the service admits clients.
func (e *Embedded) Ready() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.ready
}

// Pass offers a client of the daemon, and reports whether the service has taken it. It does not block or close fd.
func (e *Embedded) Pass(service int, hello []byte, fd int) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.ready || service != e.number {
		return false
	}
	own, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	if err == nil {
		e.admitting.Go(func() { e.clients.admit(hello, own) })
	}
	return err == nil
}
