//go:build cluster

package netns

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
)

func carelessServices(t *testing.T, names ...string) (sections string) {
	for _, name := range names {
		sections += fmt.Sprintf("service {\nname: %s\ndurable: yes\nprogram: %s\n}\n", name, BuildGo(t, "tests/netns/testdata/careless"))
	}
	return sections
}

func TestCrashingServiceIsReported(t *testing.T) {
	t.Parallel()
	l := newSupervisionLab(t, Options{TokenMS: -1, Tail: carelessServices(t, "crashing")})
	l.await(1, 2, "service crashing on n1, n2, n3 keeps exiting (exit status 2)", l.status, "--nagios")
	l.Node(2).WaitLog("service crashing: panic: last words", 0, patience)

	n := l.Node(1)
	n.Exec(l.cfgtool, "--unload", "crashing")
	l.await(1, 1, "service-failed: service crashing on n2, n3 ", l.status, "--check")
	n.Exec(l.cfgtool, "--replace") // the new daemon continues to read the standard error
	l.signalService(1, "QUIT")
	n.WaitLog("service kv: SIGQUIT", 0, patience)
}

func TestDifferentReplicasAreReported(t *testing.T) {
	t.Parallel()
	l := newSupervisionLab(t, Options{Tail: carelessServices(t, "correct", "unordered", "diverging")})
	l.Node(3).WaitLog("service diverging: this replica differs from that on node 1 and node 2", 0, 3*time.Minute)
	l.await(1, 1, "replicas-differ: service diverging has a different state on n3\n", l.status, "--check")

	var status struct {
		Components []struct {
			Name, State      string
			Durable          bool
			Differing, Bytes int
			Commit           int `json:"commit_us"`
		}
	}
	l.Eventually(patience, func() error {
		out, _ := l.Node(2).Try(l.status, "--json")
		if err := json.Unmarshal([]byte(out), &status); err != nil || len(status.Components) != 12 {
			return fmt.Errorf("want 12 components in %s", out)
		}
		for _, c := range status.Components {
			if c.State != "running" || c.Bytes == 0 || c.Durable == (c.Name == "kv") || c.Durable && c.Commit == 0 || c.Differing > 0 != (c.Name == "diverging") {
				return fmt.Errorf("%+v", c)
			}
		}
		return nil
	})
	if out := l.Node(1).Exec(l.cmapctl, "-m", "stats", "stats.components.correct."); !regexp.MustCompile(`comparisons \(u64\) = [1-9]`).MatchString(out) {
		t.Errorf("the correct service was not compared:\n%s", out)
	}
	for _, n := range l.Nodes {
		if log := n.ReadLog(); strings.Count(log, "this replica differs") != strings.Count(log, "diverging: this replica differs") {
			t.Errorf("a false report:\n%s", log)
		}
	}
}
