package component

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
)

// Keys of the map. Only root may write them.
const (
	// KeyCommand takes "load NAME [FILE]", "unload NAME" or "replace NAME [FILE]", and goes back to "no".
	KeyCommand = "runtime.components.command"
	// KeyResult tells what has become of it: "done: ..." or "failed: ...".
	KeyResult = "runtime.components.result"
	prefix    = "runtime.components."
)

// Directory is where programs are looked for by name.
const Directory = servicefile.Directory

// Times of a process.
const (
	// firstPause is the time until a program that has crashed is started again. It doubles up to
	// lastPause, and begins anew after steadyTime without a crash.
	firstPause = 100 * time.Millisecond
	lastPause  = 10 * time.Second
	steadyTime = time.Minute
	// readyPatience is how long the next version may take to get the state, or to report progress with it.
	readyPatience = time.Minute
	// endPatience is how long a program may take to end before it is killed.
	endPatience = 15 * time.Second
)

// maxComponents bounds the programs.
const maxComponents = 64

// Config has the neighbours of a Supervisor.
type Config struct {
	Loop *loop.Loop
	DB   *icmap.Map
	Log  logsys.Logger
	// Offload runs work off the loop and then, on it, then.
	Offload func(work, then func())
	// Provider is the service that decides about the quorum; "" if that is none of them. Heard gets what it says, and nil when
	// it has ended. See quorum.go.
	Provider string
	Heard    func(said []byte)
	// Disconnect, optional, closes the IPC connections of a process.
	Disconnect func(pid int)
	// StateDir is the state directory of the daemon. Services get it as STATE_DIRECTORY.
	StateDir string
	// Directory takes the place of the constant. For tests.
	Directory string
}

// Supervisor keeps programs running.
type Supervisor struct {
	cfg  Config
	list []*component // by name
	busy int          // programs that are being started
	over bool

	draining   bool   // Drain has been called
	drained    func() // its callback, while it waits
	drainTimer runTimer

	question []byte // the last one to the quorum provider

	unstarted map[string]string // why configured services could not be loaded
}

// component is a service with a name.
type component struct {
	Name     string `handover:"Name"`
	Program  string `handover:"Program"`
	Restarts uint32 `handover:"Restarts"`
	door     int    `handover:"door"` // listening socket, the same for all processes

	current *process      `handover:"-"`
	next    *process      `handover:"-"` // which is to take its place
	pause   time.Duration `handover:"pause"`
	leaving bool          `handover:"leaving"`

	replacing *replacement `handover:"-"`

	crashes    crashes     `handover:"-"`
	restart    clock.Timer `handover:"-"` // ends the pause after a crash
	superseded bool        `handover:"-"` // Program has been replaced since the last start
	awaited    bool        `handover:"-"` // a command waits for the outcome of the start
}

// New returns a supervisor that runs nothing yet, and takes commands.
func New(cfg Config) (*Supervisor, error) {
	if cfg.Directory == "" {
		cfg.Directory = Directory
	}
	if cfg.Disconnect == nil {
		cfg.Disconnect = func(int) {}
	}
	s := &Supervisor{cfg: cfg}
	_, err := cfg.DB.Track(KeyCommand, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) { s.command() })
	return s, errors.Join(err, s.followReloads(), cfg.DB.SetString(KeyCommand, "no"))
}

// Start runs what the configuration names.
func (s *Supervisor) Start() {
	for _, section := range servicefile.Configured(s.cfg.DB) {
		if name := section.Name; name != s.cfg.Provider {
			s.startConfigured(name, section.Program, func(err error) { s.cfg.Log.Warningf("service %s: cannot start: %v", name, err) })
		}
	}
	if name := s.cfg.Provider; name != "" && s.find(name) == nil {
		program, _ := s.cfg.DB.GetString(programKey(name))
		s.startConfigured(name, program, func(err error) {
			s.cfg.Log.Errorf("cannot start quorum provider %s, so this node is not quorate: %v", name, err)
		})
	}
}

