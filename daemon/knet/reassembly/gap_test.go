package reassembly

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/packet"
)

func TestGapBetweenFragments(t *testing.T) {
	for name, c := range map[string]struct {
		first, second, ping uint16 // the incarnations of the fragments, and the number in a Ping between them
		gap                 time.Duration
		complete            bool
	}{
		"slow link":              {1, 1, 7, 2 * time.Second, true},
		"overtaken ping":         {1, 1, 5, 2 * time.Second, true},
		"immediate restart":      {1, 2, 7, 0, false},
		"libknet on a slow link": {0, 0, 7, 2 * time.Second, true},
		"libknet restarts":       {0, 0, 5, time.Second, false},
		"abandoned":              {1, 1, 7, time.Minute, false},
	} {
		p := New(new(Pool))
		if _, err := p.Data(moment, &packet.DataHeader{Seq: 6, Fragments: 1, Incarnation: c.first}, []byte("x")); err != nil {
			t.Fatal(err)
		}
		now := moment.Add(time.Minute)
		_, _ = p.Data(now, &packet.DataHeader{Seq: 7, Fragments: 2, Fragment: 1, Incarnation: c.first}, []byte("a"))
		p.Ping(c.ping, true)
		got, err := p.Data(now.Add(c.gap), &packet.DataHeader{Seq: 7, Fragments: 2, Fragment: 2, Incarnation: c.second}, []byte("b"))
		if (string(got) == "ab") != c.complete {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestPeerReplacedWithoutIncarnation(t *testing.T) {
	p := New(new(Pool))
	for i, want := range []bool{true, false, false, false, true, false} {
		_, err := p.Data(moment.Add(time.Duration(i)*time.Second), &packet.DataHeader{Seq: 6, Fragments: 1}, []byte("x"))
		if (err == nil) != want {
			t.Errorf("after %d s: %v", i, err)
		}
	}
}
