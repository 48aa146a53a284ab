package incident

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// stillLoop runs no timers, so only Close writes the file.
type stillLoop struct{}

func (stillLoop) Now() clock.Instant                      { return 1 }
func (stillLoop) After(time.Duration, func()) clock.Timer { return stillLoop{} }
func (stillLoop) NewAlarm(func()) clock.Alarm             { return stillLoop{} }
func (stillLoop) Next(func())                             {}
func (stillLoop) OnTurnEnd(func())                        {}
func (stillLoop) Set(clock.Instant)                       {}
func (stillLoop) Stop()                                   {}

func start(l *Loaded) *Recorder {
	r := New(Env{Self: 1, Turns: stillLoop{}, Wall: time.Now, Log: logsys.Discard(), Progress: func() srp.Progress { return srp.Progress{Since: 1} },
		Monitor: new(pathmon.Monitor), Requested: func() {}}, l)
	r.Configure(Timeouts{Token: time.Second}, map[uint32]string{1: "a", 2: "b"})
	r.Start()
	r.form([]totem.NodeID{1}, nil, nil)
	return r
}

func (r *Recorder) form(members, joined, left []totem.NodeID) {
	r.Confchg(&totem.Configuration{Type: totem.TransitionalConfiguration, Left: left})
	r.Confchg(&totem.Configuration{Type: totem.RegularConfiguration, Ring: totem.RingID{Rep: 1, Seq: r.ring.Seq + 4}, Members: members, Joined: joined})
}

func write(t *testing.T, dir string, lines ...[]byte) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, ipcmsg.IncidentFile), bytes.Join(lines, []byte("\n")), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The file of version 1 is read whole: every field of it survives a revision.
func TestVersion1(t *testing.T) {
	text, err := os.ReadFile("testdata/incidents-v1")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, text)
	l := Load(dir, "")
	lines := bytes.Split(bytes.TrimSpace(text), []byte("\n"))
	if l.problem != nil || len(l.history.records) != len(lines)-1 || l.run.previous.Ring == 0 {
		t.Fatalf("%v, %d records", l.problem, len(l.history.records))
	}
	for i, rec := range l.history.records {
		rec.encoded = nil
		var before, after map[string]any
		if err := json.Unmarshal(lines[i+1], &before); err != nil || json.Unmarshal(rec.encode(), &after) != nil {
			t.Fatal(err)
		}
		for key, value := range before {
			want, _ := json.Marshal(value)
			if got, _ := json.Marshal(after[key]); !bytes.Equal(got, want) {
				t.Errorf("incident %d, %s: %s, want %s", rec.ID, key, got, want)
			}
		}
	}
}

func TestUnreadableFileIsKept(t *testing.T) {
	for text, records := range map[string]int{"{\"version\":2}\n{\"id\":1}": 0, "{\"version\":1}\n{\"id\":1}\n{\"id\n{\"id\":3}": 2, "\x00\x00": 0} {
		dir := t.TempDir()
		write(t, dir, []byte(text))
		l := Load(dir, "")
		kept, err := os.ReadFile(l.path + ".unreadable")
		if l.problem == nil || len(l.history.records) != records || err != nil || string(kept) != text {
			t.Errorf("%q: %v, %d records, kept %q", text, l.problem, len(l.history.records), kept)
		}
	}
}

func TestOversizedFileIsKept(t *testing.T) {
	const head = "{\"version\":1}\n"
	for _, text := range []string{head + strings.Repeat("{}\n", 2*maxLines), head + strings.Repeat("\n", maxFileSize) + "{}"} {
		dir := t.TempDir()
		write(t, dir, []byte(text))
		l := Load(dir, "")
		if kept, err := os.ReadFile(l.path + ".unreadable"); l.problem == nil || len(l.history.records) >= maxLines || string(kept) != text {
			t.Errorf("%d bytes: %v, %d records; kept %d bytes: %v", len(text), l.problem, len(l.history.records), len(kept), err)
		}
	}
}

