package onenode

import (
	"flag"
	"fmt"
	"math/rand"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/mon"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net/machine"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// conf is the configuration of the node, without the name of the cluster.
const conf = `totem {
	version: 2
	cluster_name: %s
	transport: udpu
}
nodelist {
	node {
		ring0_addr: 127.0.0.1
		nodeid: 1
		name: n1
	}
}
quorum {
	provider: corosync_votequorum
	expected_votes: 1
}
`

// Main runs the tests and examples of a package with the daemon beside them, and exits the process. Where the machine allows
// no namespaces it leaves out the examples and says why. Fuzzing needs no daemon, and its workers hold descriptors that a new
// process would lose.
//
// services are those of corosync-plugin that the daemon is to run.
func Main(run func() int, services ...string) {
	if os.Args[0] == component.Launcher { // the daemon starts a service
		os.Exit(component.Launch(os.Args))
	}
	flag.Parse()
	for _, name := range []string{"test.fuzz", "test.fuzzworker"} {
		if f := flag.Lookup(name); f != nil && f.Value.String() != f.DefValue {
			os.Exit(run())
		}
	}
	os.Exit(netns.Stage(func() int {
		state, err := os.MkdirTemp("", "onenode-") // for the files of services
		if err == nil {
			err = os.Setenv("STATE_DIRECTORY", state)
		}
		if err != nil {
			fmt.Println("no state directory:", err)
			return 1
		}
		defer os.RemoveAll(state)
		if ok, why := netns.Supported(); !ok {
			fmt.Println("skip: no examples:", why)
			if err := flag.Set("test.skip", "^Example"); err != nil {
				panic(err)
			}
		} else if err := Start("one"); err != nil {
			fmt.Println("the daemon for the examples does not start:", err)
			return 1
		} else if err := Load(services); err != nil {
			fmt.Println("the services for the examples do not start:", err)
			return 1
		}
		offloaded.Load()
		return run()
	}))
}

// offloaded orders the daemon's finished background work before the tests: starting a service reads os.Stderr, which package
// testing then replaces. The daemon's responses arrive through shared memory, which the Go memory model does not cover.
var offloaded atomic.Uint64

// memory is what the node would have on a disk.
type memory struct{ ring uint64 }

func (m *memory) Load() (uint64, error)  { return m.ring, nil }
func (m *memory) Store(seq uint64) error { m.ring = seq; return nil }

// barrier is votequorum's.
type barrier struct{ votes uint32 }

func (b *barrier) Load() (uint32, error) { return b.votes, nil }
func (b *barrier) Save(votes uint32)     { b.votes = votes }

// Start starts the node of a cluster with that name, and returns when it serves clients. The node lives until the process ends.
func Start(cluster string) error {
	db := icmap.New()
	db.ProtectDaemonKeys()
	origin, err := config.Parse("corosync.conf", fmt.Appendf(nil, conf, cluster), config.OS{}, db)
	if err != nil {
		return err
	}
	cfg, err := config.Read(db, config.OS{}, origin)
	if err != nil {
		return err
	}
	cfg.Path = "/nonexistent/corosync.conf"
	if err := cfg.Validate(db); err != nil {
		return err
	}
	started, ready := make(chan error, 1), make(chan struct{})
	go func() { // ends with the process
		runtime.LockOSThread()
		lp, err := loop.New()
		if err != nil {
			started <- err
			return
		}
		logs := logsys.ToFunc(logsys.Error, nil, func(logsys.Record) {})
		offload := func(work, then func()) {
			go func() {
				work()
				offloaded.Add(1)
				for lp.Post(then) == loop.ErrBusy {
					time.Sleep(time.Millisecond)
				}
			}()
		}
		var services *component.Supervisor
		n, err := node.New(cfg, db, node.Env{
			Turns: lp, Loop: lp, Net: machine.New(lp), Logs: logs, Files: config.OS{},
			Rand: rand.New(rand.NewSource(1)), Store: &memory{}, Barrier: &barrier{}, Sampler: mon.Proc{}, Platform: wd.Linux{},
			Offload: offload,
			OnReady: func() { close(ready) },
			Exit:    func(int) {},
			Pass: func(service int, hello []byte, fd int) bool {
				// A test or an example now uses the service host, which was built before the go command began to track files.
				return harness.DependOnSources() == nil && services.Pass(service, hello, fd)
			},
		})
		if err == nil {
			services, err = component.New(component.Config{
				Loop: lp, DB: db, Log: logs.Logger("SERV"), Offload: offload, StateDir: os.Getenv("STATE_DIRECTORY"),
			})
		}
		if err == nil {
			err = n.Start()
		}
		started <- err
		if err == nil {
			_ = lp.Run()
		}
	}()
	if err := <-started; err != nil {
		return err
	}
	<-ready
	return nil
}
