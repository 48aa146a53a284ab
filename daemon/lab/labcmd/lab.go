//go:build linux

package labcmd

import (
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	cluster "github.com/corosync-go/corosync/daemon/lab"
)

// lab is the cluster and what the keeper knows of it.
type lab struct {
	place place
	end   func()     // ends the keeper
	turn  sync.Mutex // of the command that changes the cluster

	// Written with turn and mu held.
	*cluster.Cluster
	plan    plan
	bin     string // directory of our daemon and tools; empty: those in PATH
	began   time.Time
	network network
	applied map[int]string // what the filter of a node is
	witness *node          // nil without --witness
	qnetd   []string       // its command, once it has been added

	mu    sync.Mutex
	nodes []*node
	news  chan struct{} // closed at the next report of an observer, and then another one

	leave   sync.Once
	leaving chan struct{} // closed when the lab is to end: commands then stop waiting
}

// node is a node with the state that the keeper has brought it to, and what its observer reports.
type node struct {
	*cluster.Node
	Daemon   cluster.Daemon
	state    state
	cables   []bool // by link: whether it has one now
	observer *observer

	view    *view
	viewed  time.Time
	links   linkDown
	linked  time.Time // when they changed
	checked time.Time // when it last told of them
}

type state string

const (
	running state = "running"
	paused  state = "paused"
	stopped state = "stopped"
	dead    state = "dead" // the daemon, by itself or by hand
	off     state = "off"  // no power
)

// printf tells the user something, one line at a time.
type printf func(format string, args ...any)

// settlePatience is how long a command waits for the cluster. A ring takes token and consensus, which is 1.2 tokens, and twice
// that with bad luck. The daemon adds 650 ms to the token for each node beyond two.
func (l *lab) settlePatience() time.Duration {
	token := time.Duration(l.plan.TokenMS+650*max(0, l.plan.Nodes-2)) * time.Millisecond
	return 10*time.Second + 5*token
}

const (
	minorPatience = time.Second
	lossWatch     = 3 * time.Second  // how long a ring is watched under loss
	startPatience = 70 * time.Second // more than a daemon waits for its network
	stopPatience  = 20 * time.Second
)

var (
	errUp        = errors.New("the cluster is already up")
	errNoWitness = errors.New("the cluster has no witness; create one with `up --witness`")
	errLeaving   = errors.New("the cluster is shutting down")
)

func newLab(p place, end func()) *lab {
	return &lab{place: p, end: end, news: make(chan struct{}), leaving: make(chan struct{}), applied: map[int]string{}}
}

func (l *lab) close() {
	l.leave.Do(func() { close(l.leaving) })
	l.turn.Lock() // never released: this is the end
	if l.Cluster != nil {
		l.Close()
	}
}

// do carries out a request.
func (l *lab) do(r request, say printf) (answer, error) {
	ready := func() bool { l.mu.Lock(); defer l.mu.Unlock(); return l.nodes != nil }()
	if !ready && r.Command != "up" && r.Command != "down" {
		return answer{}, errors.New("the cluster is not up yet")
	}
	for _, id := range slices.Concat(r.Nodes, slices.Concat(r.Parts...)) {
		if id == witnessID {
			if l.witness == nil {
				return answer{}, errNoWitness
			}
		} else if id < 1 || id > len(l.nodes) {
			return answer{}, fmt.Errorf("unknown node %d: valid nodes are 1 to %d", id, len(l.nodes))
		}
	}
	if r.Link >= l.plan.Links && ready {
		return answer{}, fmt.Errorf("unknown link %d: valid links are 0 to %d", r.Link, l.plan.Links-1)
	}
	switch r.Command { // those that change nothing
	case "status":
		return answer{Text: l.status(r.Width)}, nil
	case "logs":
		return l.logs(r), nil
	case "shell", "run":
		return l.enter(r)
	case "down":
		l.leave.Do(func() { close(l.leaving) })
	}
	l.turn.Lock()
	defer l.turn.Unlock()
	change := map[string]func(request, printf) error{
		"up": l.up, "down": l.down, "kill": l.kill, "stop": l.stop, "pause": l.pause, "resume": l.resume, "start": l.start,
		"replace": l.replace, "cut": l.cut, "partition": l.partition, "delay": l.shape, "loss": l.shape, "heal": l.heal,
	}[r.Command]
	if change == nil {
		return answer{}, fmt.Errorf("the running lab supervisor is a different version and does not support %q", r.Command)
	}
	return answer{}, change(r, say)
}

