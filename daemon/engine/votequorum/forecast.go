package votequorum

import (
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Tally is the quorum calculation for the current members.
type Tally struct {
	Expected, Quorum, Present uint32
	Quorate                   bool
}

// Tally returns the current calculation.
func (e *Engine) Tally() Tally {
	_, present := e.compute(false, 0)
	return Tally{Expected: e.us.expected, Quorum: e.quorum, Present: present, Quorate: e.quorate}
}

// AdoptNodelist takes the votes of all members from the nodelist, which all have just loaded at the same point of the
// total order. After an ordinary reload each announces its own, so the quorum can rise before the new vote arrives.
func (e *Engine) AdoptNodelist() {
	votes := listedVotes(e.api.DB())
	e.eachMember(func(n *node) { n.votes, n.expected = votes[n.id], e.us.expected })
	e.recalculate(true, false)
}

func listedVotes(db *icmap.Map) map[totem.NodeID]uint32 {
	votes := map[totem.NodeID]uint32{}
	for key := range db.All("nodelist.node.") {
		if prefix, ok := strings.CutSuffix(key, ".nodeid"); ok {
			id, _ := db.GetUint32(key)
			n, err := db.GetUint32(prefix + ".quorum_votes")
			if err != nil {
				n = 1
			}
			votes[totem.NodeID(id)] = n
		}
	}
	return votes
}

// withKeys is an API with another map.
type withKeys struct {
	service.API
	keys *icmap.Map
}

func (a withKeys) DB() *icmap.Map { return a.keys }

// Forecast returns the calculation after a reload of keys and AdoptNodelist. It adds runtime keys to keys.
func (e *Engine) Forecast(keys *icmap.Map) Tally {
	f := *e
	f.api, f.log, f.store, f.trackers = withKeys{e.api, keys}, logsys.Discard(), nil, nil
	f.Veto = nil     // a transaction ends its causes
	f.syncing = true // keeps the decision from being announced
	f.qdevice, f.nodes = new(*e.qdevice), make([]*node, len(e.nodes))
	listed := listedVotes(keys)
	for i, n := range e.nodes {
		if f.nodes[i] = new(*n); n == e.us {
			f.us = f.nodes[i]
		} else if _, ok := listed[n.id]; !ok {
			f.nodes[i].state = stateDead
		}
	}
	_ = f.readConfig(true) // fails only at start
	f.AdoptNodelist()
	return f.Tally()
}
