//go:build system

package netns

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// One program sees all nodes from any of them, and finds nothing on a healthy cluster. Then each fault
// is made on purpose, and named.
func TestStatus(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool", "corosync-cfgtool")
	tool := BuildGo(t, "libcorosync-go/cmd/corosync-status")
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, Daemon: GoDaemon(t)})
	c.Start()
	c.WaitRing(patience)
	c.WaitQuorate(patience, true)
	c.linksUp() // the ring needs one of them only

	findings := func(id int) (ids []string) {
		t.Helper()
		out, _ := c.Node(id).Try(tool, "--check", "--json") // the exit status says whether there are any
		var list []struct{ ID, What, Why, Do string }
		if err := json.Unmarshal([]byte(out), &list); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		for _, f := range list {
			if f.What == "" || f.Why == "" || f.Do == "" {
				t.Errorf("%+v", f)
			}
			ids = append(ids, f.ID)
		}
		return ids
	}
	expect := func(id int, want ...string) {
		t.Helper()
		var got []string
		c.Eventually(patience, func() error {
			got = findings(id)
			for _, w := range want {
				if !slices.Contains(got, w) {
					return &missing{w, got}
				}
			}
			if len(want) == 0 && len(got) > 0 {
				return &missing{"nothing", got}
			}
			return nil
		})
	}
	// Where the machine forbids real-time priority, or sbd is installed, the findings say so.
	home := findings(1)
	if len(slices.DeleteFunc(home, func(id string) bool { return id == "no-realtime" || id == "watchdog-short" || id == "slow-disk" })) > 0 {
		t.Errorf("a healthy cluster has findings: %v", home)
	}
	text := c.Node(2).Exec(tool)
	for _, part := range []string{"quorum, 3 of 3 nodes", "LINK 0", "LINK 1", "n3"} {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
	t.Log(text)

	c.SetLink(1, 3, false)
	expect(1, "link-down")
	c.SetLink(1, 3, true)

	conf := filepath.Join(c.Node(2).Dir(), "etc", "corosync.conf")
	old, err := os.ReadFile(conf)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(conf, []byte(strings.Replace(string(old), "totem {", "totem {\n\ttoken_retransmits_before_loss_const: 7", 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	c.Node(2).Exec(BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "-R")
	expect(3, "settings-differ")

	c.Partition([]int{1}, []int{2, 3})
	c.WaitQuorate(patience, false, 1)
	expect(1, "no-quorum", "cut-off")
	expect(2, "node-missing")
	c.Heal()
	c.WaitRing(patience)
	for range 2 {
		c.Partition([]int{1}, []int{2, 3})
		c.WaitRing(patience, 2, 3)
		c.Heal()
		c.WaitRing(patience)
	}
	expect(2, "restless")
}

type missing struct {
	want string
	got  []string
}

func (m *missing) Error() string { return "no " + m.want + " among " + strings.Join(m.got, " ") }