func (l *lab) up(r request, say printf) error {
	if l.nodes != nil {
		return errUp
	}
	if err := r.Up.check(); err != nil {
		return err
	}
	began := time.Now()
	if r.Up.Pacemaker {
		if why := pacemakerLacks(); why != "" {
			return errors.New("--pacemaker: " + why)
		}
	}
	daemons, err := l.find(r.Up)
	if err == nil && r.Up.Witness {
		err = l.findWitnessPackages()
	}
	if err != nil {
		return err
	}
	opt := cluster.Options{Nodes: r.Up.hosts(), Listed: r.Up.Nodes, Links: r.Up.Links, Transport: r.Up.Transport, TokenMS: r.Up.TokenMS, Dir: l.place.dir}
	with := ""
	if opt.Transport == cluster.Knet {
		opt.Totem = []cluster.KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}}
		with = ", encrypted"
	}
	if r.Up.Witness {
		with += ", with a witness"
	} else if opt.Nodes == 2 {
		opt.Quorum = []cluster.KV{{Key: "two_node", Value: "1"}} // as everybody has it: one node alone would have no quorum
	}
	if r.Up.Fencing {
		opt.Tail, with = fencingSection, with+", with fencing"
	}
	c, err := cluster.New(opt)
	if err == nil && r.Up.Fencing {
		err = l.setUpFencing(c)
	}
	var witness *node
	if err == nil && r.Up.Witness {
		witness, err = prepareWitness(c)
	}
	if err != nil {
		return err
	}
	key := make([]byte, 256)
	if _, err := rand.Read(key); err != nil {
		return err
	}
	nodes := make([]*node, opt.Listed)
	for i, n := range c.Nodes[:opt.Listed] {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc", "authkey"), key, 0o400); err != nil {
			return err
		}
		nodes[i] = &node{Node: n, Daemon: daemons[i], state: stopped, cables: slices.Repeat([]bool{true}, opt.Links)}
	}
	l.mu.Lock()
	l.Cluster, l.plan, l.began, l.nodes, l.witness = c, r.Up, began, nodes, witness
	l.mu.Unlock()
	say("%s, %s, %s each%s", plural(opt.Listed, "node"), opt.Transport, plural(opt.Links, "link"), with)
	w, err := r.Up.network()
	if err == nil && len(w) > 0 {
		err = l.force(w, say)
	}
	if err != nil {
		return err
	}
	return l.start(request{}, say)
}

func plural(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprint(n, " ", what)
}

// find returns the daemon of each node. Ours is beside this program, in the sbin of its installation, or in PATH.
func (l *lab) find(p plan) ([]cluster.Daemon, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	ours := filepath.Join(filepath.Dir(self), "corosync")
	if _, err := os.Stat(ours); err != nil {
		ours = filepath.Join(filepath.Dir(self), "../sbin/corosync")
	}
	if _, err := os.Stat(ours); err == nil {
		l.bin = filepath.Dir(ours)
	} else if ours, err = exec.LookPath("corosync"); err != nil && slices.Contains(p.Mix, "go") {
		return nil, fmt.Errorf("corosync not found next to %s or in PATH; build it with `make`", self)
	}
	all := map[string]cluster.Daemon{"go": {Name: "go", Path: ours}, "c": cluster.CDaemon()}
	for _, kind := range p.Mix {
		d := all[kind]
		said, err := exec.Command(d.Path, "-v").CombinedOutput()
		if err != nil {
			return nil, fmt.Errorf("--mix %s: %s -v: %w", kind, d.Path, err)
		}
		if is := strings.Contains(string(said), "corosync-go"); is != (kind == "go") {
			if is {
				return nil, fmt.Errorf("--mix c: %s is corosync-go; set COROSYNC_C_DAEMON to the path of the C daemon", d.Path)
			}
			return nil, fmt.Errorf("--mix %s: %s is the other implementation", kind, d.Path)
		}
	}
	out := make([]cluster.Daemon, p.Nodes)
	for i := range out {
		out[i] = all[p.Mix[i%len(p.Mix)]]
	}
	return out, nil
}

