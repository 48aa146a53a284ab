package emulator

import (
	"encoding/binary"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

const (
	offloadHeader  = 10 // struct virtio_net_hdr, which precedes each frame
	ethernetHeader = 14
)

// fabric decides where and when each frame arrives. It performs no I/O.
type fabric struct {
	ports    []shapedPort
	queue    queue
	overruns int // frames that were lost for lack of buffers
}

type shapedPort struct {
	Port
	inbound, outbound *shaper
}

// configure applies to later frames. Those in flight keep their times.
func (f *fabric) configure(c Config) {
	f.ports = nil
	for _, p := range c.Ports {
		f.ports = append(f.ports, shapedPort{p, newShaper(c, p, fault.Inbound), newShaper(c, p, fault.Outbound)})
	}
}

// carries reports whether a path exists and bypasses the bridge.
func carries(from, to Port) bool {
	return from.Node != to.Node && from.Segment == to.Segment && (from.Diverted || to.Diverted)
}

// forward queues a frame, with its offload header, for each of its receivers.
func (f *fabric) forward(sent time.Duration, port int, data []byte) {
	if len(data) < offloadHeader+ethernetHeader {
		return
	}
	from, ethernet := &f.ports[port], data[offloadHeader:]
	destination, exempt := [6]byte(ethernet), resolvesAddress(ethernet)
	pass := func(sh *shaper, now time.Duration) (time.Duration, bool) {
		if exempt {
			return now, true
		}
		return sh.arrival(now, from.Node, len(ethernet))
	}
	switched, ok := pass(from.outbound, sent)
	if !ok {
		return
	}
	for i := range f.ports {
		to := &f.ports[i]
		if unicast := destination[0]&1 == 0; unicast && destination != to.MAC || !carries(from.Port, to.Port) {
			continue
		}
		// A rate limit needs its frames in the order of time, so the sender's delay is added after it.
		if due, ok := pass(to.inbound, sent); ok && !f.queue.add(due+switched-sent, i, data) {
			f.overruns++
		}
	}
}

// resolvesAddress recognizes ARP and neighbour discovery, whose loss would add outages that no fault describes.
func resolvesAddress(ethernet []byte) bool {
	const arp, ipv6, ipv6Header, icmpv6, solicitation, advertisement = 0x0806, 0x86dd, 40, 58, 135, 136
	kind, ip := binary.BigEndian.Uint16(ethernet[12:]), ethernet[ethernetHeader:]
	if kind == ipv6 && len(ip) > ipv6Header && ip[6] == icmpv6 {
		return ip[ipv6Header] == solicitation || ip[ipv6Header] == advertisement
	}
	return kind == arp
}
