package sim

import (
	"bytes"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// A node whose probes lost their trailer would quarantine its healthy peers for ever.
func TestByteOrderConversionKeepsTrailers(t *testing.T) {
	cancel := wire.NoRing(1)
	plain := cancel.Append(nil)
	if h, err := wire.ParseHeader(swapped(plain)); err != nil || !h.Foreign {
		t.Errorf("a frame without a trailer was not converted: %+v, %v", h, err)
	}
	probe := (&wire.Health{Round: 7}).Append(plain)
	if got := swapped(probe); !bytes.Equal(got, probe) {
		t.Errorf("probe %x became %x", probe, got)
	}
}