func (l *lab) down(_ request, say printf) error {
	if l.nodes != nil {
		say("cluster removed after %v", time.Since(l.began).Round(time.Second))
	}
	return nil // the caller ends the keeper
}

// pick returns the named nodes, or all in one of the states. Named ones have to be in one of them.
func (l *lab) pick(ids []int, in ...state) ([]*node, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []*node
	for _, n := range l.hosts() {
		switch ok := slices.Contains(in, n.state); {
		case ok && (len(ids) == 0 || slices.Contains(ids, n.id())):
			out = append(out, n)
		case !ok && slices.Contains(ids, n.id()):
			return nil, fmt.Errorf("%s is %s, not %s", hostName(n.id()), n.state, either(in))
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("no node is %s", either(in))
	}
	return out, nil
}

// runningNodes leaves out the witness.
func (l *lab) runningNodes() ([]*node, error) {
	nodes, _ := l.pick(nil, running)
	if nodes = slices.DeleteFunc(nodes, (*node).isWitness); len(nodes) == 0 {
		return nil, errors.New("no node is running")
	}
	return nodes, nil
}

// either writes states: "stopped or dead or off".
func either(s []state) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(s), "[]"), " ", " or ")
}

func (l *lab) set(n *node, s state) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n.state = s
	if s != running && s != paused {
		n.view, n.links, n.observer = nil, nil, nil
	}
}

// Each of the commands below does its part and then says what the cluster made of it.

func (l *lab) start(r request, say printf) error {
	for _, n := range l.hosts() {
		if n.state == running && !n.alive() { // its observer learns that a moment later
			l.set(n, dead)
		}
	}
	nodes, err := l.pick(r.Nodes, stopped, dead, off)
	if err != nil {
		return err
	}
	adding := l.witness != nil && l.qnetd == nil // needs the ring
	if adding {
		nodes = slices.DeleteFunc(nodes, (*node).isWitness)
	}
	before := l.scene()
	began := time.Now()
	for _, n := range nodes {
		if n.state == off {
			l.set(n, stopped)
		}
	}
	if err := l.apply(); err != nil { // cables
		return err
	}
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { errs[i] = l.startDaemon(n) })
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	say("%s daemon %s", who(nodes), running)
	if err = l.settle(before, began, say); err == nil && adding {
		err = l.addWitness(say)
	}
	if err != nil || !l.plan.Pacemaker {
		return err
	}
	return l.startPacemaker(say)
}

// who names nodes: "nodes 1 2:".
func who(nodes []*node) string {
	ids := make([]int, len(nodes))
	for i, n := range nodes {
		ids[i] = n.id()
	}
	return are(ids) + ":"
}

// startDaemon starts it in the background, as systemd and people do, so that a later one can take its place.
func (l *lab) startDaemon(n *node) error {
	if n.isWitness() {
		return l.startWitness()
	}
	if !n.alive() { // else somebody did it in a shell there
		// On a busy machine the daemon in the background may still have our pipe when its parent has ended well.
		if out, err := n.TryTimeout(startPatience, "", n.Daemon.Path); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
			return fmt.Errorf("node %d: %s: %w %s\n%s", n.ID, n.Daemon.Path, err, out, lastLines(n.ReadLog(), 5))
		}
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	o := &observer{ask: make(chan struct{}, 1)}
	l.mu.Lock()
	n.state, n.observer = running, o
	l.mu.Unlock()
	return o.start(n.Command(self, observerCommand, fmt.Sprint(len(l.nodes))), func(r *report) { l.hear(n, o, r) })
}

func lastLines(text string, most int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}

// hear takes a report of an observer, nil at its end.
func (l *lab) hear(n *node, o *observer, r *report) {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if n.observer != o {
		return // of a daemon that was stopped
	}
	switch {
	case r == nil:
		n.state, n.view, n.links, n.observer = dead, nil, nil, nil
	case r.View != nil:
		n.view, n.viewed = r.View, now
	case r.Links != nil:
		if !maps.EqualFunc(n.links, *r.Links, slices.Equal) {
			n.linked = now
		}
		n.links, n.checked = *r.Links, now
	}
	close(l.news)
	l.news = make(chan struct{})
}

