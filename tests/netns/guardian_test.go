//go:build system || timing

package netns

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Clients of the other nodes know of the death of a daemon within noticedWithin. With default timeouts and without a guardian it
// takes 7.5 s. The limit applies to the best of three deaths, and noticedAlways to each.
const noticedWithin, noticedAlways = 300 * time.Millisecond, 3 * time.Second

// decided waits until a client of the node has been told that the members are ids, after the time since, and returns when that
// was.
func (w *Watcher) decided(since, d time.Duration, ids ...uint32) time.Duration {
	t := w.Node.c.t
	t.Helper()
	var at time.Duration
	w.Node.c.Eventually(d, func() error {
		f, err := os.Open(w.Path)
		if err != nil {
			return err
		}
		defer f.Close()
		list, err := history.ParseWatch(filepath.Base(w.Path), f)
		if err != nil {
			t.Fatal(err)
		}
		for _, one := range list {
			for _, dec := range one.Decisions {
				if at = time.Duration(dec.Time) * time.Microsecond; at >= since && slices.Equal(dec.Members, ids) {
					return nil
				}
			}
		}
		return fmt.Errorf("%s: no client has been told that the members are %v", w.Node.Name, ids)
	})
	return at
}

// Three nodes, default timeouts, messages all the time; the daemon of ours that is named by its place is killed:
//
//	n1 ---- one or two switches ---- n2
//	                 |
//	                 n3
//
// Clients of the others, on daemons of C too, know it at once. Then it comes back.
func TestDeathNoticed(t *testing.T) {
	t.Parallel()
	type ring struct {
		mix   string
		dying int
		long  bool
	}
	for _, network := range []struct {
		name  string
		opt   Options
		rings []ring
	}{
		{"udpu", Options{Transport: UDPU}, []ring{{"ccg", 3, false}, {"gcc", 1, true}, {"ggg", 2, true}}},
		{"udp", Options{Transport: UDP}, []ring{{"ccg", 3, true}, {"gcc", 1, false}, {"ggg", 2, true}}},
		{"knet", Options{Transport: Knet, Links: 2, Totem: encrypt("aes256", "sha256", oldKey)},
			[]ring{{"ccg", 3, false}, {"gcc", 1, true}, {"ggg", 2, false}}},
	} {
		for _, ring := range network.rings {
			t.Run(network.name+"/"+ring.mix, func(t *testing.T) {
				if ring.long && !harness.Has(harness.Timing) {
					harness.Require(t, harness.Long)
				}
				opt := network.opt
				opt.Nodes, opt.TokenMS, opt.Daemons = 3, -1, ringOf(t, ring.mix)
				c := New(t, opt)
				c.UpAndFormed(patience)
				if opt.Links > 1 {
					c.linksUp()
				}
				var others []uint32
				var watchers []*Watcher
				for _, n := range c.Nodes {
					if n.ID != ring.dying {
						others = append(others, uint32(n.ID))
						watchers = append(watchers, n.Watch())
					}
				}
				c.RecordAll(Load{Rate: 100, Again: true})
				c.WaitGroup(patience)
				whole, best := time.Duration(0), time.Hour
				for range 3 {
					for _, w := range watchers {
						w.decided(whole, patience, 1, 2, 3)
					}
					// Each new ring restarts the C daemon's pause timer, of a fifth of the token timeout. If that never
					// expires, the daemon believes that it was paused, and discards the next LEAVE.
					time.Sleep(time.Second)
					begin := Now(t)
					c.Node(ring.dying).Kill()
					last := time.Duration(0)
					for _, w := range watchers {
						took := w.decided(begin, patience, others...) - begin
						c.logf("%s: known after %v", w.Node.Name, took)
						last = max(last, took)
					}
					best = min(best, last)
					harness.Target(t, "time until clients know of this crash", last, noticedAlways)
					whole = Now(t)
					c.Start(ring.dying)
				}
				for _, id := range others {
					if strings.Contains(c.Node(int(id)).ReadLog(), "A processor failed") {
						t.Errorf("node %d has waited for the token timeout", id)
					}
				}
				harness.Target(t, "time until clients know of a crash", best, noticedWithin)
			})
		}
	}
}

// ear is a socket at the address of a node that has no daemon. Over udpu it gets all that goes to all nodes.
type ear struct {
	conn            net.PacketConn
	daemon, guarded atomic.Int64 // LEAVEs by daemons, and by their guardians, which have other ports
	done            chan struct{}
}

