package node

import (
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
)

// host is the daemon as the engines see it.
type host struct{ *Node }

var _ service.Host = host{}

// Shutdown starts the graceful stop.
func (h host) Shutdown(reason string) { h.Node.Shutdown(reason) }

// Exit ends the process at once.
func (h host) Exit(status int) { h.exit(status) }

// Reload reads the file on another goroutine and applies it on this one. A change of the encryption is over when done is
// called, so no phase messages have to follow.
func (h host) Reload(done func(changedCrypto bool, err error)) {
	h.reloader().delivered(func(err error) { done(false, err) })
}

// CryptoPhase makes a step of a change of the encryption. Only knet encrypts.
func (h host) CryptoPhase(phase int) error {
	if t, ok := h.transport.(interface{ CryptoPhase(int) }); ok {
		t.CryptoPhase(phase)
	}
	return nil
}

// RingStatus lists the links.
func (h host) RingStatus() []service.RingStatus { return h.transport.RingStatus() }

// NodeStatus describes a node as the transport sees it.
func (h host) NodeStatus(id totem.NodeID) (service.NodeStatus, bool) { return h.driver.NodeStatus(id) }

// NodeAddrs lists the addresses of a node in the configuration, in link order.
func (h host) NodeAddrs(id totem.NodeID) []service.NodeAddr {
	var list []service.NodeAddr
	for i := range h.config.Links {
		for _, m := range h.config.Links[i].Members {
			if totem.NodeID(m.NodeID) == id && m.Addr.IsValid() {
				list = append(list, service.NodeAddr{Link: i, IP: m.Addr})
				break
			}
		}
	}
	return list
}

// Stats is the statistics map.
func (h host) Stats() service.StatsMap { return h.stats }

// wall returns the time of day.
func (n *Node) wall() time.Time {
	if n.env.Wall != nil {
		return n.env.Wall()
	}
	return time.Now()
}