func (l *lab) kill(r request, say printf) error {
	nodes, err := l.pick(r.Nodes, running, paused, stopped, dead)
	if err != nil {
		return err
	}
	before, began := l.scene(), time.Now()
	if err := l.powerOff(nodes); err != nil {
		return err
	}
	say("%s powered off", who(nodes))
	return l.settle(before, began, say)
}

func (l *lab) powerOff(nodes []*node) error {
	for _, n := range nodes {
		l.set(n, off)
		if err := n.PowerOff(nil); err != nil {
			return err
		}
		n.cables = slices.Repeat([]bool{true}, l.plan.Links)
	}
	return l.apply() // a machine without power does not answer to pings
}

func (l *lab) stop(r request, say printf) error {
	if l.plan.Pacemaker {
		nodes, err := l.pick(r.Nodes, running)
		if err != nil {
			return err
		}
		for _, n := range nodes {
			if err := n.stopPacemaker(); err != nil {
				return fmt.Errorf("node %d: pacemakerd did not exit: %w", n.ID, err)
			}
		}
	}
	return l.signal(r.Nodes, running, stopped, "kill -TERM $pid; while kill -0 $pid 2>&-; do sleep 0.01; done", say)
}

func (l *lab) pause(r request, say printf) error {
	return l.signal(r.Nodes, running, paused, "kill -STOP $pid", say)
}

func (l *lab) resume(r request, say printf) error {
	return l.signal(r.Nodes, paused, running, "kill -CONT $pid", say)
}

// signal brings daemons from one state to another by a command of the shell, in which $pid is the daemon. The file knows the
// process after a replacement too.
func (l *lab) signal(ids []int, from, to state, command string, say printf) error {
	nodes, err := l.pick(ids, from)
	if err != nil {
		return err
	}
	before, began := l.scene(), time.Now()
	for _, n := range nodes {
		l.set(n, to)
		if out, err := n.TryTimeout(stopPatience, "", "sh", "-c", "pid=$(cat "+n.pidFile()+") || exit; "+command); err != nil {
			return fmt.Errorf("%s: %w %s", hostName(n.id()), err, out)
		}
	}
	say("%s daemon %s", who(nodes), to)
	return l.settle(before, began, say)
}

// replace has the daemons replaced by the program that is there now, one after the other.
func (l *lab) replace(r request, say printf) error {
	nodes, err := l.pick(r.Nodes, running)
	if err != nil {
		return err
	}
	if len(r.Nodes) == 0 { // the C daemon refuses: say so only to somebody who asks for it
		nodes = slices.DeleteFunc(nodes, func(n *node) bool { return n.Daemon.Name != "go" })
	}
	before, began := l.scene(), time.Now()
	for _, n := range nodes {
		old, begun := n.pid(), time.Now()
		out, err := n.TryTimeout(startPatience, "", l.tool("corosync-cfgtool"), "--replace", n.Daemon.Path)
		if err != nil {
			return fmt.Errorf("node %d: %s", n.ID, strings.TrimSpace(out))
		}
		took := time.Since(begun)
		err = l.eventually(stopPatience, func() error { // the new daemon writes its number when the old one has ended
			if n.pid() == old {
				return fmt.Errorf("node %d: the daemon's PID is still %s", n.ID, old)
			}
			return nil
		})
		if err != nil {
			return err
		}
		say("node %d: live upgrade completed in %s: PID %s, was %s", n.ID, seconds(took), n.pid(), old)
	}
	return l.settle(before, began, say)
}

// eventually retries f until it succeeds, the timeout expires or the lab is removed.
func (l *lab) eventually(timeout time.Duration, f func() error) error {
	for deadline := time.Now().Add(timeout); ; {
		err := f()
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("timed out after %v: %w", timeout, err)
		}
		select {
		case <-l.leaving:
			return errLeaving
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (n *node) alive() bool {
	_, err := n.Try("sh", "-c", "kill -0 $(cat "+n.pidFile()+")")
	return err == nil
}

func (n *node) pid() string {
	out, err := n.Try("cat", n.pidFile())
	if err != nil {
		return "none"
	}
	return strings.TrimSpace(out)
}

func (l *lab) tool(name string) string { return filepath.Join(l.bin, name) }
