package incident

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// FuzzFile continues a stored history. Clients can decode all of it, and the next start reads it without loss.
func FuzzFile(f *testing.F) {
	text, err := os.ReadFile("testdata/incidents-v1")
	if err != nil {
		f.Fatal(err)
	}
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	for line := range bytes.Lines(rest) {
		f.Add(first, bytes.TrimSpace(line))
	}
	f.Fuzz(func(t *testing.T, first, rest []byte) {
		var l, again Loaded
		_ = l.decode(append([][]byte{first}, bytes.Split(rest, []byte("\n"))...)) // the readable lines are used
		r := start(&l)
		r.form([]totem.NodeID{1, 2, 3}, []totem.NodeID{2, 3}, nil)
		for _, from := range []uint32{2, 3} {
			r.Receive(from, []byte(`{"from":0,"to":9999,"final":true,"facts":[{"kind":"died","node":2}]}`))
		}
		for _, line := range r.Incidents(0) {
			if err := json.Unmarshal(line, new(ipcmsg.Incident)); err != nil {
				t.Fatalf("a client receives %q: %v", line, err)
			}
		}
		if err := again.decode(r.lines()); err != nil || len(again.history.records) != len(r.records) {
			t.Fatalf("%d of %d incidents are read back: %v", len(again.history.records), len(r.records), err)
		}
	})
}

// FuzzFenceResult checks that a valid result of the fencing service is recorded once, as printable text of bounded length.
func FuzzFenceResult(f *testing.F) {
	for _, cause := range []string{ipcmsg.CauseFenced, ipcmsg.CauseFenceFailed, ipcmsg.CauseFenceConfirmed} {
		msg, _ := json.Marshal(ipcmsg.FenceResult{Node: 2, Ring: 8, Cause: cause, Detail: "fence_ipmilan: \x1b[1moff\n"})
		f.Add(msg)
	}
	f.Fuzz(func(t *testing.T, msg []byte) {
		var result ipcmsg.FenceResult
		if json.Unmarshal(msg, &result) != nil {
			return
		}
		r := start(&Loaded{})
		want := len(r.records)
		if first, second := r.Fenced(result), r.Fenced(result); first && second {
			want++
		}
		text := strings.Join(r.records[len(r.records)-1].Evidence, "")
		if len(r.records) != want || len(text) > 4096 || strings.ContainsAny(text, "\r\n\x1b") {
			t.Errorf("%d incidents, want %d; the last has %q", len(r.records), want, text)
		}
	})
}
