//go:build linux

package lab

import (
	"fmt"
	"os/exec"
	"slices"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/lab/internal/emulator"
)

// wiring decides what carries the frames of each port: the bridge of its partition, or the emulator.
type wiring struct {
	mu       sync.Mutex
	ports    []*port
	faults   []fault.Fault
	seed     uint64
	emulator *emulator.Process // from the first fault on
}

// port is one end of a veth pair. Its Segment is the name of a bridge.
type port struct {
	emulator.Port
	peer         netlink.Link // the other end, in the node
	master       string       // the bridge that it is on now, if any
	singleFrames bool         // segmentation offload is disabled
}

// Shape replaces the delays, losses and rate limits of the network; with no faults, it removes them. It takes the kinds
// for which [fault.Kind.Shapes] holds. Faults on one path add up, and are independent of partitions. The seed decides
// the random choices.
func (c *Cluster) Shape(seed uint64, faults ...fault.Fault) error {
	for _, f := range faults {
		if err := emulator.Check(f, len(c.Nodes), c.Opt.Links); err != nil {
			return fmt.Errorf("%v: %w", f, err)
		}
	}
	return c.rewire(func(w *wiring) { w.faults, w.seed = slices.Clone(faults), seed })
}

// Overruns returns how many frames were lost because [Cluster.Shape] could not keep up with the traffic.
func (c *Cluster) Overruns() (int, error) {
	c.wiring.mu.Lock()
	defer c.wiring.mu.Unlock()
	if c.wiring.emulator == nil {
		return 0, nil
	}
	return c.wiring.emulator.Overruns()
}

// rewire applies a change. A path gets its new carrier before it loses the old one, so that traffic continues.
func (c *Cluster) rewire(change func(*wiring)) error {
	w := c.wiring
	w.mu.Lock()
	defer w.mu.Unlock()
	change(w)
	var host unix.Utsname
	if err := unix.Uname(&host); err != nil {
		return err
	}
	for _, p := range w.ports {
		p.Diverted = emulator.Diverts(w.faults, p.Link, p.Node)
		if err := c.setSingleFrames(p, emulator.NeedsSingleFrames(w.faults, p.Link, unix.ByteSliceToString(host.Release[:]))); err != nil {
			return err
		}
		if !p.Diverted && p.master != p.Segment {
			if err := movePort(c.port(p.Link, p.Node), p.Segment); err != nil {
				return err
			}
			p.master = p.Segment
		}
	}
	if err := w.configureEmulator(); err != nil {
		return err
	}
	for _, p := range w.ports {
		if p.Diverted && p.master != "" {
			if err := netlink.LinkSetNoMaster(&netlink.Veth{LinkAttrs: netlink.LinkAttrs{Index: p.Index}}); err != nil {
				return fmt.Errorf("take node %d off its bridge: %w", p.Node, err)
			}
			p.master = ""
		}
	}
	return nil
}

func (c *Cluster) setSingleFrames(p *port, single bool) error {
	if p.singleFrames == single {
		return nil
	}
	segments := int(p.peer.Attrs().GSOMaxSegs)
	if single {
		segments = 1
	}
	if err := c.Nodes[p.Node-1].netlink.LinkSetGSOMaxSegs(p.peer, segments); err != nil {
		return fmt.Errorf("set the segmentation offload of node %d: %w", p.Node, err)
	}
	p.singleFrames = single
	return nil
}

func (w *wiring) configureEmulator() (err error) {
	if w.emulator == nil {
		if len(w.faults) == 0 {
			return nil
		}
		cmd := exec.Command("/proc/self/exe")
		cmd.Env = append(nodeEnv(), stageEnv+"="+stageEmulator)
		if w.emulator, err = emulator.Start(cmd); err != nil {
			return err
		}
	}
	config := emulator.Config{Faults: w.faults, Seed: w.seed}
	for _, p := range w.ports {
		config.Ports = append(config.Ports, p.Port)
	}
	if err = w.emulator.Configure(config); err != nil {
		w.stopEmulator() // the next change starts another
	}
	return err
}

func (w *wiring) stopEmulator() {
	if w.emulator != nil {
		w.emulator.Close()
		w.emulator = nil
	}
}

// add records a new port, given the node's interface.
func (w *wiring) add(link, node int, bridge string, peer netlink.Link) {
	p := emulator.Port{Link: link, Node: node, Index: peer.Attrs().ParentIndex, MAC: [6]byte(peer.Attrs().HardwareAddr), Segment: bridge}
	w.ports = append(w.ports, &port{Port: p, peer: peer, master: bridge})
}
