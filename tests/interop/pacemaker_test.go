//go:build system

package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestPacemaker leads a Pacemaker cluster through what administrators see: all
// online, a resource starts, moves away from standby, survives the death of
// the daemon under it and of the whole node, stops in a minority, recovers.
func TestPacemaker(t *testing.T) {
	t.Parallel()
	needPacemaker(t)
	netns.Need(t, "crm_attribute", "crm_standby")
	// Of three: cg is two C and one of ours, gc the other way round.
	for nodes, mixes := range map[int][]mix{3: inLong([]mix{"gc"}, "c", "g", "cg"), 5: {"g", "cg"}} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			if nodes > 3 {
				harness.Require(t, harness.Long)
			}
			each(t, mixes, func(t *testing.T, m mix) {
				netns.SkipControl(t, m.daemons(t, nodes)...)
				t.Parallel()
				pacemakerScenario(t, nodes, m, "")
			})
		})
	}
	t.Run("libraries", func(t *testing.T) {
		dir := netns.BuildLibraries(t)
		each(t, inLong([]mix{"g"}, "c"), func(t *testing.T, m mix) {
			t.Parallel()
			pacemakerScenario(t, 3, m, dir)
		})
	})
}

func pacemakerScenario(t *testing.T, nodes int, m mix, libs string) {
	p := pacemaker{netns.New(t, netns.Options{Nodes: nodes, Daemons: m.daemons(t, nodes)}), t, libs}
	t.Cleanup(func() {
		if t.Failed() {
			for _, n := range p.Nodes {
				if b, err := os.ReadFile(filepath.Join(n.Dir(), "log/pacemaker/pacemaker.log")); err == nil {
					l := strings.Split(string(b), "\n")
					t.Logf("%s pacemaker.log ends:\n%s", n.Name, strings.Join(l[max(0, len(l)-15):], "\n"))
				}
			}
		}
	})
	var all []int
	for id := 1; id <= nodes; id++ {
		all = append(all, id)
	}
	but := func(x int) []int {
		return slices.DeleteFunc(slices.Clone(all), func(id int) bool { return id == x })
	}
	p.UpAndFormed(formTimeout)
	for _, id := range all {
		p.start(id)
	}
	p.waitOnline(true, all...)
	checkLibraries(t, m, libs, p.Nodes...)

	p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "false")
	p.Node(1).Exec("cibadmin", "-C", "-o", "resources", "-X", dummyXML)
	anywhere := func(int) bool { return true }
	on := p.waitStarted("dummy", anywhere, all...)

	// Standby moves it.
	p.Node(1).Exec("crm_standby", "-N", fmt.Sprintf("n%d", on), "-v", "on")
	from := on
	on = p.waitStarted("dummy", func(id int) bool { return id != from }, all...)
	p.Node(1).Exec("crm_standby", "-N", fmt.Sprintf("n%d", from), "-D")

	// The daemon beneath it dies: Pacemaker there gives up, the others take over.
	from = on
	p.Node(from).Kill()
	p.waitOnline(true, but(from)...)
	on = p.waitStarted("dummy", func(id int) bool { return id != from }, but(from)...)
	p.Node(from).PowerOff()
	p.Node(from).Start()
	p.WaitRing(formTimeout)
	p.start(from)
	p.waitOnline(true, all...)

	// The whole node dies.
	from = on
	p.Node(from).PowerOff()
	p.waitOnline(true, but(from)...)
	on = p.waitStarted("dummy", func(id int) bool { return id != from }, but(from)...)
	p.Node(from).Start()
	p.WaitRing(formTimeout)
	p.start(from)
	p.waitOnline(true, all...)

	// Cut off in a minority it stops there and starts in the majority.
	from = on
	p.Partition([]int{from}, but(from))
	p.WaitRing(formTimeout, but(from)...)
	on = p.waitStarted("dummy", func(id int) bool { return id != from }, but(from)...)
	p.Eventually(pacemakerTimeout, func() error {
		if p.active("dummy", from) {
			return fmt.Errorf("dummy still runs on n%d, which has no quorum", from)
		}
		return nil
	})
	p.Heal()
	p.WaitRing(formTimeout)
	p.waitOnline(true, all...)
	p.waitStarted("dummy", anywhere, all...)
}
