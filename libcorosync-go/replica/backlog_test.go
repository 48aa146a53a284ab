package replica

import (
	"io"
	"testing"
)

// countedLog completes nothing by itself.
type countedLog struct{ records, images int }

func (l *countedLog) Append([]byte)   { l.records++ }
func (l *countedLog) Reset(io.Reader) { l.images++ }

type emptyState struct{ State }

func (emptyState) Save() ([]byte, error) { return nil, nil }

// An image replaces the backlog as soon as the disk responds, but a second one waits for the first.
func TestBacklogOfHungDisk(t *testing.T) {
	var log countedLog
	m := NewWith(Member{1, 1}, emptyState{}, nil, Options{Log: &log, Store: struct{ Store }{}, Limits: Limits{Unstored: 950}})
	for _, step := range []struct {
		stored uint64
		want   countedLog
	}{{0, countedLog{10, 0}}, {0, countedLog{20, 1}}, {10, countedLog{20, 1}}, {11, countedLog{30, 2}}} {
		m.Stored(step.stored)
		for range 100 {
			m.log(make([]byte, 100))
		}
		if log != step.want {
			t.Fatalf("after %d completed calls: %+v, want %+v", step.stored, log, step.want)
		}
	}
}
