package faults

import (
	"cmp"
	"slices"
	"time"
)

// The writer of a scenario is active from WriterLead before each episode, for WriterTime. It submits a write of
// WriterSize bytes WriterPause after the previous one has returned.
const (
	WriterLead  = 200 * ms
	WriterTime  = 700 * ms
	WriterPause = 2 * ms
	WriterSize  = 100
)

// Span is a period, counted from the start of the first fault.
type Span struct{ From, To time.Duration }

// Length returns the duration of the span.
func (s Span) Length() time.Duration { return s.To - s.From }

// Passing reports whether the faults end before the scenario does.
func (s Scenario) Passing() bool { return s.Length > 0 }

// Episodes returns the periods in which the faults apply.
func (s Scenario) Episodes() (spans []Span) {
	for i := range time.Duration(s.Repeats + 1) {
		spans = append(spans, Span{i * s.Period, i*s.Period + cmp.Or(s.Length, s.Duration)})
	}
	return spans
}

// Disturbances returns the episodes without the periods in which all faults are in their working phase. It merges
// those that are at most gap apart.
func (s Scenario) Disturbances(gap time.Duration) (merged []Span) {
	var spans []Span
	for _, e := range s.Episodes() {
		for _, f := range s.Faults {
			for at := e.From; at < e.To; at += cmp.Or(f.Period, e.Length()) {
				spans = append(spans, Span{at, min(at+cmp.Or(f.Down, e.Length()), e.To)})
			}
		}
	}
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	for _, next := range spans {
		if last := len(merged) - 1; last >= 0 && next.From <= merged[last].To+gap {
			merged[last].To = max(merged[last].To, next.To)
		} else {
			merged = append(merged, next)
		}
	}
	return merged
}
