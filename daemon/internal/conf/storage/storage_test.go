package storage

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFormatVersion1(t *testing.T) {
	s := Store{Disk: OS{}, StateDir: "testdata/v1"}
	record, err := s.Load()
	must(t, err)
	want := Record{1, 5, Revision{3, 0xab}, Revision{5, 0xcd}, "00ff", &Switch{
		Crypto{"nss", "aes256", "sha256", []byte("old")}, Crypto{"nss", "aes128", "sha512", []byte("new")},
	}, nil, nil}
	if !reflect.DeepEqual(record, want) {
		t.Errorf("the record is %+v", record)
	}
	entry := api.Entry{ID: "3", Time: time.Date(2026, 12, 31, 12, 0, 0, 0, time.UTC), Author: "node1", Summary: "key rotate", Applied: true, Text: []byte("# file\n")}
	if history, err := s.History(entry.Text, time.Time{}, "3"); err != nil || !reflect.DeepEqual(history, []api.Entry{entry}) {
		t.Errorf("the history is %+v: %v", history, err)
	}
}

func TestDamagedFilesAreNamed(t *testing.T) {
	for content, want := range map[string]string{`{"vers`: "is damaged", `{"version":2}`: "format version 2"} {
		s := Store{Disk: OS{}, StateDir: t.TempDir()}
		for _, path := range []string{s.RecordPath(), s.historyPath("0000000001-1.json"), s.historyPath("README")} {
			must(t, s.Disk.Create(path, []byte(content), ""))
		}
		if _, err := s.Load(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", content, err)
		}
		if history, _ := s.History([]byte("x"), time.Time{}, ""); len(history) != 2 || !strings.Contains(history[0].Summary, want) {
			t.Errorf("%s: %+v", content, history)
		}
	}
}

func TestInstallKeepsLinksModesAndLateEdits(t *testing.T) {
	dir := t.TempDir()
	s := Store{Disk: OS{}, Conf: filepath.Join(dir, "link"), KeyFile: filepath.Join(dir, "key"), StateDir: dir}
	target := filepath.Join(dir, "target")
	must(t, os.WriteFile(target, []byte("# old\n"), 0o600))
	must(t, os.Chmod(target, 0o644))
	must(t, os.Symlink(target, s.Conf))
	must(t, os.WriteFile(s.KeyFile, []byte("old"), 0o400))
	c := &Change{Entry: api.Entry{Text: []byte("# new\n"), Applied: true}, Key: []byte("# new\n"), Running: []byte("# old\n"), Record: Record{Staged: Revision{1, 1}}}
	must(t, s.Stage(c))
	must(t, os.WriteFile(target, []byte("# late\n"), 0o600))
	must(t, s.Install(c))
	for path, mode := range map[string]os.FileMode{target: 0o644, s.KeyFile: 0o400, s.RecordPath(): 0o600} {
		info, err := os.Lstat(path)
		must(t, err)
		if data, _ := os.ReadFile(path); info.Mode() != mode || path != s.RecordPath() && string(data) != "# new\n" {
			t.Errorf("%s has mode %v and %q", path, info.Mode(), data)
		}
	}
	if history, _ := s.History(c.Entry.Text, time.Time{}, "0.1"); len(history) != 3 || string(history[1].Text) != "# late\n" {
		t.Errorf("the history is %+v", history)
	}
}

func TestStamp(t *testing.T) {
	for version, want := range map[string]string{"0": "0", "3": "8", "7": "8", "20": "20"} {
		file := func(v string) []byte { return []byte("totem {\r\n  config_version: " + v + "\r\n}\r\n") }
		text, err := Stamp(file(version), Revision{12, 0xab}, 7)
		if err != nil || RevisionOf(text) != (Revision{12, 0xab}) || Digest(text) != Digest(file(want)) {
			t.Errorf("config_version %s gives %q: %v", version, text, err)
		}
	}
}
