package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/wire"
)

type warningCounter struct {
	noLog
	n int
}

func (l *warningCounter) Warningf(string, ...any) { l.n++ }

func TestWarningsAreRateLimited(t *testing.T) {
	var w warnings
	var malformed, byteOrder warningCounter
	for d := time.Millisecond; d < 2*time.Minute; d += time.Second / 4 {
		w.malformed(&malformed, instant(d), nil, wire.ErrMagic)
		w.byteOrder(&byteOrder, instant(d), 2)
	}
	expect(t, "malformed", malformed.n, 120)
	expect(t, "byte order", byteOrder.n, 2)
}
