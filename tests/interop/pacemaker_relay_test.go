//go:build system

package interop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// nullFencing is a fence device that only reports success.
const nullFencing = `<primitive id="fence" class="stonith" type="null"><instance_attributes id="fence-attributes">
<nvpair id="fence-hosts" name="hostlist" value="n1 n2 n3 n4"/></instance_attributes></primitive>`

// Pacemaker runs with fencing on four nodes while paths between them fail. The last row shows that it does fence without relays.
func TestPacemakerOverRelays(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	needPacemaker(t)
	netns.Need(t, "stonith_admin", "fence_legacy", "stonith")
	for _, row := range []struct {
		name, relay string
		drops       map[int][]int // the senders that each node does not receive from
	}{
		{"pair", "auto", map[int][]int{1: {2}, 2: {1}}},
		{"one way", "auto", map[int][]int{2: {1}}},
		{"square", "auto", map[int][]int{1: {2}, 2: {1}, 3: {4}, 4: {3}}},
		{"star", "auto", map[int][]int{2: {3, 4}, 3: {2, 4}, 4: {2, 3}}},
		{"pair without relay", "off", map[int][]int{1: {2}, 2: {1}}},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			// Load can change the token's route, and a broken path beside that route evicts nobody.
			shortcuts := map[string]string{"auto": "on", "off": "off"}[row.relay]
			p := pacemaker{netns.New(t, netns.Options{Nodes: 4, TokenMS: -1, Transport: netns.Knet, Daemon: netns.GoDaemon(t), Totem: []netns.KV{
				{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: strings.Repeat("k", 128)},
				{Key: "knet_relay", Value: row.relay}, {Key: "token_shortcuts", Value: shortcuts},
			}}), t, ""}
			ring := p.UpAndFormed(pacemakerTimeout)
			for id := 1; id <= 4; id++ {
				p.writeCIB(id, quickCIB)
				p.start(id)
			}
			p.waitOnline(true, 1, 2, 3, 4)
			p.waitStarted("dummy", func(id int) bool { return id == 1 }, 1, 2, 3, 4)
			p.Node(1).Exec("cibadmin", "-C", "-o", "resources", "-X", nullFencing)
			p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "true")
			started := p.started(1)
			for id, senders := range row.drops {
				var rules []netns.DropRule
				for _, from := range senders {
					rules = append(rules, netns.DropRule{From: p.Node(from).IP(0), Percent: 100})
				}
				p.Node(id).DropInbound(rules...)
			}
			for i, end := 0, time.Now().Add(time.Minute); time.Now().Before(end); i++ {
				_, _ = p.Node(i%4+1).Try("attrd_updater", "-n", "load", "-U", fmt.Sprint(i)) // fails on a fenced node
				time.Sleep(200 * time.Millisecond)
			}
			fenced := p.Node(3).Exec("stonith_admin", "--history", "*", "--verbose")
			t.Logf("fencing history: %q", fenced)
			if strings.Contains(fenced, "n2") != (row.relay == "off") || row.relay != "off" && strings.Contains(fenced, "reboot") {
				t.Error("want fencing only without relays")
			}
			if row.relay == "off" {
				return
			}
			p.waitOnline(true, 1, 2, 3, 4)
			if now := p.WaitRing(pacemakerTimeout); now != ring || p.started(1) != started {
				t.Errorf("ring %s has replaced %s, or the resource was restarted", now, ring)
			}
		})
	}
}
