package plugin

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// Messages of the process group: a byte with the kind, the number of a round, and a body.
const (
	groupBegin    = 1 + iota // a round begins
	groupDone                // body: an engine has told all it has
	groupSync                // body: a message of a synchronisation
	groupOrdinary            // body: any other message; its guarantee replaces the number
	groupHead     = 9
)

// Guarantees, as a plug-in names them.
const (
	totemAgreed = 0
	totemSafe   = 1
)

// isSafe reports whether a message of the group needs safe delivery.
func isSafe(msg []byte) bool {
	return msg[0] == groupOrdinary && binary.LittleEndian.Uint64(msg[1:]) == totemSafe
}

// round brings the plug-ins of all nodes to one state after a change of the membership, as corosync 1.x did:
//
//  1. The lowest member begins a round. Ordinary messages wait from the change on.
//  2. Each engine in turn tells the others what it has. When all have told, it is activated.
//  3. The messages that have waited are delivered.
//
// Another change begins all of this anew. It has no clock or connection.
type round struct {
	self    member
	engines uint32 // that synchronise

	members []member
	staying []uint32 // the transitional configuration, if it was reported ahead of the view
	settled []uint32 // nodes of the last round that was finished
	number  uint64   // 0 while none is under way
	epoch   uint32   // how many have begun here
	engine  uint32
	done    []member
	ring    uint64
	running bool
	held    []held

	plugin func(kind uint16, number uint32, body []byte)
	send   func(msg []byte)
	random func() uint64
}

type member struct{ node, process uint32 }

type held struct {
	from uint32
	msg  []byte
}

// maxHeld bounds the messages that wait.
const maxHeld = 1 << 16

var errHeld = fmt.Errorf("too many messages queued during synchronization; the limit is %d", maxHeld)

func nodes(list []member) []uint32 {
	ids := make([]uint32, 0, len(list))
	for _, m := range list {
		ids = append(ids, m.node)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func groupMessage(kind byte, number uint64, body []byte) []byte {
	b := make([]byte, groupHead, groupHead+len(body))
	b[0] = kind
	binary.LittleEndian.PutUint64(b[1:], number)
	return append(b, body...)
}

// transitional takes the nodes that continue together into the next ring. If members are missing, the plug-in must learn that
// before the safe messages that those may lack.
func (r *round) transitional(continuing []uint32, seq uint64) {
	if stay, left := r.divide(continuing); len(left) > 0 && r.running {
		r.staying = stay
		r.plugin(toConfiguration, 1, ring(seq, stay, left, nil))
	}
}

// divide returns the nodes of the plug-in's present configuration that are in a list, and the others.
func (r *round) divide(list []uint32) (stay, left []uint32) {
	present := r.staying
	if present == nil {
		present = nodes(r.members)
	}
	for _, id := range present {
		if slices.Contains(list, id) {
			stay = append(stay, id)
		} else {
			left = append(left, id)
		}
	}
	return stay, left
}

// view takes a change of the membership.
func (r *round) view(members []member, seq uint64) {
	now, reported := nodes(members), r.staying != nil
	stay, left := r.divide(now)
	r.abort()
	r.members, r.staying, r.ring, r.running = slices.Clone(members), nil, seq, false
	var joined []uint32
	for _, id := range now {
		if !slices.Contains(stay, id) {
			joined = append(joined, id)
		}
	}
	if !reported || len(left) > 0 {
		r.plugin(toConfiguration, 1, ring(seq, stay, left, nil))
	}
	r.plugin(toConfiguration, 0, ring(seq, now, nil, joined))
	lowest := slices.MinFunc(members, func(a, b member) int {
		if a.node != b.node {
			return int(int64(a.node) - int64(b.node))
		}
		return int(int64(a.process) - int64(b.process))
	})
	if lowest == r.self {
		r.send(groupMessage(groupBegin, max(r.random(), 1), nil))
	}
}

func (r *round) abort() {
	if r.number != 0 && !r.running && r.engine < r.engines {
		r.plugin(toSyncAbort, r.engine, nil)
	}
	r.number = 0
}

// deliver takes a message of the group.
func (r *round) deliver(from member, msg []byte) error {
	if len(msg) < groupHead {
		return nil // not from this program
	}
	number, body := binary.LittleEndian.Uint64(msg[1:]), msg[groupHead:]
	switch msg[0] {
	case groupBegin:
		if r.running || number == 0 {
			return nil // for members that have changed again
		}
		r.abort()
		now := nodes(r.members)
		r.number, r.engine, r.done = number, 0, nil
		r.epoch++
		r.plugin(toSyncInit, 0, ring(r.ring, now, slices.DeleteFunc(slices.Clone(r.settled), func(id uint32) bool { return !slices.Contains(now, id) })))
		r.next()
	case groupDone:
		if number != r.number || r.running || slices.Contains(r.done, from) {
			return nil
		}
		if r.done = append(r.done, from); len(r.done) == len(r.members) {
			r.plugin(toSyncActivate, r.engine, nil)
			r.engine, r.done = r.engine+1, nil
			r.next()
		}
	case groupSync:
		if number == r.number {
			r.plugin(toMessage, from.node, body)
		}
	case groupOrdinary:
		if r.running {
			r.plugin(toMessage, from.node, body)
			return nil
		}
		if r.held = append(r.held, held{from.node, slices.Clone(body)}); len(r.held) > maxHeld {
			return errHeld
		}
	}
	return nil
}

// next goes on to the next engine, or to ordinary work.
func (r *round) next() {
	if r.engine < r.engines {
		r.plugin(toSyncProcess, r.engine, nil)
		return
	}
	r.plugin(toSyncActivate, r.engine, nil)
	r.running, r.settled = true, nodes(r.members)
	for _, h := range r.held {
		r.plugin(toMessage, h.from, h.msg)
	}
	r.held = nil
}

// synced says that an engine of this node has told all it has.
func (r *round) synced(engine uint32) {
	if r.number != 0 && !r.running && engine == r.engine {
		r.send(groupMessage(groupDone, r.number, nil))
	}
}

// multicast sends a message of the plug-in. One of a synchronisation that is over is dropped.
func (r *round) multicast(epoch uint32, guarantee uint64, body []byte) {
	switch {
	case epoch == 0:
		r.send(groupMessage(groupOrdinary, guarantee, body))
	case epoch == r.epoch && r.number != 0:
		r.send(groupMessage(groupSync, r.number, body))
	}
}
