package incident

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Release 0.4.0 wrote this file, with each kind, cause and fact that it introduced. Never replace it.
func TestIncidentsOfRelease4(t *testing.T) {
	text, err := os.ReadFile("testdata/incidents-0.4.0")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, text)
	l, lines := Load(dir, ""), bytes.Split(bytes.TrimSpace(text), []byte("\n"))[1:]
	if l.problem != nil || len(l.history.records) != len(lines) {
		t.Fatalf("%v, %d records", l.problem, len(l.history.records))
	}
	var names []string
	for i, rec := range l.history.records {
		rec.encoded = nil
		var before, after map[string]any
		if err := json.Unmarshal(lines[i], &before); err != nil || json.Unmarshal(rec.encode(), &after) != nil {
			t.Fatal(err)
		}
		for key, value := range before {
			if !reflect.DeepEqual(after[key], value) {
				t.Errorf("incident %d, %s: %v, want %v", rec.ID, key, after[key], value)
			}
		}
		cause, nodes := rec.Cause, slices.Clone(rec.Nodes)
		if rec.revise(1, func(id uint32) string { return fmt.Sprint("n", id) }); rec.Cause != cause || !slices.Equal(rec.Nodes, nodes) {
			t.Errorf("incident %d: the facts now mean %s at %v, not %s at %v", rec.ID, rec.Cause, rec.Nodes, cause, nodes)
		}
		names = append(names, rec.Kind, rec.Cause)
		for _, d := range rec.Left {
			names = append(names, d.Cause)
		}
		for _, f := range rec.facts() {
			names = append(names, "fact "+string(f.Kind))
		}
	}
	want := []string{
		ipcmsg.IncidentStall, ipcmsg.IncidentQuorumLoss,
		ipcmsg.CauseHighLatency, ipcmsg.CauseUnreliable, ipcmsg.CauseRelayLost, ipcmsg.CauseSlowSync, ipcmsg.CauseVotesChanged,
	}
	for _, kind := range []factKind{factQuarantined, factSlow, factRelayLost, factLagging, factSyncing, factForming} {
		want = append(want, "fact "+string(kind))
	}
	for _, name := range want {
		if !slices.Contains(names, name) {
			t.Errorf("the file has no %q", name)
		}
	}
}
