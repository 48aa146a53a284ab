package ctl

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// fakeDaemon commits every change whose base is current.
type fakeDaemon struct {
	t     *testing.T
	text  []byte
	stdin string
	rival []byte      // is committed just before the next change
	stuck api.Outcome // is the outcome of all changes
	// history, unless nil, gets each change, and the file its revision.
	history []api.Entry
}

func (d *fakeDaemon) commit(summary string) {
	id := fmt.Sprint(len(d.history) + 1)
	d.text = must(editor.Set(d.text, api.RevisionKey, id+"-a"))
	d.history = append(d.history, api.Entry{ID: id, Summary: summary, Applied: true, Text: d.text})
}

func (d *fakeDaemon) call(_ context.Context, r api.Request) (api.Response, error) {
	if r.Op == api.OpState {
		revision, _ := revisionOf(d.text)
		state := &api.State{Text: d.text, Digest: string(d.text), Revision: revision, Nodes: []api.Node{{Name: "n1"}, {Name: "n$(x)"}}}
		return api.Response{Outcome: api.Done, State: state}, nil
	}
	if r.Op == api.OpHistory {
		entries := slices.DeleteFunc(slices.Clone(d.history), func(e api.Entry) bool { return r.Entry != "" && e.ID != r.Entry })
		return api.Response{Outcome: api.Done, History: entries}, nil
	}
	if d.rival != nil && !r.DryRun {
		d.text, d.rival = d.rival, nil
	}
	switch cause := []api.Finding{{Text: "the cause\x1b[2J"}}; {
	case d.stuck != "":
		return api.Response{Outcome: d.stuck, Errors: cause, Plan: &api.Plan{Risks: cause}}, nil
	case r.Base != string(d.text):
		return api.Response{Outcome: api.Conflict}, nil
	case !r.DryRun:
		d.text = r.Text
		if d.history != nil {
			d.commit(r.Summary)
		}
	}
	return api.Response{Outcome: api.Done}, nil
}

func (d *fakeDaemon) run(code int, line string) string {
	d.t.Helper()
	var out strings.Builder
	s := session{output: output{stdout: &out, stderr: &out}, stdin: strings.NewReader(d.stdin), call: d.call}
	if got := s.execute(d.t.Context(), strings.Split(line, " ")); got != code {
		d.t.Errorf("%s: exit code %d, want %d:\n%s", line, got, code, &out)
	}
	return out.String()
}

func (d *fakeDaemon) runJSON(code int, line string) (r report) {
	d.t.Helper()
	if out := d.run(code, line+" --json"); json.Unmarshal([]byte(out), &r) != nil {
		d.t.Errorf("%s: not one JSON document: %s", line, out)
	}
	return r
}

func TestOptionsWorkAnywhere(t *testing.T) {
	d := fakeDaemon{t: t, text: testFile(1)}
	for _, line := range []string{"--dry-run config set a.b=-5", "config set a.b=-5 --dry-run", "config set a.b --dry-run -5"} {
		if r := d.runJSON(exitOK, line); !r.DryRun || !strings.Contains(r.Diff, "+    b: -5") || value(d.text, "a.b") != "" {
			t.Errorf("%s: %+v", line, r)
		}
	}
}

func TestUsageErrors(t *testing.T) {
	d := fakeDaemon{t: t, text: testFile(1)}
	for _, line := range []string{"--json", "frob", "config", "config frob", "config set", "config set a.b", "config set a.b=1 --dryrun",
		"key rotate now", "remove a b", "invite --expires soon", "invite --port 70000", "completion csh", "join x --dry-run"} {
		if r := d.runJSON(exitUsage, line); r.Error == "" {
			t.Errorf("%s: %+v", line, r)
		}
	}
	d.run(exitUsage, "config show --json=maybe")
	d.run(exitUsage, "join x --link")
}

func TestOutcomesNameTheirCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for outcome, code := range map[api.Outcome]int{api.Refused: 1, api.NeedsForce: 3, api.Reverted: 4, api.Busy: 5, api.Uncertain: 6} {
			d := fakeDaemon{t: t, text: testFile(1), stuck: outcome}
			if out := d.run(code, "config set a.b=1"); !strings.Contains(out, "the cause?[2J") || strings.Contains(out, "\x1b") {
				t.Errorf("%s: %q", outcome, out)
			}
			if r := d.runJSON(code, "key rotate"); r.Outcome != outcome {
				t.Errorf("%s: %+v", outcome, r)
			}
		}
	})
}

