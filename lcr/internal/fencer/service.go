package fencer

import (
	"context"
	"errors"
	"sync"

	"github.com/corosync-go/corosync/lcr/fencecore"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// service is the process of one node.
type service struct {
	server component.Server
	daemon fencing.Daemon
	log    hostio.Log
	wake   chan struct{}

	// The server's mutex guards these.
	state   fencecore.State
	client  component.Local      // submits the claims and results
	results []ipcmsg.FenceResult // not yet in the incident history
}

// Run serves until ctx ends, or the daemon does. It returns when its agents have been killed.
func Run(ctx context.Context) error {
	daemon, err := fencing.DialDaemon(ctx)
	if err != nil {
		hostio.ReportError(err)
		return err
	}
	s := &service{daemon: daemon, log: hostio.NewLog(ipcmsg.FenceService), wake: make(chan struct{}, 1)}
	defer s.log.Close()
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	s.state.Changed = s.wakeUp
	s.state.Concluded = func(r ipcmsg.FenceResult) { s.results = append(s.results, r) }
	s.client = component.Local{Answer: func(uint64, []byte) {}, Lost: s.wakeUp}
	s.server = component.Server{
		Name: ipcmsg.FenceService, Version: "1", Service: &s.state, Ephemeral: true, RootOnly: true, Changed: s.wakeUp,
		Ready: func() {
			s.server.Enter(&s.client)
			background.Go(func() { newDriver(s).run(ctx) })
		},
	}
	err = s.server.Run(ctx)
	cancel()
	background.Wait()
	return errors.Join(err, daemon.Close())
}

func (s *service) wakeUp() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// submit sends a change, which waits for quorum if need be.
func (s *service) submit(c fencing.Change) {
	s.server.Do(func() { s.client.Send(fencing.Encode(c)) })
}
