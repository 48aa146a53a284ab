//go:build system

package netns

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"
)

// Faults below the token timeout evict nobody, so every member must name the faulty node, and no other.
func TestRepeatedStallsNameTheNode(t *testing.T) {
	t.Parallel()
	const outage = 1500 * time.Millisecond
	pause := func(c *Cluster) { c.Node(2).Pause(); time.Sleep(time.Second); c.Node(2).Resume() }
	unplug := func(c *Cluster) { c.SetLink(0, 2, false); time.Sleep(outage); c.SetLink(0, 2, true) }
	cut := func(groups ...[]int) func(*Cluster) {
		return func(c *Cluster) { c.Partition(groups...); time.Sleep(outage); c.Heal() }
	}
	for name, x := range map[string]struct {
		nodes int
		fault func(*Cluster)
		want  []int
	}{
		"pause":          {2, pause, []int{2}},
		"carrier":        {2, unplug, []int{2}},
		"undecidable":    {2, cut([]int{1}, []int{2}), nil},
		"weighted votes": {3, cut([]int{1}, []int{2, 3}), []int{1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status := BuildGo(t, "libcorosync-go/cmd/corosync-status")
			c := New(t, Options{Nodes: x.nodes, Transport: Knet, TokenMS: -1, Daemon: GoDaemon(t)})
			(&incidentLab{t: t}).edit(c.Nodes, "name: n1\n", "name: n1\nquorum_votes: 3\n")
			c.UpAndFormed(formTimeout)
			for range 4 {
				time.Sleep(2 * time.Second)
				x.fault(c)
			}
			type finding struct {
				ID    string
				Nodes []int
			}
			for _, n := range c.Nodes {
				c.Eventually(patience, func() error {
					var list []finding
					out, _ := n.Try(status, "--check", "--json")
					if err := json.Unmarshal([]byte(out), &list); err != nil {
						return err
					}
					list = slices.DeleteFunc(list, func(f finding) bool { return f.ID != "repeated-stalls" })
					if len(list) != 1 || !slices.Equal(list[0].Nodes, x.want) {
						return fmt.Errorf("%s reports %v, want the nodes %v", n.Name, list, x.want)
					}
					return nil
				})
			}
		})
	}
}
