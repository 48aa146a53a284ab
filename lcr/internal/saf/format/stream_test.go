package format

import (
	"bytes"
	"io"
	"testing"
	"testing/iotest"
)

type streamer interface {
	Snapshot() (io.Reader, error)
	Restore(io.Reader) error
}

// A streamed snapshot has the state at its beginning, whatever is changed while it is read.
func TestStreamsAreIsolated(t *testing.T) {
	for _, name := range []string{"evt", "msg"} {
		s := scenarios[name]
		for i := range s.steps {
			state := s.empty()
			for _, step := range s.steps[:i] {
				step.apply(state)
			}
			want := save(t, state)
			r, err := state.(streamer).Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			for _, step := range s.steps[i:] {
				step.apply(state)
			}
			if err := state.(streamer).Restore(iotest.OneByteReader(r)); err != nil || !bytes.Equal(save(t, state), want) {
				t.Errorf("%s: the snapshot after %d steps has changed (%v)", name, i, err)
			}
		}
	}
}
