//go:build timing

package interop

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// movedWithin is how soon a resource runs elsewhere after the daemon under it has died. Pacemaker itself takes nearly all of it.
const movedWithin = 3 * time.Second

// TestPacemakerTakesOver kills the daemon under a resource, with default timeouts:
//
//	n1, n2 (C or ours), n3 (ours, with the resource): pacemaker on corosync
//
// Without a guardian the others know after 7.5 s that they have to do something.
func TestPacemakerTakesOver(t *testing.T) {
	needPacemaker(t)
	netns.Need(t, "crm_attribute", "crm_resource")
	harness.Admit(t)
	for _, transport := range []string{netns.UDPU, netns.Knet} {
		each(t, []mix{"ccg", "ggg"}, func(t *testing.T, m mix) {
			p := pacemaker{netns.New(t, netns.Options{
				Nodes: 3, TokenMS: -1, Transport: transport, Daemons: m.daemons(t, 3),
				Totem: []netns.KV{{Key: "crash_notification", Value: "on"}},
			}), t, ""}
			p.UpAndFormed(formTimeout)
			for id := 1; id <= 3; id++ {
				p.start(id)
			}
			p.waitOnline(true, 1, 2, 3)
			p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "false")
			p.Node(1).Exec("cibadmin", "-C", "-o", "resources", "-X", dummyXML)
			p.waitStarted("dummy", func(int) bool { return true }, 1, 2, 3)
			if !p.active("dummy", 3) {
				p.Node(1).Exec("crm_resource", "--move", "-r", "dummy", "-N", "n3")
			}
			p.waitStarted("dummy", func(id int) bool { return id == 3 }, 1, 2, 3)
			p.Node(1).Exec("crm_resource", "--wait")

			begin := time.Now()
			p.Node(3).Kill()
			p.Eventually(pacemakerTimeout, func() error {
				if !p.active("dummy", 1) && !p.active("dummy", 2) {
					return fmt.Errorf("the resource runs nowhere")
				}
				return nil
			})
			took := time.Since(begin)
			t.Logf("%s: the resource runs elsewhere after %v", transport, took)
			if took > movedWithin {
				t.Errorf("the resource runs elsewhere only after %v", took)
			}
		})
	}
}
