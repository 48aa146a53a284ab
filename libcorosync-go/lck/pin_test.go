package lck_test

import (
	"errors"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

func TestPinDefersTheRelease(t *testing.T) {
	ctx, holder := start(t)
	_, rival := start(t)
	lock := take(t, ctx, holder, "pinned", lck.Exclusive)
	_, unpin, err := lock.Pin()
	if err != nil {
		t.Fatal(err)
	}
	_ = holder.Close()
	<-lock.Lost()
	if _, err := rival.TryLock(ctx, "pinned", lck.Exclusive); !errors.Is(err, lck.ErrHeld) {
		t.Fatalf("TryLock of a pinned lock: %v", err)
	}
	if _, _, err := lock.Pin(); !errors.Is(err, lck.ErrLost) {
		t.Errorf("Pin of a lost lock: %v", err)
	}
	unpin()
	take(t, ctx, rival, "pinned", lck.Exclusive)
}