func TestEndOfThePreviousRun(t *testing.T) {
	for want, end := range map[string]func(r *Recorder, marker string){
		ipcmsg.CauseDaemonCrash: func(*Recorder, string) {},
		ipcmsg.CauseHostReboot:  func(_ *Recorder, marker string) { _ = os.Remove(marker) },
		ipcmsg.CauseCleanStop:   func(r *Recorder, _ string) { r.Close(wire.Departure{Reason: wire.DepartureStopped}) },
		ipcmsg.CauseUnknown:     func(r *Recorder, _ string) { r.Release() }, // a downgrade
	} {
		dir := t.TempDir()
		marker := filepath.Join(dir, "marker")
		r := start(Load(dir, marker))
		end(r, marker)
		write(t, dir, r.lines()...)
		if last := start(Load(dir, marker)).records[1]; last.Cause != want {
			t.Errorf("%s, want %s", last.Summary, want)
		}
	}
	dir := t.TempDir()
	r := start(Load(dir, ""))
	r.run.Boot.ID = "another"
	write(t, dir, r.lines()...)
	if r = start(Load(dir, "")); r.run.Boot.ID != "" && r.records[1].Cause != ipcmsg.CauseHostReboot {
		t.Errorf("with another boot ID: %s", r.records[1].Summary)
	}
}

func TestHistoryIsBounded(t *testing.T) {
	r := start(Load(t.TempDir(), ""))
	for range 2 * maxChanges {
		r.form([]totem.NodeID{1, 2}, []totem.NodeID{2}, nil)
		r.Announced(2, wire.Departure{Reason: wire.DepartureCrashed})
		r.form([]totem.NodeID{1}, nil, []totem.NodeID{2})
	}
	for range 2 * maxNearMisses {
		r.nearMiss(&outage{began: 1}, time.Second)
	}
	all := string(bytes.Join(r.Incidents(0), nil))
	if len(r.records) != maxChanges+maxJoins+maxNearMisses || strings.Count(all, "b left: daemon crash") != maxChanges {
		t.Errorf("%d records, %d crashes", len(r.records), strings.Count(all, "b left: daemon crash"))
	}
}

// A daemon of another implementation may have run in between, so an account must not explain later departures.
func TestAccountExplainsOneDeparture(t *testing.T) {
	r := start(&Loaded{})
	for range 2 {
		r.form([]totem.NodeID{1, 2}, []totem.NodeID{2}, nil)
		r.form([]totem.NodeID{1}, nil, []totem.NodeID{2})
	}
	r.Receive(2, []byte(`{"from":8,"to":99,"final":true,"facts":[{"kind":"died","node":2}]}`))
	if first, second := r.records[2], r.records[4]; first.Cause != ipcmsg.CauseDaemonCrash || second.Cause != ipcmsg.CauseUnknown {
		t.Errorf("%s; %s", first.Summary, second.Summary)
	}
}

func FuzzReceive(f *testing.F) {
	f.Add([]byte(`{"from":8,"to":12,"final":true,"facts":[{"kind":"silent","node":2,"peer":1,"ms":9,"text":"\u001b"}]}`))
	f.Add([]byte(`{"from":12,"near_miss":true,"outage_ms":700,"facts":[{"kind":"paused","node":2,"ms":600}]}`))
	f.Fuzz(func(t *testing.T, msg []byte) {
		r := start(&Loaded{})
		r.form([]totem.NodeID{1, 2}, []totem.NodeID{2}, nil)
		r.form([]totem.NodeID{1}, nil, []totem.NodeID{2})
		r.Receive(2, msg)
		for _, rec := range r.records {
			if text := rec.Summary + strings.Join(rec.Evidence, ""); len(rec.Basis.Others) > maxFacts+totem.MaxNodes || strings.Contains(text, "\x1b") {
				t.Errorf("%+v", rec)
			}
		}
	})
}
