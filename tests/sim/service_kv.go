package sim

import (
	"strconv"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
	"github.com/corosync-go/corosync/tests/internal/register"
)

// writesPerKey bounds the indeterminate writes to one key, each of which can double the checker's search.
const writesPerKey = 6

// kvHistory has the operations on the key-value store, for Porcupine.
type kvHistory struct {
	s          *services
	operations []register.Operation
	writes     map[uint32]int // positions in operations
	// latest is the last acknowledged write. Most reads ask for its key, because a stale replica lacks that first.
	latest register.Request
	ended  bool
}

// open reports whether results still count. They do until the first fault that docs/replication.md does not list as survived.
func (h *kvHistory) open() bool {
	if l := &h.s.ledger; !h.ended && (l.diverges || l.warned || !l.destroyed.empty()) {
		h.ended = true
		h.s.reach(nil, "kv: history ends at a fault outside the model")
	}
	return !h.ended
}

func (h *kvHistory) begin(p *process, r register.Request) register.Operation {
	r.Client = int(p.self.Process)
	return register.Operation{Node: int(p.self.Node), Request: r, Call: h.s.since(0), Response: register.Response{Outcome: register.Unknown}}
}

// write returns the request that travels with a write of the ledger.
func (h *kvHistory) write(p *process, id uint32) []byte {
	if !h.s.plan.KV {
		return nil
	}
	r := register.Request{Kind: register.Write, Key: int(id / writesPerKey), New: strconv.Itoa(int(id))}
	request := kvstore.Request{Op: kvstore.Put, Selector: kvstore.Selector{Key: strconv.Itoa(r.Key)}, Value: []byte(r.New)}
	switch n := h.s.rnd.IntN(8); {
	case n == 0:
		r.New, request.Op = "", kvstore.Delete
	case n < 3:
	case h.latest.Key == r.Key && h.latest.New != "":
		r.Kind, r.Old, request.Flags, request.Expected = register.Swap, h.latest.New, kvstore.IfValue, []byte(h.latest.New)
	default:
		r.Kind, request.Flags = register.Swap, kvstore.IfRevision
	}
	h.writes[id], h.operations = len(h.operations), append(h.operations, h.begin(p, r))
	return request.Encode()
}

func (h *kvHistory) written(id uint32, response []byte) {
	if !h.s.plan.KV || !h.open() {
		return
	}
	o := &h.operations[h.writes[id]]
	if h.finish(o, response); o.Response.Outcome == register.OK {
		h.latest = o.Request
	}
	// A stale read is most likely right now, or when a paused process resumes.
	if p := pick(h.s.rnd, h.s.nodes...).data.current(); p != nil {
		p.input(func() { h.read(p) })
	}
}

// read starts a read as component.Server does.
func (h *kvHistory) read(p *process) {
	if !h.s.plan.KV || h.s.quiet || !p.core.Ready() || p.core.Rejection() != nil {
		return
	}
	key := pick(h.s.rnd, h.latest.Key, h.latest.Key, int(h.s.ledger.lastID/writesPerKey), h.s.rnd.IntN(h.latest.Key+1))
	if p.reading[key] { // concurrent reads double the search too
		return
	}
	o := h.begin(p, register.Request{Kind: register.Read, Key: key})
	request := kvstore.Request{Op: kvstore.List, Selector: kvstore.Selector{Key: strconv.Itoa(key)}}
	p.reading[key] = true
	p.machine.Read(func() {
		if delete(p.reading, key); h.open() {
			h.finish(&o, p.state.store.Ask(request.Encode()))
			h.operations = append(h.operations, o)
		}
	})
}

func (h *kvHistory) finish(o *register.Operation, response []byte) {
	o.Return, o.Response.Outcome = h.s.since(0), register.OK
	h.s.reached["kv: "+string(o.Request.Kind)]++
	switch res, err := kvstore.DecodeResponse(response); {
	case res.Status == kvstore.Conflict:
		o.Response.Outcome = register.Mismatch
	case err != nil || res.Status != kvstore.OK:
		h.s.violate("linearizable", "%v: response %+v, %v", o, res, err)
	case len(res.Entries) > 0:
		o.Response.Value = string(res.Entries[0].Value)
	}
}

func (h *kvHistory) check() {
	if _, err := register.Check(h.operations); err != nil {
		h.s.violate("linearizable", "%v", err)
	}
}
