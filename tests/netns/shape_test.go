//go:build cluster || timing

package netns

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"
	"testing"
	"time"

	namespace "github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

const probePort, probeSegment = 7000, 1000

// probeLab is three nodes without daemons, each with a UDP socket that uses segmentation offload.
type probeLab struct {
	*Cluster
	sockets map[int]*net.UDPConn
}

func newProbeLab(t *testing.T) probeLab {
	l := probeLab{New(t, Options{Nodes: 3, Daemon: Daemon{Path: "true"}}), map[int]*net.UDPConn{}}
	for _, n := range l.Nodes {
		result := make(chan error)
		go func() { result <- l.listen(n) }()
		harness.Must(t, <-result)
		t.Cleanup(func() { _ = l.sockets[n.ID].Close() })
		raw, err := l.sockets[n.ID].SyscallConn()
		harness.Must(t, err)
		harness.Must(t, raw.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.SOL_UDP, unix.UDP_SEGMENT, probeSegment) }))
		harness.Must(t, err)
	}
	return l
}

func (l probeLab) listen(n *Node) error {
	runtime.LockOSThread()
	hub, err := namespace.Get()
	if err != nil {
		return err
	}
	node, err := namespace.GetFromPid(n.InitPID())
	if err = errors.Join(err, namespace.Set(node)); err == nil {
		l.sockets[n.ID], err = net.ListenUDP("udp", &net.UDPAddr{Port: probePort})
	}
	if err = errors.Join(err, namespace.Set(hub), hub.Close(), node.Close()); err == nil {
		runtime.UnlockOSThread()
	}
	return err
}

func (l probeLab) send(from int, to net.IP, data []byte) {
	l.t.Helper()
	_, err := l.sockets[from].WriteToUDP(data, &net.UDPAddr{IP: to, Port: probePort})
	harness.Must(l.t, err)
}

func (l probeLab) receive(id int) []byte {
	l.t.Helper()
	buf := make([]byte, 2*probeSegment)
	harness.Must(l.t, l.sockets[id].SetReadDeadline(time.Now().Add(30*time.Second)))
	size, err := l.sockets[id].Read(buf)
	harness.Must(l.t, err)
	return buf[:size]
}

// transit returns the time that a datagram takes. It must be the next one to arrive.
func (l probeLab) transit(from, to int) time.Duration {
	l.t.Helper()
	want, began := time.Now().String(), time.Now()
	l.send(from, nodeIP(0, to), []byte(want))
	if got := l.receive(to); string(got) != want {
		l.t.Fatalf("node %d received %q, want %q", to, got, want)
	}
	return time.Since(began)
}

func TestShapeDelays(t *testing.T) {
	t.Parallel()
	l := newProbeLab(t)
	measure := func() (times []time.Duration) {
		for range harness.Pick(harness.Timing, 5, 200) {
			times = append(times, l.transit(1, 3), l.transit(3, 1))
		}
		slices.Sort(times)
		return times
	}
	for _, f := range []fault.Fault{
		{Kind: fault.Delay, Delay: 100 * time.Microsecond},
		{Kind: fault.Delay, Delay: time.Millisecond, Node: 3},
		{Kind: fault.Delay, Delay: 5 * time.Millisecond, Groups: [][]int{{1, 2}, {3}}},
	} {
		repair := l.Inject(f)
		times := measure()
		if times[len(times)/2] < f.Delay {
			t.Errorf("%v: datagrams took %v", f, times)
		}
		t.Logf("%v: min %v median %v", f, times[0], times[len(times)/2])
		repair()
	}
}

func TestShapeSelectsPaths(t *testing.T) {
	t.Parallel()
	l := newProbeLab(t)
	for _, f := range []fault.Fault{
		{Kind: fault.Delay, Delay: time.Hour, Node: 3},
		{Kind: fault.Loss, Percent: 100, Groups: [][]int{{1, 2}, {3}}},
	} {
		l.transit(1, 3)
		repair := l.Inject(f)
		l.send(1, net.IPv4(10, 77, 255, 255), []byte("broadcast"))
		l.receive(1) // its own copy
		l.receive(2)
		l.transit(1, 2)
		repair()
		l.transit(1, 3)
	}

	l.Inject(fault.Fault{Kind: fault.Delay, Delay: time.Millisecond})
	l.Partition([]int{1, 2})
	l.send(1, nodeIP(0, 3), []byte("across the partition"))
	l.transit(1, 2)
	l.Heal()
	l.transit(1, 3)
	l.SetLink(0, 3, false)
	l.SetLink(0, 3, true)
	l.transit(3, 1)
}

// A batch of segmentation offload arrives complete and in order, and a loss applies to each of its frames.
func TestShapeBatches(t *testing.T) {
	t.Parallel()
	const frames = 50
	l := newProbeLab(t)
	var batch []byte
	for i := range frames {
		batch = fmt.Appendf(batch, "%*d", probeSegment, i)
	}
	for _, to := range []net.IP{nodeIP(0, 2), nodeIP6(0, 2)} {
		for _, kind := range []fault.Kind{fault.Delay, fault.Loss} { // with and without offload
			l.Shape(1, fault.Fault{Kind: kind})
			l.send(1, to, batch)
			for want := range slices.Chunk(batch, probeSegment) {
				if got := l.receive(2); !bytes.Equal(got, want) {
					t.Fatalf("%s, to %v: received frame %s, want %s", kind, to, bytes.TrimSpace(got), bytes.TrimSpace(want))
				}
			}
		}
	}
	l.Shape(1, fault.Fault{Kind: fault.Loss, Percent: 50})
	l.send(1, nodeIP(0, 2), batch)
	for range 40 {
		l.send(1, nodeIP(0, 2), []byte("end"))
	}
	arrived := 0
	for len(l.receive(2)) == probeSegment {
		arrived++
	}
	if arrived < 5 || arrived > frames-5 || l.Overruns() > 0 {
		t.Errorf("%d of %d frames arrived at 50 %% loss, with %d overruns", arrived, frames, l.Overruns())
	}
}
