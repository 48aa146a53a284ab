package status

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestServiceProblems(t *testing.T) {
	views := healthy()
	for _, v := range views[:2] {
		v.Keys["runtime.components.kv.problem"] = "waiting for node 3, which may have a later state"
		v.Keys["runtime.components.fine.problem"] = ""
	}
	views[2].Keys["runtime.components.a.problem"] = "not responding"
	views[2].Keys["runtime.components.b.problem"] = "disk full"
	c := assemble(views, 1, noon)
	c.Findings = c.check()
	if len(c.Findings) != 3 || len(c.Findings[0].Nodes) != 2 {
		t.Fatalf("findings %+v", c.Findings)
	}
	var out strings.Builder
	c.Text(&out)
	if err := json.NewEncoder(&out).Encode(c); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"service-waiting: service kv is waiting for c\n", "corosync-cfgtool --force-primary kv\n",
		"service-hung: service a on c is not responding\n", "service-problem: service b on c: disk full\n",
		`"service_problems":[{"service":"kv","problem":"waiting for node 3, which may have a later state","waiting_for":[3]}]`,
		`{"service":"a","problem":"not responding","waiting_for":[]}`,
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}

func TestProblemsWithReasons(t *testing.T) {
	for text, want := range map[string]string{
		"waiting for an administrator, because each copy is damaged": "service-waiting",
		"not responding: process 7 cannot be killed":                 "service-hung",
	} {
		views := healthy()
		views[0].Keys["runtime.components.kv.problem"] = text
		if got := assemble(views, 1, noon).check(); len(got) != 1 || got[0].ID != want {
			t.Errorf("%s: got %+v, want %s", text, got, want)
		}
	}
}