func TestConcurrentChangeSurvives(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("VISUAL", "echo a.mine: 1 >>")
	for line, code := range map[string]int{"config set a.mine=1": exitOK, "config apply -": exitBusy, "config edit": exitBusy} {
		d := fakeDaemon{t: t, text: testFile(1), rival: testFile(1, "a.theirs=1"), stdin: string(testFile(1, "a.mine=1"))}
		r := d.runJSON(code, line)
		if value(d.text, "a.theirs") == "" || (value(d.text, "a.mine") != "") != (code == exitOK) {
			t.Errorf("%s:\n%s", line, d.text)
		}
		if line == "config edit" && (len(r.Kept) != 1 || value(must(os.ReadFile(r.Kept[0])), "a.mine") == "") {
			t.Errorf("the edit is lost: %+v", r)
		}
	}
}

func TestStaleFileNeedsForce(t *testing.T) {
	d := fakeDaemon{t: t}
	stamp := func(text []byte, n int) []byte {
		return must(editor.Set(text, api.RevisionKey, fmt.Sprint(n, "-a")))
	}
	d.text, d.stdin = stamp(testFile(2), 10), string(stamp(testFile(3), 9))
	if r := d.runJSON(exitNeedsForce, "config apply -"); r.Diff == "" || strings.Contains(r.Diff, "config_revision") {
		t.Errorf("diff: %s", r.Diff)
	}
	d.run(exitOK, "config apply - --force")
	d.text = stamp(d.text, 11)
	d.run(exitOK, "config apply -")
}

func TestInlineKeyIsHiddenAndPreserved(t *testing.T) {
	key := strings.Repeat("secret", 30)
	d := fakeDaemon{t: t, text: testFile(1, inlineKey, key)}
	d.stdin = d.run(exitOK, "config show") + "# more\n"
	out := d.stdin + d.run(exitOK, "config apply -") + d.run(exitOK, "config set --dry-run totem.key=new"+key)
	d.stdin = "syntax error\n" + string(testFile(1, inlineKey, "other"+key))
	if out += d.run(exitOK, "config diff -"); strings.Contains(out, "secret") || value(d.text, inlineKey) != key {
		t.Errorf("output:\n%s\nfile:\n%s", out, d.text)
	}
}

func TestApplyRefusesOtherFiles(t *testing.T) {
	for text, cause := range map[string]string{
		"": "empty", "\xfa\x01secret": "not a corosync.conf", "\xff\xfet\x00": "UTF-16", strings.Repeat("#\n", api.MaxText): "too large",
	} {
		d := fakeDaemon{t: t, text: testFile(1), stdin: text}
		if r := d.runJSON(exitFailure, "config apply - --force"); !strings.Contains(r.Error, cause) || r.Diff != "" {
			t.Errorf("want %s: %+v", cause, r)
		}
	}
}

func TestCompletion(t *testing.T) {
	d := fakeDaemon{t: t}
	for line, want := range map[string]string{
		"in": "init invite incidents", "--json config s": "show set", "remove ": "n1", "remove n1 --f": "--force", "join --link ": "",
		"config set totem.token_w": "totem.token_warning=", "config unset node.n1.ring1": "node.n1.ring1_addr", "key rotate -- ": "",
	} {
		if got := strings.ReplaceAll(d.run(exitOK, completeCommand+" "+line), "\n", " "); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func TestEveryOptionIsDocumented(t *testing.T) {
	page, d := string(must(os.ReadFile("../../../../../packaging/man/corosyncctl.8"))), fakeDaemon{t: t}
	var check func(string, []*cli.Command)
	check = func(parent string, commands []*cli.Command) {
		for _, c := range commands {
			path := parent + c.Name
			if check(path+" ", c.Subcommands); !strings.Contains(page, " "+path) {
				t.Errorf("the manual lacks %s", path)
			}
			if c.SkipFlagParsing {
				continue
			}
			help, offered := d.run(exitOK, path+" --help"), d.run(exitOK, completeCommand+" "+path+" -")
			for _, f := range c.Flags {
				if name := "-" + f.Names()[0]; !strings.Contains(page, ".It Fl "+name) || !strings.Contains(help, name) || !strings.Contains(offered, name) {
					t.Errorf("the manual, the help or the completion lacks %s -%s", path, name)
				}
			}
		}
	}
	check("", new(session).app().Commands)
}
