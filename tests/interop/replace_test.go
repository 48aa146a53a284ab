//go:build system || timing

package interop

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// usual are lines that Pacemaker writes by the clock: it compares the nodes' data, and looks at the load of the machine.
var usual = regexp.MustCompile(`\((cib_process_ping|throttle_\w+|pcmk__procfs_pid_of)\)`)

// TestReplaceUnderPacemaker replaces each daemon while Pacemaker runs a resource on it and every node sends, on two encrypted links.
// Pacemaker writes no line in its log. With -tags timing each is replaced a hundred times, and the pauses are measured that
// clients see.
func TestReplaceUnderPacemaker(t *testing.T) {
	t.Parallel()
	needPacemaker(t)
	netns.Need(t, "crm_attribute")
	rounds, measure := 2, harness.Has(harness.Timing)
	if measure {
		rounds = 100
	}
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	p := pacemaker{netns.New(t, netns.Options{Nodes: 3, Links: 2, Transport: netns.Knet, Daemon: netns.GoDaemon(t), Totem: []netns.KV{
		{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"},
		{Key: "key", Value: strings.Repeat("0123456789abcdef", 8)}}}), t, ""}
	p.UpAndFormed(pacemakerTimeout)
	for id := 1; id <= 3; id++ {
		p.start(id)
	}
	p.waitOnline(true, 1, 2, 3)
	p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "false")
	p.Node(1).Exec("cibadmin", "-C", "-o", "resources", "-X", dummyXML)
	on := p.waitStarted("dummy", func(int) bool { return true }, 1, 2, 3)
	p.Node(1).Exec("crm_resource", "--wait")
	first := p.started(on)
	log := func(id int) string {
		b, err := os.ReadFile(filepath.Join(p.Node(id).Dir(), "log/pacemaker/pacemaker.log"))
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	var before [4]int
	for id := 1; id <= 3; id++ {
		before[id] = len(log(id))
	}
	recorders := p.RecordAll(netns.Load{Rate: 1000, Size: "64:4000"})
	p.WaitGroup(pacemakerTimeout)
	begin := time.Now()
	for range rounds {
		for id := 1; id <= 3; id++ {
			if out := p.Node(id).Exec(cfgtool, "--replace"); !strings.Contains(out, "done: ") {
				t.Fatalf("n%d: %s", id, out)
			}
		}
	}
	t.Logf("%d replacements in %v", 3*rounds, time.Since(begin).Round(time.Millisecond))
	for id := 1; id <= 3; id++ {
		var said string
		for line := range strings.Lines(log(id)[before[id]:]) {
			if !usual.MatchString(line) {
				said += line
			}
		}
		if said != "" {
			t.Errorf("Pacemaker on n%d says:\n%s", id, said)
		}
	}
	if now := p.started(on); now != first {
		t.Errorf("dummy was started again on n%d: its state is %q, was %q", on, now, first)
	}
	for _, r := range recorders {
		if !r.Proc().Running() {
			t.Errorf("the client on %s has ended", r.Node.Name)
		}
	}
	p.Settle(pacemakerTimeout)
	p.Judge(history.Options{Settled: true})
	for _, r := range recorders {
		r.Pauses(3*rounds, measure)
	}
}
