package pg

import (
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

// smallMessages collects what Preview is meant to show.
type smallMessages []string

func (s *smallMessages) show(group string, msg []byte, _ bool) {
	*s = append(*s, group+" "+string(msg))
}

func (s *smallMessages) Deliver(group string, _ totem.NodeID, msg []byte, foreign bool) {
	if len(msg) <= previewMax {
		s.show(group, msg, foreign)
	}
}

func packFrames(t *testing.T, size int, messages ...string) (frames [][]byte) {
	t.Helper()
	p := newPG(t, size)
	for _, m := range messages {
		if err := p.Queue(GroupExec, 0, [][]byte{[]byte(m)}); err != nil {
			t.Fatal(err)
		}
	}
	for p.Flush(); !p.Idle(); p.Flush() {
		frame := make([]byte, size)
		n, _, _ := p.Next(frame, false)
		frames = append(frames, frame[:n])
	}
	return frames
}

// The padding moves the small messages across the frame boundaries. Any number of frames may have been received already.
func TestPreviewShowsWhatWillBeDelivered(t *testing.T) {
	const size = 200
	for length := size; length < 2*size; length++ {
		padding := strings.Repeat("x", length)
		frames := packFrames(t, size, padding, "the first request", padding, "the second request", "last")
		for received := range frames {
			for lag := 1; lag <= 3; lag++ {
				var earlier, shown, delivered smallMessages
				p := newPG(t, size)
				for _, frame := range frames[:received] {
					p.Receive(1, frame, false, &earlier)
				}
				for batch := range slices.Chunk(frames[received:], lag) {
					for _, frame := range batch {
						p.Preview(1, frame[:len(frame)-1], false, shown.show)
						p.Preview(1, frame, false, shown.show)
					}
					for _, frame := range batch {
						p.Receive(1, frame, false, &delivered)
					}
				}
				if !slices.Equal(shown, delivered) || len(earlier)+len(delivered) != 3 {
					t.Fatalf("padding %d, from frame %d, lag %d: shown %q, delivered %q", length, received, lag, shown, delivered)
				}
			}
		}
	}
}
