package evt

import (
	"bytes"
	"io"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/lcr/internal/saf/stream"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	b := bytes.NewBuffer(make([]byte, 0, s.bytes+bytes.MinRead))
	_, err := b.ReadFrom(s.freeze())
	return b.Bytes(), err
}

// Load implements replica.State.
func (s *State) Load(saved []byte) error { return s.Restore(bytes.NewReader(saved)) }

// Snapshot implements replica.Streamer. It shares the events with the state, which never modifies them.
func (s *State) Snapshot() (io.Reader, error) { return s.freeze(), nil }

// frozen is a kept event in a snapshot.
type frozen struct {
	event *Event
	until int64
}

func (f frozen) append(w *pack.Writer) {
	w.Uint(uint64(f.until))
	f.event.append(w)
}

func (s *State) freeze() *stream.Snapshot {
	w := new(stream.Snapshot)
	w.Uint(s.last, uint64(s.due), uint64(len(s.ids)))
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		c := s.ids[id]
		w.Uint(id)
		w.Bytes([]byte(c.name))
		w.Bool(c.unlinked)
		w.Uint(uint64(len(c.by)))
		for _, by := range slices.SortedFunc(maps.Keys(c.by), replica.Client.Compare) {
			w.Uint(uint64(by.Node), by.Number, uint64(c.by[by]))
		}
		events := make([]frozen, 0, c.kept.count)
		for k := range c.kept.all() {
			events = append(events, frozen{k.Event, k.until})
		}
		stream.List(w, events, frozen.append)
	}
	return w
}

// Restore implements replica.Streamer.
func (s *State) Restore(r io.Reader) error {
	s.clear()
	in := stream.NewDecoder(r)
	s.last, s.due = in.Uint(), int64(in.Uint())
	for range in.Items() {
		c := &channel{id: in.Uint(), name: string(in.Bytes()), unlinked: in.Bool(), by: make(map[replica.Client]int)}
		for range in.Items() {
			by := replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}
			s.setOpens(c, by, int(in.Uint()))
		}
		for range in.Items() {
			until := int64(in.Uint())
			s.keep(c, restoreEvent(in), until)
		}
		if s.ids[c.id] = c; !c.unlinked {
			s.names[c.name] = c
		}
	}
	return in.Verify(s.invariants, s.Snapshot)
}

// restoreEvent is parseEvent for a stream.
func restoreEvent(in *stream.Decoder) *Event {
	e := &Event{ID: in.Uint(), Node: uint32(in.Uint()), Priority: uint8(in.Uint() & 3), Retention: int64(in.Uint()), Published: int64(in.Uint())}
	e.Publisher = in.Bytes()
	for i := range in.Items() {
		if i == MaxPatterns {
			break // Verify fails
		}
		e.Patterns = append(e.Patterns, in.Bytes())
	}
	e.Data = in.Bytes()
	return e
}
