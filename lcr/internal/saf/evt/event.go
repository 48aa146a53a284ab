package evt

import (
	"bytes"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

// MaxPatterns is how many an event has.
const MaxPatterns = 1024

// Event is what a program has published.
type Event struct {
	ID        uint64   `handover:"ID"`
	Node      uint32   `handover:"Node"`
	Publisher []byte   `handover:"Publisher"`
	Priority  uint8    `handover:"Priority"`  // 0 is the highest, 3 the lowest
	Retention int64    `handover:"Retention"` // ns
	Published int64    `handover:"Published"` // ns since 1970
	Patterns  [][]byte `handover:"Patterns"`
	Data      []byte   `handover:"Data"`
}

func (e *Event) append(w *pack.Writer) {
	w.Uint(e.ID, uint64(e.Node), uint64(e.Priority), uint64(e.Retention), uint64(e.Published))
	w.Bytes(e.Publisher)
	w.Uint(uint64(len(e.Patterns)))
	for _, p := range e.Patterns {
		w.Bytes(p)
	}
	w.Bytes(e.Data)
}

func parseEvent(in *pack.Reader) *Event {
	e := &Event{ID: in.Uint(), Node: uint32(in.Uint()), Priority: uint8(in.Uint() & 3), Retention: int64(in.Uint()), Published: int64(in.Uint())}
	e.Publisher = in.Bytes()
	for range in.CountUpTo(MaxPatterns) {
		e.Patterns = append(e.Patterns, in.Bytes())
	}
	e.Data = in.Bytes()
	return e
}

func (e *Event) cost() int {
	const each = 128
	n := each + len(e.Publisher) + len(e.Data)
	for _, p := range e.Patterns {
		n += each + len(p)
	}
	return n
}

// Kind says what a filter compares.
type Kind uint32

// The values of SaEvtEventFilterTypeT.
const (
	Prefix  Kind = 1
	Suffix  Kind = 2
	Exact   Kind = 3
	PassAll Kind = 4
)

// Filter is a condition for one pattern of an event.
type Filter struct {
	Kind Kind   `handover:"Kind"`
	Text []byte `handover:"Text"`
}

// Match compares the filters with the patterns of an event, the first with the first. What has no partner is not compared.
func Match(filters []Filter, e *Event) bool {
	for i, f := range filters[:min(len(filters), len(e.Patterns))] {
		p, ok := e.Patterns[i], false
		switch f.Kind {
		case Prefix:
			ok = bytes.HasPrefix(p, f.Text)
		case Suffix:
			ok = bytes.HasSuffix(p, f.Text)
		case Exact:
			ok = bytes.Equal(p, f.Text)
		case PassAll:
			ok = true
		}
		if !ok {
			return false
		}
	}
	return true
}