// listen opens the ear of a node.
func (n *Node) listen() *ear {
	t := n.c.t
	t.Helper()
	e := &ear{done: make(chan struct{})}
	err := inNetworkOf(n.InitPID(), func() (err error) {
		if e.conn, err = net.ListenPacket("udp4", n.IP(0)+":5405"); err != nil {
			return err
		}
		// All messages of the ring come here too, and would overflow the buffer that an ordinary user can get. The filter
		// keeps only JOINs: the type is byte 3 after the UDP header.
		joins := []unix.SockFilter{
			{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: 8 + 3},
			{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: uint32(wire.TypeJoin), Jf: 1},
			{Code: unix.BPF_RET | unix.BPF_K, K: 1 << 16},
			{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		}
		if err := e.conn.(*net.UDPConn).SetReadBuffer(4 << 20); err != nil {
			return err
		}
		raw, err := e.conn.(*net.UDPConn).SyscallConn()
		if err != nil {
			return err
		}
		return errors.Join(raw.Control(func(fd uintptr) {
			err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(joins)), Filter: &joins[0]})
		}), err)
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		e.conn.Close()
		<-e.done
	})
	go func() { // ends when the socket is closed
		defer close(e.done)
		var j wire.Join
		for buf := make([]byte, 65536); ; {
			k, from, err := e.conn.ReadFrom(buf)
			if err != nil {
				return
			}
			if j.Parse(buf[:k]) != nil {
				continue
			}
			if leaver, _ := j.Departure(buf[:k]); leaver == 0 {
				continue
			}
			if from.(*net.UDPAddr).Port == 5405 {
				e.daemon.Add(1)
			} else {
				e.guarded.Add(1)
			}
		}
	}()
	return e
}

// inNetworkOf runs f in the network namespace of a process. The thread ends with it.
func inNetworkOf(pid int, f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
		if err == nil {
			defer ns.Close()
			if err = unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err == nil {
				err = f()
			}
		}
		done <- err
	}()
	return <-done
}

// Three nodes under load are stopped, started, reloaded, paused and upgraded in turn; n4 only listens:
//
//	n1, n2, n3 ---- br ---- n4 (no daemon)
//
// Each stop is told by the daemon itself, once. No guardian says a word, until a daemon is killed.
func TestGuardianSilent(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool", "corosync-cfgtool")
	changes := harness.Pick(harness.Long, 10, 1000)
	// The program is one that can be replaced.
	ours := GoDaemon(t)
	program := filepath.Join(t.TempDir(), "corosync")
	upgrade := func() {
		t.Helper()
		b, err := os.ReadFile(ours.Path)
		if err == nil {
			if err = os.WriteFile(program+".new", b, 0o755); err == nil {
				err = os.Rename(program+".new", program)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	upgrade()
	c := New(t, Options{Nodes: 4, Daemon: Daemon{Name: "go", Path: program}})
	e := c.Node(4).listen()
	up := []int{1, 2, 3}
	c.Start(up...)
	c.WaitRing(patience, up...)
	c.RecordAll(Load{Rate: 200, Size: "64:4000", Again: true}, up...)
	c.WaitGroup(patience)
	stops := int64(0)
	for i := range changes {
		n := c.Node(1 + i%3)
		switch i / 3 % 5 {
		case 0:
			n.Stop()
		case 1:
			n.Exec("corosync-cfgtool", "-H", "--force")
			if code, ok := n.proc.Wait(patience); !ok || code != 0 {
				t.Fatalf("%s: status %d, ended %v", n.Name, code, ok)
			}
		case 2:
			upgrade()
			n.Stop()
		case 3:
			// Another node may have come back just now: the daemon asks to try again while the ring synchronises.
			for begin := time.Now(); ; {
				out, err := n.Try("corosync-cfgtool", "-R")
				if err == nil {
					break
				}
				if !strings.Contains(out, "TRY_AGAIN") || time.Since(begin) > patience {
					t.Fatalf("%s: %v: %s", n.Name, err, out)
				}
			}
		case 4:
			// Less than the token timeout.
			n.Pause()
			time.Sleep(300 * time.Millisecond)
			n.Resume()
		}
		if !n.Running() {
			stops++
			// The log is the cheapest witness: thousands of programs that ask would be the load.
			if err := os.Truncate(filepath.Join(n.dir, "log/corosync/corosync.log"), 0); err != nil {
				t.Fatal(err)
			}
			n.Start()
			n.WaitLog(`Members joined:( \d+){2}`, 0, patience)
		}
		if k := e.guarded.Load(); k != 0 {
			t.Fatalf("a guardian has spoken %d times after change %d", k, i)
		}
	}
	if k := e.daemon.Load(); k != stops {
		t.Errorf("%d LEAVEs of %d daemons that stopped", k, stops)
	}
	c.logf("%d changes, %d stops: the guardians were silent", changes, stops)
	for _, id := range up {
		if out := c.Node(id).Exec("sh", "-c", "cat /proc/[0-9]*/comm | grep -c totem-guardian"); strings.TrimSpace(out) != "1" {
			t.Errorf("%s has %s guardians", c.Node(id).Name, out)
		}
	}
	c.Node(2).Kill()
	c.WaitRing(patience, 1, 3)
	if k := e.guarded.Load(); k != 2 {
		t.Errorf("the guardian of a daemon that was killed has spoken %d times", k)
	}
}
