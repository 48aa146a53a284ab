package driver

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

func (*script) Sequenced() bool                     { return false }
func (*script) AwaitingSafe()                       {}
func (*script) SuspendShortcuts(clock.Instant) bool { return true }

type sequencedScript struct {
	*script
	wakes int
}

func (*sequencedScript) Sequenced() bool      { return true }
func (s *sequencedScript) Wake(clock.Instant) { s.wakes++ }

func TestOnlyStreamsAreBatched(t *testing.T) {
	const messages, interval = 1000, 50 * time.Microsecond
	r := newRig(t)
	m := &sequencedScript{script: r.m}
	r.m.deadline, r.d.machine = clock.Never, m
	send := func() (atOnce bool) {
		before := m.wakes
		if err := r.d.Multicast("a", totem.Agreed, [][]byte{{1}}); err != nil {
			t.Fatal(err)
		}
		r.w.RunFor(interval)
		return m.wakes > before
	}
	for range messages {
		send()
	}
	if most := tuning.QuickWakes + 1 + int(messages*interval/tuning.StreamRotation); m.wakes > most {
		t.Errorf("a stream takes %d frames, want at most %d", m.wakes, most)
	}
	r.w.RunFor(time.Second)
	delayed := 0
	for m.wakes = 0; m.wakes < messages; {
		if before := m.wakes; !send() {
			delayed++
			if r.w.RunFor(tuning.StreamRotation); m.wakes == before {
				t.Fatal("a message waits for too long")
			}
		}
	}
	if delayed > messages/tuning.QuickWakes {
		t.Errorf("%d messages of a client that waits for each are delayed", delayed)
	}
}
