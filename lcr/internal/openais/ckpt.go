package openais

import (
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Requests of libSaCkpt. The answer has the next number, but for that to a synchronous open.
const (
	ckptOpen = iota
	ckptClose
	ckptUnlink
	ckptRetention
	ckptActiveReplica
	ckptStatus
	ckptCreate
	ckptDelete
	ckptExpiration
	ckptWrite
	ckptOverwrite
	ckptRead
	ckptSync
	ckptSyncAsync
	ckptIterate
	ckptIterateEnd
	ckptNext
	ckptSwap // ours
)

const (
	// ckptOpened and ckptSynced are answers that come as events too.
	ckptOpened = ckptOpen + 1
	ckptSynced = ckptSyncAsync + 1

	// maxRead is what fits into the library's memory for answers.
	maxRead = 1<<20 - 64
	// maxIterations bounds those of one client.
	maxIterations = ipcmsg.MaxCheckpointIterators
)

// Kinds of sections that an iteration gives.
const (
	sectionsForever = 1 + iota
	sectionsBefore
	sectionsAfter
	sectionsCorrupted
	sectionsAny
)

// checkpoints is the checkpoint service.
type checkpoints struct {
	host  *Host
	store *ckpt.State
	clock
}

// ckptClient is what a connection has.
type ckptClient struct {
	opens      map[uint32]*ckptOpening `handover:"opens"`
	iterations map[uint64]*iteration   `handover:"iterations"`
	last       uint64                  `handover:"last"`
	// strict is a program of B.02. Without an active replica it cannot use a checkpoint. Those of B.01 can, as in openais.
	strict bool `handover:"strict"`
}

type ckptOpening struct {
	name  []byte `handover:"name"`
	times int    `handover:"times"`
}

// iteration goes over the sections that were there when it began.
type iteration struct {
	checkpoint uint32   `handover:"checkpoint"`
	sections   []string `handover:"sections"`
}

func newCheckpoints(h *Host) *checkpoints {
	s := &checkpoints{host: h, store: ckpt.New()}
	s.clock = clock{host: h, due: s.store.Due, tick: func(now int64) []byte { return ckpt.Request{Op: ckpt.Tick, Now: now}.Append() }}
	return s
}

func (s *checkpoints) state() component.Service { return s.store }

func (s *checkpoints) failure(r message, result cserr.Error) response {
	id, size := r.id()+1, responseHead
	switch r.id() {
	case ckptOpen:
		if size = 48; r.u32(368) == 0 {
			id, size = ckptOpen, 32
		}
	case ckptStatus:
		size = 96
	case ckptRead, ckptSyncAsync:
		size = 32
	case ckptIterate:
		size = 40
	case ckptNext:
		size = 72
	}
	return reply(id, result, size)
}

func (s *checkpoints) of(c *client) *ckptClient {
	if c.own == nil {
		c.own = &ckptClient{opens: make(map[uint32]*ckptOpening), iterations: make(map[uint64]*iteration)}
	}
	return c.own.(*ckptClient)
}

// simple makes a change and answers with its result.
func (s *checkpoints) simple(c *client, r message, change ckpt.Request) {
	change.Now = time.Now().UnixNano()
	c.change(r, change.Append(), func(b []byte) {
		a := parseCkpt(b)
		answer := s.failure(r, a.Error)
		if a.Error == cserr.OK && change.Op == ckpt.Create && len(change.Section) == 0 {
			// The id that was chosen. Our library reads it, that of openais does not.
			answer = append(answer, a.Section...).u32(0, uint32(len(answer)+len(a.Section)))
		}
		c.reply(answer)
	}, nil)
}

func parseCkpt(b []byte) ckpt.Answer {
	a, err := ckpt.ParseAnswer(b)
	if err != nil {
		return ckpt.Answer{Error: cserr.Library}
	}
	return a
}

func (s *checkpoints) request(c *client, r message) {
	switch r.id() {
	case ckptOpen:
		s.open(c, r)
	case ckptClose:
		s.close(c, r)
	case ckptUnlink:
		s.simple(c, r, ckpt.Request{Op: ckpt.Unlink, Name: r.name(16)})
	case ckptRetention:
		s.simple(c, r, ckpt.Request{Op: ckpt.Retain, Time: int64(r.u64(280)), ID: r.u32(288)})
	case ckptActiveReplica:
		s.simple(c, r, ckpt.Request{Op: ckpt.Activate, ID: r.u32(280)})
	case ckptCreate:
		s.section(c, r, ckpt.Request{Op: ckpt.Create, Time: int64(r.u64(288)), ID: r.u32(304)}, r.u32(280), uint64(r.u32(296)), 312)
	case ckptDelete:
		s.section(c, r, ckpt.Request{Op: ckpt.Delete, ID: r.u32(280)}, r.u32(288), 0, 296)
	case ckptExpiration:
		s.section(c, r, ckpt.Request{Op: ckpt.ExpireAt, Time: int64(r.u64(288)), ID: r.u32(296)}, r.u32(280), 0, 304)
	case ckptWrite:
		s.section(c, r, ckpt.Request{Op: ckpt.Write, ID: r.u32(280), Offset: r.u64(296)}, r.u32(288), r.u64(304), 312)
	case ckptOverwrite:
		s.section(c, r, ckpt.Request{Op: ckpt.Overwrite, ID: r.u32(280)}, r.u32(288), uint64(r.u32(296)), 304)
	case ckptSwap:
		id, ok := r.tail(312, uint64(r.u32(288)))
		old, okOld := r.tail(312+len(id), r.u64(296))
		data, okData := r.tail(312+len(id)+len(old), r.u64(304))
		if !ok || !okOld || !okData {
			c.fail(r, cserr.InvalidParam)
			return
		}
		s.simple(c, r, ckpt.Request{Op: ckpt.Swap, ID: r.u32(280), Section: id, Old: old, Data: data})
	case ckptStatus, ckptRead, ckptSync, ckptSyncAsync, ckptIterate:
		s.look(c, r)
	case ckptNext:
		if s.host.server.Current() {
			s.following(c, r)
		} else {
			c.change(r, ckpt.Request{Op: ckpt.Barrier}.Append(), func([]byte) { s.following(c, r) }, nil)
		}
	case ckptIterateEnd:
		delete(s.of(c).iterations, r.u64(16))
		c.fail(r, cserr.OK)
	default:
		c.fail(r, cserr.InvalidParam)
	}
}

// section makes a change of a section, whose id and data are behind the request.
func (s *checkpoints) section(c *client, r message, change ckpt.Request, idLen uint32, size uint64, at int) {
	id, ok := r.tail(at, uint64(idLen))
	if ok {
		change.Data, ok = r.tail(at+len(id), size)
	}
	if !ok {
		c.fail(r, cserr.InvalidParam)
		return
	}
	if x := s.store.Find(change.ID); s.of(c).strict && x != nil && !x.Active {
		c.fail(r, cserr.NotExist)
		return
	}
	change.Section = id
	s.simple(c, r, change)
}

func (s *checkpoints) open(c *client, r message) {
	const create, strict = 4, 1 << 16 // the second one is a flag of our library
	async := r.u32(368) != 0
	s.of(c).strict = r.u32(336)&strict != 0
	answer := func(result cserr.Error, id uint32) {
		if !async {
			c.reply(s.failure(r, result).u32(24, id))
			return
		}
		full := func(result cserr.Error) response {
			return s.failure(r, result).u64(24, r.u64(344)).u64(32, r.u64(360)).u32(40, id)
		}
		// What is wrong with the call is its result too. What the others have found out is not.
		at := cserr.OK
		if result == cserr.InvalidParam || result == cserr.BadFlags {
			at = result
		}
		c.reply(full(at))
		c.tell(full(result))
	}
	if failed := cserr.Error(r.u32(352)); async && failed != cserr.OK {
		answer(failed, 0) // the library has found out already, and wants it as an event
		return
	}
	change := ckpt.Request{Op: ckpt.Open, Name: r.name(16), Now: time.Now().UnixNano()}
	if r.u32(328) != 0 && r.u32(336)&create != 0 {
		change.Attributes = &ckpt.Attributes{
			Flags: ckpt.Flags(r.u32(280)), Size: r.u64(288), Retention: int64(r.u64(296)),
			MaxSections: uint64(r.u32(304)), MaxSectionSize: r.u64(312), MaxSectionID: r.u64(320),
		}
	}
	c.change(r, change.Append(), func(b []byte) {
		a := parseCkpt(b)
		if a.Error == cserr.OK {
			own := s.of(c)
			if own.opens[a.ID] == nil {
				own.opens[a.ID] = &ckptOpening{name: change.Name}
			}
			own.opens[a.ID].times++
		}
		answer(a.Error, a.ID)
	}, func(b []byte) {
		c.send(ckpt.Request{Op: ckpt.Close, ID: parseCkpt(b).ID, Now: time.Now().UnixNano()}.Append())
	})
}

func (s *checkpoints) close(c *client, r message) {
	id := r.u32(280)
	own := s.of(c)
	if o := own.opens[id]; o != nil {
		if o.times--; o.times == 0 {
			delete(own.opens, id)
		}
	}
	s.simple(c, r, ckpt.Request{Op: ckpt.Close, ID: id})
}

// opened is a checkpoint that a client has open.
func (s *checkpoints) opened(c *client, id uint32) *ckpt.Checkpoint {
	o, x := s.of(c).opens[id], s.store.Find(id)
	if o == nil || x == nil || x.Name != string(o.name) {
		return nil
	}
	return x
}

// look answers from the state of this node. If writes are to be on all nodes, it waits until this one has all that were
// answered.
func (s *checkpoints) look(c *client, r message) {
	id := r.u32(280)
	x := s.opened(c, id)
	if x == nil && s.host.server.Current() {
		c.fail(r, cserr.NotExist)
		return
	}
	if s.host.server.Current() && x.Attributes.Flags != ckpt.AllReplicas && r.id() != ckptSync && r.id() != ckptSyncAsync {
		s.answer(c, r, x)
		return
	}
	c.change(r, ckpt.Request{Op: ckpt.Barrier, ID: id}.Append(), func([]byte) {
		if x := s.opened(c, id); x != nil {
			s.answer(c, r, x)
		} else {
			c.fail(r, cserr.NotExist)
		}
	}, nil)
}

func (s *checkpoints) answer(c *client, r message, x *ckpt.Checkpoint) {
	a := x.Attributes
	if s.of(c).strict && !x.Active && r.id() != ckptSyncAsync {
		c.fail(r, cserr.NotExist)
		return
	}
	switch r.id() {
	case ckptStatus:
		b := s.failure(r, cserr.OK).u32(24, uint32(a.Flags)).u64(32, a.Size).u64(40, uint64(a.Retention))
		b.u32(48, uint32(a.MaxSections)).u64(56, a.MaxSectionSize).u64(64, a.MaxSectionID)
		c.reply(b.u32(72, uint32(len(x.Sections))).u32(80, uint32(x.Bytes())).u32(88, x.ID))
	case ckptRead:
		s.read(c, r, x)
	case ckptSync, ckptSyncAsync:
		result := cserr.OK
		if a.Flags&ckpt.AllReplicas != 0 {
			result = cserr.BadOperation
		} else if !x.Active {
			result = cserr.NotExist
		}
		if r.id() == ckptSync {
			c.fail(r, result)
			return
		}
		c.reply(s.failure(r, result).u64(24, r.u64(288)))
		c.tell(reply(ckptSynced, result, 32).u64(24, r.u64(288)))
	case ckptIterate:
		own := s.of(c)
		if len(own.iterations) >= maxIterations {
			c.fail(r, cserr.NoResources)
			return
		}
		own.last++
		own.iterations[own.last] = &iteration{x.ID, chosen(x, r.u32(288), int64(r.u64(296)))}
		c.reply(s.failure(r, cserr.OK).u64(24, own.last).u64(32, a.MaxSectionID))
	}
}

func (s *checkpoints) read(c *client, r message, x *ckpt.Checkpoint) {
	id, ok := r.tail(312, uint64(r.u32(288)))
	section := x.Sections[string(id)]
	offset, size := r.u64(296), r.u64(304)
	switch {
	case !ok:
		c.fail(r, cserr.InvalidParam)
		return
	case section == nil:
		c.fail(r, cserr.NotExist)
		return
	case offset > uint64(len(section.Data)) || s.of(c).strict && size > x.Attributes.MaxSectionSize:
		c.fail(r, cserr.InvalidParam)
		return
	}
	data := section.Data[offset:]
	if size != 0 { // 0: the library takes what comes
		data = data[:min(uint64(len(data)), size)]
	}
	data = data[:min(len(data), maxRead)]
	b := reply(ckptRead+1, cserr.OK, 32+len(data)).u64(24, uint64(len(data)))
	copy(b[32:], data)
	c.reply(b)
}

// chosen are the sections that a program wants to see.
func chosen(x *ckpt.Checkpoint, which uint32, at int64) (list []string) {
	for _, id := range slices.Sorted(maps.Keys(x.Sections)) {
		expires := x.Sections[id].Expires
		switch which {
		case sectionsForever:
			if expires != ckpt.Forever {
				continue
			}
		case sectionsBefore:
			if expires > at {
				continue
			}
		case sectionsAfter:
			if expires < at {
				continue
			}
		case sectionsCorrupted:
			continue // there are none
		}
		list = append(list, id)
	}
	return list
}

// following answers with the next section of an iteration.
func (s *checkpoints) following(c *client, r message) {
	i := s.of(c).iterations[r.u64(16)]
	if i == nil {
		c.fail(r, cserr.BadHandle)
		return
	}
	x := s.opened(c, i.checkpoint)
	if x == nil {
		c.fail(r, cserr.NotExist)
		return
	}
	for len(i.sections) > 0 {
		id := i.sections[0]
		i.sections = i.sections[1:]
		section := x.Sections[id]
		if section == nil {
			continue
		}
		const valid = 1
		b := reply(ckptNext+1, cserr.OK, 72+len(id)).u32(24, uint32(len(id))).u64(40, uint64(section.Expires))
		b.u64(48, uint64(len(section.Data))).u32(56, valid).u64(64, uint64(section.Updated))
		copy(b[72:], id)
		c.reply(b)
		return
	}
	c.fail(r, cserr.NoSections)
}

func (s *checkpoints) hand(c *client, st *handover.State) { st.Value("own", s.of(c)) }
func (s *checkpoints) resume(*client)                     {}

func (s *checkpoints) event(*client, []byte) {}
func (s *checkpoints) gone(*client)          {}

// lost opens again what the client had open. The data are those of the nodes that have gone on.
func (s *checkpoints) lost(c *client) {
	for id, o := range s.of(c).opens {
		for range o.times {
			c.send(ckpt.Request{Op: ckpt.Attach, ID: id, Name: o.name}.Append())
		}
	}
}
