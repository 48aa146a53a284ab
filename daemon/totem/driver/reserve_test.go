package driver

import (
	"errors"
	"math/rand"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/logsys"
)

// reservingHost completes writes only in thaw.
type reservingHost struct {
	disk    MemStore
	store   *ReservingStore
	pending []func()
}

func (h *reservingHost) boot(t *testing.T, now time.Time) uint64 {
	t.Helper()
	h.pending = nil
	h.store = &ReservingStore{Disk: &h.disk, Wall: func() time.Time { return now }, Log: logsys.Discard(),
		Offload: func(work, then func()) { h.pending = append(h.pending, func() { work(); then() }) }}
	seq, err := h.store.Load()
	if err != nil {
		t.Fatal(err)
	}
	return seq
}

func (h *reservingHost) use(t *testing.T, seq uint64) {
	t.Helper()
	if err := h.store.Store(seq); err != nil || len(h.pending) > 1 {
		t.Fatalf("%d writes in progress: %v", len(h.pending), err)
	}
}

func (h *reservingHost) thaw() {
	for len(h.pending) > 0 {
		write := h.pending[0]
		h.pending = h.pending[1:]
		write()
	}
}

var reserveEpoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func TestNoRingIDIsReusedAfterAHungDisk(t *testing.T) {
	for _, crashEvery := range []int{2, 1000, 1 << 30} { // of the peer
		random, now := rand.New(rand.NewSource(1)), reserveEpoch
		var hung, peer reservingHost
		seq := max(hung.boot(t, now), peer.boot(t, now))
		for range 3 {
			for range 50_000 {
				if now = now.Add(time.Millisecond); random.Intn(crashEvery) == 0 {
					now = now.Add(time.Second)
					seq = max(seq, peer.boot(t, now.Add(time.Second))) // its clock is ahead
				}
				seq += 4
				hung.use(t, seq)
				peer.use(t, seq)
				peer.thaw()
			}
			now = now.Add(2 * time.Second)
			next := hung.boot(t, now)
			if next < seq {
				t.Fatalf("restart at %x after ring %x", next, seq)
			}
			seq = next
		}
	}
}

func TestReservationNeedsNoClock(t *testing.T) {
	var h reservingHost
	h.boot(t, reserveEpoch)
	const jump, last = 1 << 60, 1<<60 + reserveBlock
	h.disk.Err = errors.New("read-only")
	h.use(t, jump)
	h.thaw()
	h.disk.Err = nil
	h.store.Renew(func() {})
	h.thaw()
	h.use(t, last)
	if stored, seq := h.disk.Seq, h.boot(t, time.Time{}); stored < last || seq < last {
		t.Errorf("the disk has %x, and the restart is at %x", stored, seq)
	}
}

func TestOrderlyExitSkipsNoRingID(t *testing.T) {
	var h reservingHost
	h.use(t, h.boot(t, reserveEpoch)+5)
	h.store.Release()
	h.thaw()
	if seq := h.boot(t, reserveEpoch); seq != 5 {
		t.Errorf("restart at %x", seq)
	}
}
