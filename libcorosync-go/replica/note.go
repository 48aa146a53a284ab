package replica

// Release 1bd4f04 refuses unknown records and fields, and must read these logs and images after a rollback. So protocol 3
// stores its data as notes, in places where that release parses them without effect:
//
//	in an event's record  the upper bits of the head: one more than the number of unapplied events before it
//	in the log            a mark whose vouched list is noteMagic, a kind and the note; the real mark follows it
//	in an image           a first held event: an adoption by no member, whose change is the note
const (
	noteMagic      = 0x33_65_74_6f_6e_70_65_72
	unappliedShift = 24
)

// The kinds of notes in the log.
const (
	noteNumbering = 1 + iota // a numbering
	notePlacement            // unapplied events, tip, identity, tipAt, cuts
	noteLineage              // the same, a session and a lineage
)

// numbering predicts the token and the origin of the next event, so that only the exceptions are stored.
type numbering struct {
	token  uint64
	origin *Origin
}

func (e *entry) numbering() numbering { return numbering{e.token, e.origin} }

// assign numbers an event.
func (n *numbering) assign(e *entry) {
	if e.token, e.origin = n.token, n.origin; n.token != 0 {
		n.token++
	}
}

func (n numbering) append(b []byte) []byte {
	if n.origin == nil {
		return appendNumbers(b, n.token, 0)
	}
	return appendList(appendList(appendNumbers(b, n.token, 1, n.origin.Ring), n.origin.Nodes), n.origin.Members)
}

func readNumbering(in *reader) numbering {
	n := numbering{token: in.u64()}
	if in.u64() != 0 {
		n.origin = &Origin{Ring: in.u64(), Nodes: readList[uint32](in), Members: readList[uint32](in)}
	}
	return n
}

// logNote takes a note whose length is a multiple of 8.
func (m protocol3) logNote(kind uint64, note []byte) {
	k := m.marked
	k.vouched = []uint64{noteMagic, kind}
	for in := (reader{b: note}); len(in.b) > 0; {
		k.vouched = append(k.vouched, in.u64())
	}
	m.log(markRecord(k, 0))
	m.log(markRecord(m.marked, 0))
}

// logPlaced places the next event, which has its token.
func (m protocol3) logPlaced() {
	e := &m.held[m.placed]
	if m.options.Log != nil {
		if n := e.numbering(); m.next == nil || *m.next != n {
			m.next = new(numbering)
			*m.next = n
			m.logNote(noteNumbering, n.append(nil))
		}
		m.next.assign(e)
	}
	m.placed, m.lastPlaced = m.placed+1, e.label()
	m.logEvent(e, uint64(m.placed))
}

func (m protocol3) logPlacement(withLineage bool) {
	if m.options.Log == nil {
		return
	}
	note := appendCuts(appendNumbers(nil, uint64(m.placed), m.tip, m.identity, m.tipAt), m.cuts)
	if withLineage {
		m.logNote(noteLineage, appendList(appendNumbers(note, m.loggedSession), m.lineage))
	} else {
		m.logNote(notePlacement, note)
	}
}

// replayMark also reads notes. It ignores the kinds and the trailing fields of later releases.
func (m protocol3) replayMark(k mark) bool {
	if len(k.vouched) < 2 || k.vouched[0] != noteMagic {
		m.marked = k
		return true
	}
	in := reader{b: appendNumbers(nil, k.vouched[2:]...)}
	switch kind := k.vouched[1]; kind {
	case noteNumbering:
		n := readNumbering(&in)
		m.next = &n
	case notePlacement, noteLineage:
		m.applyAllBut(in.u64())
		m.tip, m.identity, m.tipAt, m.cuts = in.u64(), in.u64(), in.u64(), readCuts(&in)
		if kind == noteLineage {
			m.replaying, m.lineage = in.u64(), readList[uint64](&in)
		}
	}
	return !in.bad
}

// replayEvent adds an event, and applies those that had been applied when it was logged. unapplied includes the event.
func (m *Machine) replayEvent(e entry, unapplied uint64) {
	if unapplied > 0 && m.next != nil {
		m.next.assign(&e)
	}
	m.held, m.bytes = append(m.held, e), m.bytes+len(e.change)
	m.placed, m.lastPlaced = len(m.held), e.label()
	m.applyAllBut(unapplied)
}

func (m *Machine) applyAllBut(unapplied uint64) {
	if n := uint64(len(m.held)); n > unapplied {
		m.apply(int(n - unapplied))
	}
}

// note encodes the placement of an image, and the numbering of its events.
func (h *image) note() entry {
	p := h.placement
	b := appendCuts(appendNumbers(p.applied.append(h.stamp.append(nil)), p.identity, p.tipAt), p.cuts)
	b = p.lastApplied.append(p.lastPlaced.append(b))
	var next numbering
	for _, e := range h.held {
		if e.numbering() == next {
			b = appendNumbers(b, 0)
		} else {
			next = e.numbering()
			b = next.append(appendNumbers(b, 1))
		}
		next.assign(&e)
	}
	return entry{kind: kindAdopt, number: noteMagic, change: b}
}

// takeNote removes the note from the events of an image. It returns false if the note is malformed.
func (h *image) takeNote() bool {
	if len(h.held) == 0 || h.held[0].kind != kindAdopt || h.held[0].number != noteMagic {
		return true
	}
	in := reader{b: h.held[0].change}
	if h.held = h.held[1:]; readStamp(&in) != h.stamp { // release 1bd4f04 has passed it on with more events
		return !in.bad
	}
	h.placement = &placement{applied: readStamp(&in), identity: in.u64(), tipAt: in.u64(), cuts: readCuts(&in)}
	h.placement.lastPlaced, h.placement.lastApplied = readLabel(&in), readLabel(&in)
	var next numbering
	for i := range h.held {
		if in.u64() != 0 {
			next = readNumbering(&in)
		}
		next.assign(&h.held[i])
	}
	return !in.bad
}