// startConfigured loads a service, and reports the first failure. It retries while the service's socket is in use,
// because a process of the previous daemon may not have exited yet.
func (s *Supervisor) startConfigured(name, program string, failed func(error)) {
	s.locate(name, program, s.load, func(err error) {
		if errors.Is(err, unix.EADDRINUSE) {
			err = fmt.Errorf("%w; waiting for the process that has it to exit", err)
			s.cfg.Loop.After(time.Second, func() { s.startConfigured(name, program, func(error) {}) })
		}
		s.noteUnstarted(name, err)
		failed(err)
	})
}

// locate looks for the executable of a service off the loop, and passes it to use. failed gets the error of either.
func (s *Supervisor) locate(name, program string, use func(name, program string) error, failed func(error)) {
	if err := servicefile.CheckName(name); err != nil {
		failed(err)
		return
	}
	var err error
	s.busy++
	s.cfg.Offload(func() { program, err = servicefile.Own().Find(s.cfg.Directory, name, program) }, func() {
		if s.busy--; err == nil {
			err = use(name, program)
		}
		if err != nil {
			failed(err)
		}
	})
}

// command carries out what a client has written.
func (s *Supervisor) command() {
	text, err := s.cfg.DB.GetString(KeyCommand)
	if err != nil || text == "no" {
		return
	}
	_ = s.cfg.DB.SetString(KeyCommand, "no")
	words := strings.SplitN(text, " ", 3)
	if len(words) < 3 {
		words = append(words, "", "")
	}
	name, program := words[1], s.configuredProgram(words[1], words[2])
	_ = s.cfg.DB.SetString(KeyResult, text) // so that the same result twice is a change
	if s.draining {
		s.result(name, errShuttingDown)
		return
	}
	failed := func(err error) { s.result(name, err) }
	switch verb, loaded := words[0], s.find(name) != nil; {
	case verb == "load" && loaded && !s.followsReloads(name):
		err = fmt.Errorf("%s is already loaded", name)
	case verb == "load", verb == "replace" && s.unstarted[name] != "":
		s.locate(name, program, s.loadOnCommand, failed)
	case verb == "unload" && s.unstarted[name] != "":
		delete(s.unstarted, name)
		s.result(name, nil)
	case verb == "unload":
		err = s.unload(name)
	case verb == "replace" && !loaded:
		err = fmt.Errorf("%s is not loaded", name)
	case verb == "replace":
		s.locate(name, program, s.replace, func(err error) { failed(fmt.Errorf("%s: %w", name, err)) })
	default:
		err = fmt.Errorf("unknown command %q: must be load, unload or replace", words[0])
	}
	if err != nil {
		s.result(name, err)
	}
}

// result tells whoever waits for the end of a command.
func (s *Supervisor) result(name string, err error) {
	text := "done: " + name
	if err != nil {
		text = "failed: " + err.Error()
	}
	_ = s.cfg.DB.SetString(KeyResult, text)
}

