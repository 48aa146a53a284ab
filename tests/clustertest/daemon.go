package clustertest

import (
	"math/rand"
	"slices"
	"sync/atomic"

	"github.com/corosync-go/corosync/daemon/engine/mon"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/node"
)

// daemon is one run of a node's daemon. Its methods belong to the world's goroutine.
type daemon struct {
	owner    *Node
	services []*service
	turns    *simloop.Node
	network  *simnet.Process
	node     *node.Node
	down     atomic.Bool
}

// boot starts a daemon, but not yet its services.
func (n *Node) boot() error {
	services, err := n.cluster.newServices()
	if err != nil {
		return err
	}
	n.daemon = &daemon{owner: n, services: services}
	n.cluster.world.do(func() { err = n.daemon.start() })
	return err
}

func (d *daemon) start() error {
	n, w := d.owner, d.owner.cluster.world
	cfg, db, err := n.configure(d.services)
	if err != nil {
		return err
	}
	d.turns = w.sim.NewNode()
	d.network = n.host.Process(d.turns)
	d.node, err = node.New(cfg, db, node.Env{
		Turns: d.turns, Loop: w.loop, Net: d.network, SocketPrefix: n.socketPrefix, Pass: d.pass,
		Files: machine{n}, Platform: machine{n}, Sampler: mon.Proc{}, Store: &n.ringID, Barrier: new(barrierStore),
		Logs:    logsys.ToFunc(logsys.Notice, nil, d.log),
		Rand:    rand.New(rand.NewSource(rand.Int63())),
		Offload: func(work, then func()) { work(); d.turns.Next(then) },
		Exit:    func(int) { d.exit() },
	})
	if err != nil {
		return err
	}
	w.loop.Early(nil) // the loop is not this daemon's alone
	w.daemons[n.id] = d
	return d.node.Start()
}

func (d *daemon) log(r logsys.Record) { d.owner.log(r.Subsys, r.Text) }

func (d *daemon) pass(number int, hello []byte, fd int) bool {
	return slices.ContainsFunc(d.services, func(s *service) bool { return s.saf != nil && s.saf.Pass(number, hello, fd) })
}

// ending reports whether the daemon has ended, or a client has told it to. It is for other goroutines than the world's.
func (d *daemon) ending() bool {
	ending := d.down.Load()
	if !ending {
		d.owner.cluster.world.do(func() { ending = d.down.Load() || d.node.Stopping() })
	}
	return ending
}

func (d *daemon) kill() {
	if !d.down.Load() {
		d.exit()
		d.node.Close()
	}
}

func (d *daemon) exit() {
	d.owner.log("MAIN", "The node is down")
	d.down.Store(true)
	d.turns.Kill()
	d.network.Close()
	delete(d.owner.cluster.world.daemons, d.owner.id)
}
