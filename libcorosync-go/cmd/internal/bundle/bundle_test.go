package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"path"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// written returns the files of a bundle, and checks that they and their names are plain text.
func written(t *testing.T, fill func(*Archive)) map[string]string {
	t.Helper()
	var out bytes.Buffer
	a := New(&out, "../h\x1b\u202e\xff")
	fill(a)
	closeErr := a.Close()
	zip, err := gzip.NewReader(&out)
	if err = errors.Join(closeErr, err); err != nil {
		t.Fatal(err)
	}
	invisible := func(r rune) bool { return !unicode.IsGraphic(r) && r != '\n' && r != '\t' }
	files, archive := map[string]string{}, tar.NewReader(zip)
	for h, err := archive.Next(); err == nil; h, err = archive.Next() {
		text, err := io.ReadAll(archive)
		if all := h.Name + string(text); err != nil || !utf8.ValidString(all) || strings.ContainsFunc(all, invisible) || strings.Count(h.Name, "/") != 1 {
			t.Errorf("%q: %q, %v", h.Name, text, err)
		}
		files[path.Base(h.Name)] = string(text)
	}
	return files
}

func TestConfigKeepsItsLines(t *testing.T) {
	var text, want string
	for _, line := range [][2]string{
		{"totem { # SECRET", "totem {"},
		{"token: 3s # SECRET", "\ttoken: 3s [redacted]"},
		{"token: SECRET", "\ttoken: [redacted]"},
		{"key: SECRET", "\tkey: [redacted]"},
		{"", ""},
		{" #key: SECRET", "# [comment]"},
		{"key = SECRET", "# [malformed line]"},
		{"SECRET: SECRET", "\t# [unknown key]"},
		{"key: SECRET{", "\t[redacted] {"},
		{"cluster_name: SECRET", "\t\t# [unknown key]"},
		{"} SECRET", "\t}"},
		{"service {", "service {"},
		{"program: /bin/a -p SECRET", "\tprogram: /bin/a [redacted]"},
		{"}", "}"},
	} {
		text, want = text+line[0]+"\n", want+line[1]+"\n"
	}
	if got := written(t, func(a *Archive) { a.AddConfig(text, nil) })["corosync.conf"]; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestJournal(t *testing.T) {
	const host, daemon = "2026-01-02T03:04:05.000006+0000 n1 ", "corosync[7]:   [MAIN  ] "
	journal := func(line string) map[string]string {
		return written(t, func(a *Archive) { a.addLog("log", journalRecord, host+line, nil) })
	}
	for kept, cut := range map[string]string{
		daemon + "Completed service synchronization":                                        "",
		daemon + "Incident 3: n2 could not be fenced: on node 1: a (line 1): exit status 1": ": SECRET",
		daemon + "f:3: totem.secauth is":                                                    ` "on key: SECRET"`,
		"corosync[7]: parser error: f:3: Can't store key":                                   ` "totem.key SECRET"`,
		"corosync[7]: goroutine 1 [running, locked to thread]:":                             "",
		"corosync[7]:         daemon/loop/loop.go:12 +0x1f":                                 "",
		"systemd[1]: corosync.service: Main process exited, code=killed":                    "",
	} {
		if got := journal(kept + cut)["log"]; strings.TrimSuffix(strings.TrimSpace(got), " [redacted]") != host+kept {
			t.Errorf("%q, want %q", got, kept)
		}
	}
	for _, line := range []string{
		"corosync[8]: + run -p SECRET", "corosync[8]: [NOTICE] SECRET", "corosync[8]: panic: SECRET", "app[8]:   [MAIN  ] SECRET",
		"systemd[1]: corosync.service: Ignoring invalid environment assignment 'export A=SECRET'",
	} {
		if got := journal(line); got["log"] != "[unrecognized lines: 1]\n" || !strings.Contains(got["omitted.txt"], "log: unrecognized lines: 1") {
			t.Errorf("%q: %q", line, got)
		}
	}
}

func FuzzControlCharactersStayText(f *testing.F) {
	f.Add("totem {\ncluster_name: ü\xff\x1b\n}\r\x00\x7f\u009b\u202e\U000e0041\"\\ #")
	f.Fuzz(func(t *testing.T, text string) {
		files := written(t, func(a *Archive) {
			a.AddConfig(text, errors.New(text))
			a.AddReport("report", text, nil)
			a.AddJSON("json", map[string]string{text: text})
			a.addLog("log", fileRecord, "[1] n1 corosyncinfo    [MAIN  ] "+text, nil)
		})
		if !json.Valid([]byte(files["json"])) || !strings.HasPrefix(files["log"], "[1] n1") {
			t.Errorf("%q", files)
		}
	})
}