func (s *Supervisor) find(name string) *component {
	i := slices.IndexFunc(s.list, func(c *component) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	return s.list[i]
}

// load starts a program under a name.
func (s *Supervisor) load(name, program string) error {
	switch {
	case s.draining:
		return errShuttingDown
	case s.find(name) != nil:
		return fmt.Errorf("%s is already loaded", name)
	case len(s.list) >= maxComponents:
		return fmt.Errorf("the limit of %d loaded services is reached", maxComponents)
	}
	if err := servicefile.CheckPidfd(); err != nil {
		return err
	}
	door, err := listen(name)
	if err != nil {
		return err
	}
	c := &component{Name: name, Program: program, door: door, pause: firstPause, awaited: true}
	s.list = append(s.list, c)
	delete(s.unstarted, name)
	s.cfg.Log.Noticef("service %s: starting %s", name, program)
	s.run(c)
	return nil
}

// run starts the current process of a component.
func (s *Supervisor) run(c *component) {
	c.restart, c.superseded = nil, false
	s.publish(c, "starting")
	s.start(c, c.Program, func(p *process, err error) {
		if err != nil {
			s.cfg.Log.Errorf("service %s: %v", c.Name, err)
			c.crashes.add(err.Error(), false)
			s.reportStart(c, fmt.Errorf("%s: %w", c.Name, err))
			s.again(c)
			return
		}
		if c.current = p; c.leaving || c.superseded {
			s.stop(c, p)
		}
		s.publish(c, "starting")
	})
}

// again starts the program after a pause.
func (s *Supervisor) again(c *component) {
	if !s.mayRestart(c) {
		s.forget(c)
		return
	}
	c.Restarts++
	s.publish(c, "crashed")
	c.restart = s.cfg.Loop.After(c.pause, func() {
		if s.find(c.Name) == c && c.current == nil && s.mayRestart(c) {
			s.run(c)
		}
	})
	c.pause = min(2*c.pause, lastPause)
}

// unload ends a program for good.
func (s *Supervisor) unload(name string) error {
	c := s.find(name)
	if c == nil {
		return fmt.Errorf("%s is not loaded", name)
	}
	s.cfg.Log.Noticef("service %s: unloading", name)
	_ = s.cfg.DB.SetString(prefix+name+".unloading", "yes") // without it, the node stays a voter
	s.remove(c)
	return nil
}

// remove stops the processes of a component, and forgets it when they have exited.
func (s *Supervisor) remove(c *component) {
	c.leaving = true
	if c.next != nil {
		s.stop(c, c.next)
	}
	if c.current != nil {
		s.stop(c, c.current)
		s.publish(c, "ending")
		s.reportStuckUnload(c)
	} else if c.restart != nil { // otherwise a process is being started, and run stops it
		s.forget(c)
	}
}

// forget removes a component without processes.
func (s *Supervisor) forget(c *component) {
	s.list = slices.DeleteFunc(s.list, func(o *component) bool { return o == c })
	unix.Close(c.door)
	for _, k := range keys {
		_ = s.cfg.DB.Delete(prefix + c.Name + "." + k)
	}
	s.result(c.Name, nil)
}

// ready is called when a process has its state.
func (s *Supervisor) ready(c *component, p *process) {
	if p == c.next {
		s.nextReady(c, p)
		return
	}
	s.cfg.Log.Noticef("service %s: version %s is running as process %d", c.Name, p.Version, p.PID)
	s.publish(c, "running")
	s.reportStart(c, nil)
}

// ended is called when a process has ended.
func (s *Supervisor) ended(c *component, p *process, how string) {
	if p.failure != "" {
		how += ": " + p.failure
	}
	if c.replacing != nil {
		s.endedInReplacement(c, p, how)
	}
	if p == c.current {
		c.current = nil
		s.speak(c)
		if s.mayRestart(c) && !c.superseded {
			s.cfg.Log.Errorf("service %s: process %d exited (%s); restarting it", c.Name, p.PID, how)
			s.reportStart(c, fmt.Errorf("%s exited (%s); restarting it", c.Name, how))
		}
		if s.cfg.Loop.Now().Sub(p.since) > steadyTime {
			c.pause = firstPause
			if p.Ready {
				c.crashes = crashes{}
			}
		}
		c.crashes.add(how, p.Ready)
		s.again(c)
	}
}

// keys are those of a component.
var keys = []string{"state", "program", "version", "pid", "restarts", "problem", "unloading"}

func (s *Supervisor) publish(c *component, state string) {
	pid, version := uint32(0), ""
	if c.current != nil {
		pid, version = uint32(c.current.PID), c.current.Version
	}
	p := prefix + c.Name + "."
	err := errors.Join(s.cfg.DB.SetString(p+"state", state), s.cfg.DB.SetString(p+"program", c.Program),
		s.cfg.DB.SetString(p+"version", version), s.cfg.DB.SetUint32(p+"pid", pid), s.cfg.DB.SetUint32(p+"restarts", c.Restarts))
	if err != nil {
		s.cfg.Log.Errorf("service %s: %v", c.Name, err)
	}
	s.publishProblem(c)
}

// Stop asks all programs to end. It does not wait: they end with the daemon in any case.
func (s *Supervisor) Stop() {
	s.over = true
	for _, c := range s.list {
		for _, p := range []*process{c.current, c.next} {
			if p != nil {
				s.stop(c, p)
			}
		}
	}
}
