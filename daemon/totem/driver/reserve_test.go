package driver

import (
	"errors"
	"testing"

	"github.com/corosync-go/corosync/daemon/logsys"
)

// reservingHost completes writes only in thaw.
type reservingHost struct {
	disk    MemStore
	store   *ReservingStore
	pending []func()
}

func (h *reservingHost) boot(t *testing.T) uint64 {
	t.Helper()
	h.pending = nil
	h.store = &ReservingStore{Disk: &h.disk, Log: logsys.Discard(),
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

func TestReservationOutlastsAHungDisk(t *testing.T) {
	var h reservingHost
	seq := h.boot(t)
	for range 3 {
		for range 256 {
			seq += 4
			h.use(t, seq)
		}
		next := h.boot(t)
		if next < seq {
			t.Fatalf("restart at %x after ring %x", next, seq)
		}
		seq = next
	}
}

func TestRingIDsFit32BitsAfterAMillionCrashes(t *testing.T) {
	var h reservingHost
	for range 1000 {
		h.use(t, h.boot(t)+9)
		h.thaw()
	}
	if seq := h.boot(t); 1000*seq >= 1<<32 {
		t.Errorf("1000 crashes have used %d numbers", seq)
	}
}

func TestReservationIsRenewedAfterAnError(t *testing.T) {
	var h reservingHost
	h.boot(t)
	const jump, last = 1 << 60, 1<<60 + reserveBlock
	h.disk.Err = errors.New("read-only")
	h.use(t, jump)
	h.thaw()
	h.disk.Err = nil
	h.store.Renew(func() {})
	h.thaw()
	h.use(t, last)
	if stored, seq := h.disk.Seq, h.boot(t); stored < last || seq < last {
		t.Errorf("the disk has %x, and the restart is at %x", stored, seq)
	}
}

func TestOrderlyExitSkipsNoRingID(t *testing.T) {
	var h reservingHost
	h.use(t, h.boot(t)+5)
	h.store.Release()
	h.thaw()
	if seq := h.boot(t); seq != 5 {
		t.Errorf("restart at %x", seq)
	}
}
