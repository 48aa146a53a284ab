package server

import (
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"math/rand"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	sd "github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/mon"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/guardian"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/health"
	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net/machine"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/daemon/totem/driver"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// server is the running daemon.
type server struct {
	sys  *logsys.System
	log  logsys.Logger // MAIN
	cfg  *config.Config
	db   *icmap.Map
	loop *loop.Loop
	node *node.Node
	// services are programs beside the daemon.
	services *component.Supervisor

	dumps    dumps // on the loop's goroutine
	guardian *guardian.Guardian
	lockFile string
	lock     atomic.Pointer[pidFile] // keeps a second instance out

	gcPercent int // restored after a live upgrade has paused the collector

	replacing     bool       // another program is being started
	next          *successor // which waits for the node
	settling      bool       // this process has taken over, and still waits for the old one or for services
	queued        string     // executable that was requested while settling
	staysAsParent bool       // see upgrade.BecomeParent
	replacedBy    *successor
	damaged       bool // see damageAdvice
	relay         signalRelay

	pendingChecks, pendingPublished uint64 // sequence numbers of updatePending

	status int  // exit code once ended
	ended  bool // Exit was called
}

// serve runs the daemon on this goroutine and returns the exit code. lockFile keeps a
// second instance out. up is told when this one serves. from, optional, is the process that has the node until now.
func serve(sys *logsys.System, db *icmap.Map, cfg *config.Config, lockFile string, up *child, from *predecessor) (code int) {
	s := &server{sys: sys, log: sys.Logger("MAIN"), cfg: cfg, db: db, lockFile: lockFile, dumps: dumps{now: time.Now}}
	s.staysAsParent = from == nil && up == nil && upgrade.NeedsParent()
	defer s.stayAsParent()
	fail := func(code int, err error) int {
		s.log.Errorf("%s", err)
		from.refuse(err)
		return code
	}
	// After a panic the blackbox is written, as the C daemon does in its signal handler.
	defer func() {
		if r := recover(); r != nil {
			if from != nil && !from.done() { // the old daemon still has the node, so no LEAVE must be sent
				code = fail(exitFatal, panicError(s.log, "the new daemon panicked", r))
				return
			}
			s.guardian.Speak()
			s.log.Critf("Corosync crashed: %v", r)
			for line := range strings.Lines(string(debug.Stack())) {
				s.log.Critf("%s", strings.Replace(line, "\t", "    ", 1))
			}
			lastWrite(func() { writeBlackbox(cfg.System.StateDir, sys, time.Now()) })
			sys.Flush(closeWait)
			panic(r)
		}
	}()
	if err := schedule(&cfg.System, s.log); err != nil {
		return fail(exitMainConfig, err)
	}
	lockMemory(s.log)
	s.gcPercent = tuneRuntime()
	if from == nil {
		health.Warn(s.log, cfg, db, sys.Settings())
	} else {
		debug.SetGCPercent(-1) // no collection may delay the takeover; see garbageRest
	}
	lp, err := loop.New()
	if err != nil {
		s.log.Errorf("Can't create the main loop: %s", err)
		from.refuse(err)
		return exitFatal
	}
	s.loop = lp
	defer lp.Close()
	stopSignals := s.signals()
	defer func() {
		if s.replacedBy == nil { // otherwise they are forwarded until the end
			stopSignals()
		}
	}()
	if from == nil {
		lock, code := acquire(lockFile, s.log)
		if lock == nil {
			return code
		}
		s.lock.Store(lock)
	}
	defer func() { s.lock.Load().release() }()
	s.guard(lockFile)
	generator := random() // slow in FIPS mode, so it precedes the pause of a live upgrade
	var state *handover.State
	if from != nil {
		if state, err = s.awaitNode(from); err == nil {
			cfg, db, err = node.Settings(state, config.OS{})
		}
		if err != nil {
			return fail(exitFatal, err)
		}
		s.cfg, s.db = cfg, db
		if s.damaged = cfg.RepairNodelist(db); s.damaged {
			s.log.Warningf("Restored the nodelist, because %s", damageAdvice)
		}
		sys.Quiet(true) // nothing new is being started
	}

	store, release := s.ringStore(from != nil)
	defer lastWrite(release)
	barrier := node.NewBarrierFile(cfg.System.StateDir, sys.Logger("VOTEQ"))
	defer lastWrite(barrier.Wait)
	witness := &witnessKeeper{server: s, config: cfg}
	monitor := &health.Monitor{
		DB: db, Turns: lp, Offload: s.offload, Disks: s.disks(store), Witness: &witness.report,
		PendingDurability: func() (notYet, still []string) { return s.services.PendingDurability() },
	}
	s.node, err = node.New(cfg, db, node.Env{
		Turns: lp, Loop: lp, Net: machine.New(lp), Guardian: s.guardian, Logs: sys, Files: config.OS{}, Rand: generator, Store: store,
		Diagnosis: &node.Diagnosis{
			Marker: runMarker(lockFile), Version: version.String(),
			Inspect: func(c node.Condition) {
				witness.follow(c.Config)
				monitor.Update(c)
			},
		},
		Barrier: barrier, Sampler: mon.Proc{}, Platform: wd.Linux{}, ConfigSync: s.configSync(witness), Nozzle: true,
		Offload: s.offload, ApplyLogging: sys.Apply, ReopenLogs: sys.Reopen,
		DumpBlackbox:    func() { s.dumps.dump(s.cfg.System.StateDir, s.sys) },
		DumpingBlackbox: s.dumps.busy.Load,
		DumpState:       s.dumpState,
		OnReady: func() {
			up.ready()
			s.notify(sd.SdNotifyReady)
			s.services.Start()
		},
		Replace: func(path string) {
			if s.node.Stopping() {
				s.replaced("failed: the daemon is shutting down")
				return
			}
			s.replace(path)
		},
		Pass: func(service int, hello []byte, fd int) bool { return s.services.Pass(service, hello, fd) },
		AuthorizeMember: func(service string, uid, pid int, contested bool) cserr.Error {
			return s.services.AuthorizeMember(service, uid, pid, contested)
		},

		Provider:    func(name string) (string, error) { return component.Provider(db, name) },
		AskProvider: func(question []byte) { s.services.Ask(question) },
		Drain:       func(done func()) { s.services.Drain(done) },
		Exit:        s.exit,
	})
	if err != nil {
		s.log.Errorf("%s", err)
		from.refuse(err)
		if errors.Is(err, driver.ErrStore) {
			return exitStoreRingID
		}
		s.log.Errorf("Can't initialize TOTEM layer")
		return exitFatal
	}
	if s.services, err = component.New(component.Config{
		Loop: lp, DB: db, Log: sys.Logger("SERV"), Offload: s.offload, Disconnect: s.node.Disconnect,
		Provider: cfg.Quorum.Outside(), Heard: s.node.ProviderSaid, StateDir: cfg.System.StateDir,
	}); err != nil {
		return fail(exitFatal, err)
	}
	s.services.RegisterStats(s.node.Stats())
	lp.OnTurnEnd(s.turnEnd)
	if from != nil {
		if err := s.takeOver(from, state); err != nil {
			return fail(exitFatal, s.explain(err))
		}
		_ = store.Store(s.node.Driver().Ring().Seq) // an earlier release has made no reservation
	} else if err := s.node.Start(); err != nil {
		s.node.Close()
		if s.ended {
			return s.status
		}
		return s.failed(err)
	}
	s.offerKeys()
	s.watchExecutables()
	s.serveConfigChecks()
	if !s.node.Listens() {
		up.ready()
	}
	if err := lp.Run(); err != nil {
		s.log.Errorf("Main loop failed: %s", err)
		return exitFatal
	}
	s.node.CloseHistory()
	if s.node.Retired() {
		s.setStateAside()
		witness.leave()
	}
	return s.status
}

// runMarker returns the file by which the next daemon tells a crash from a reboot. Only the default lock file is known to be
// in a directory that a reboot, and nothing else, empties.
func runMarker(lockFile string) string {
	if lockFile != LockPath {
		return ""
	}
	return strings.TrimSuffix(LockPath, ".pid") + ".running"
}

// guard starts the guardian. The daemon works without it too.
func (s *server) guard(lockFile string) {
	var err error
	if s.guardian, err = guardian.Start(lockFile, s.log); err != nil {
		s.log.Warningf("Cannot start the crash notifier; other nodes will detect a crash of this daemon only by timeout: %v", err)
	}
}

// failed logs why the start failed and returns the exit code.
func (s *server) failed(err error) int {
	// service "NAME": reason
	if rest, ok := strings.CutPrefix(err.Error(), `service "`); ok {
		name, _, _ := strings.Cut(rest, `"`)
		cause := err
		for e := err; e != nil; e = errors.Unwrap(e) {
			cause = e
		}
		s.sys.Logger("SERV").Errorf("Service engine 'corosync_%s' failed to load for reason '%s'", name, cause)
		return exitServiceEngine
	}
	s.log.Errorf("%s", err)
	s.log.Errorf("Can't initialize TOTEM layer")
	return exitFatal
}

// exit is Env.Exit: it ends the loop. A node that was killed has status -1,
// which the kernel makes 255.
func (s *server) exit(status int) {
	if s.ended {
		return
	}
	s.ended, s.status = true, status
	if s.services != nil {
		s.services.Stop()
	}
	s.loop.Stop()
}

// offload runs work on a goroutine of its own and then, if the loop still runs,
// then on the loop.
func (s *server) offload(work, then func()) {
	go func() {
		work()
		for s.loop.Post(then) == loop.ErrBusy {
			time.Sleep(time.Millisecond)
		}
	}()
}

// notify tells systemd, without waiting for it on the loop.
func (s *server) notify(state string) {
	s.offload(func() {
		if _, err := sd.SdNotify(false, state); err != nil {
			s.log.Warningf("Can't notify systemd: %s", err)
		}
	}, func() {})
}

// random returns a generator that differs from process to process. In FIPS mode, the first use of crypto/rand
// collects entropy, which can take 16,000 page faults.
func random() *rand.Rand {
	var b [8]byte
	_, _ = crand.Read(b[:]) // never fails
	return rand.New(rand.NewSource(int64(binary.NativeEndian.Uint64(b[:]))))
}

// signals hands signals to the loop until the returned function is called.
func (s *server) signals() (stop func()) {
	signal.Ignore(unix.SIGPIPE)
	c := make(chan os.Signal, 16)
	signal.Notify(c, upgrade.Signals...)
	done := make(chan struct{})
	go func() { // ends when stop closes done
		for {
			select {
			case <-done:
				return
			case sig := <-c:
				s.signal(sig)
			}
		}
	}()
	return func() {
		signal.Stop(c)
		close(done)
	}
}

// signal acts on one signal, on the goroutine of signals.
func (s *server) signal(sig os.Signal) {
	switch sig {
	case unix.SIGTERM, unix.SIGINT, unix.SIGQUIT:
		s.postSignal(unix.SIGTERM, func() {
			s.log.Noticef("Node was shut down by a signal")
			if s.node == nil {
				s.exit(ExitOK)
				return
			}
			s.node.Shutdown("signal")
		})
	case unix.SIGHUP:
		s.postSignal(unix.SIGHUP, func() {
			if s.node != nil {
				s.node.Reload()
			}
		})
	case unix.SIGUSR2:
		s.postSignal(unix.SIGUSR2, s.dumpState)
	case unix.SIGSEGV, unix.SIGABRT:
		// These signals come from outside; our own faults are panics. The blackbox is written, then comes the default of the
		// runtime: a traceback, and exit status 2. The runtime could end with the signal itself. That may take seconds, and
		// other nodes wait.
		lastWrite(func() { writeBlackbox(s.cfg.System.StateDir, s.sys, time.Now()) })
		s.sys.Flush(closeWait)
		signal.Reset(sig)
		_ = unix.Kill(os.Getpid(), sig.(unix.Signal))
	}
}

// dumper is implemented by engines that have a state to log.
type dumper interface{ Dump() }

// dumpState lets the services log their state (exec_dump_fn).
func (s *server) dumpState() {
	if s.node == nil {
		return
	}
	for _, svc := range s.node.Router().Services() {
		if d, ok := svc.Engine.(dumper); ok {
			d.Dump()
		}
	}
}
