package view

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// scanTimeout is how long a response waits for the disk. It is shorter than the timeout of a direct query.
	scanTimeout = silence / 3
	// maxDeferred bounds the responses that wait for the disk.
	maxDeferred = 1024
)

// censusHost is a host that has a state directory.
type censusHost interface {
	// StoredServices lists the services with durable files off the event loop, and calls done on it.
	StoredServices(done func(names []string, err error))
	// LegacyMembers returns ipcmsg.Census.Legacy.
	LegacyMembers() []totem.NodeID
}

// census is the state of the scans of the state directory. At most one runs at a time.
type census struct {
	scanning bool
	deferred []func() // empty once the scan is overdue
	result   ipcmsg.Census
}

// withCensus calls respond, after a scan of the state directory if the patterns ask for one.
func (e *Engine) withCensus(patterns string, respond func()) {
	c := &e.census
	h, ok := e.api.Host().(censusHost)
	switch {
	case !ok || !slices.Contains(strings.Fields(patterns), ipcmsg.CensusKey) || strings.HasSuffix(patterns, readOnlyMark):
		respond()
	case !c.scanning:
		c.deferred = []func(){respond}
		e.scan(h)
	case len(c.deferred) == 0 || len(c.deferred) >= maxDeferred:
		respond()
	default:
		c.deferred = append(c.deferred, respond)
	}
}

func (e *Engine) scan(h censusHost) {
	c := &e.census
	c.scanning, c.result, e.told = true, ipcmsg.Census{Unreadable: true}, told{}
	timeout := e.api.After(scanTimeout, c.release)
	h.StoredServices(func(names []string, err error) {
		timeout.Stop()
		c.scanning, c.result, e.told = false, ipcmsg.Census{Stored: names, Unreadable: err != nil}, told{}
		c.release()
	})
}

func (c *census) release() {
	deferred := c.deferred
	c.deferred = nil
	for _, respond := range deferred {
		respond()
	}
}

// censusValue returns the value of ipcmsg.CensusKey.
func (e *Engine) censusValue(h censusHost) icmap.Value {
	result := e.census.result
	result.Legacy = numbers(h.LegacyMembers())
	return icmap.String(string(e.made(json.Marshal(result))))
}

// awaited returns the other members for whose responses a query waits. A legacy member gets one chance in each ring.
func (e *Engine) awaited() map[totem.NodeID]bool {
	legacy := e.api.Members()
	if h, ok := e.api.Host().(censusHost); ok {
		legacy = h.LegacyMembers()
	}
	nodes := map[totem.NodeID]bool{}
	for _, id := range e.api.Members() {
		if id != e.api.NodeID() && (!e.mute[id] || !slices.Contains(legacy, id)) {
			nodes[id] = true
		}
	}
	return nodes
}
