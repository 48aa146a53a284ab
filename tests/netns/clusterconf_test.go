//go:build cluster

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Daemons that are told so, as in 1.x, run on cluster.conf: at the start, in a reload, and after they were replaced.
func TestClusterConf(t *testing.T) {
	Need(t, "corosync-quorumtool", "corosync-cmapctl")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	t.Setenv("COROSYNC_DEFAULT_CONFIG_IFACE", "xmlconfig:cmanpreconfig")
	t.Setenv("COROSYNC_CLUSTER_CONFIG_FILE", "/etc/corosync/cluster.conf")
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, Daemon: GoDaemon(t)})
	write := func(token int) {
		var b strings.Builder
		fmt.Fprintf(&b, "<cluster name=\"lab\" config_version=\"%d\">\n<clusternodes>\n", token)
		for _, n := range c.Nodes {
			fmt.Fprintf(&b, "<clusternode name=\"%s\" nodeid=\"%d\"><altname name=\"%s\"/></clusternode>\n", n.IP(0), n.ID, n.IP(1))
		}
		fmt.Fprintf(&b, "</clusternodes>\n<totem token=\"%d\"/>\n<system sched_rr=\"no\"/>\n", token)
		b.WriteString("<logging to_syslog=\"no\" to_logfile=\"yes\" logfile=\"/var/log/corosync/corosync.log\"/>\n</cluster>\n")
		for _, n := range c.Nodes {
			if err := os.WriteFile(filepath.Join(n.Dir(), "etc/cluster.conf"), []byte(b.String()), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	inUse := func(token int) {
		t.Helper()
		for _, n := range c.Nodes {
			c.Eventually(patience, func() error {
				out, err := n.Try("corosync-cmapctl", "-g", "runtime.config.totem.token")
				if err != nil || !strings.HasSuffix(strings.TrimSpace(out), fmt.Sprintf("= %d", token)) {
					return fmt.Errorf("%s: %s %w", n.Name, out, err)
				}
				return nil
			})
		}
	}
	write(1000)
	c.Start()
	ring := c.WaitRing(patience)
	inUse(1000)
	if out := c.Node(1).Exec(cfgtool, "-s"); !strings.Contains(out, "LINK ID 1") {
		t.Error(out)
	}
	write(2000)
	c.Node(1).Exec(cfgtool, "-R")
	inUse(2000)
	c.Node(2).Exec(cfgtool, "--replace")
	write(3000)
	c.Node(1).Exec(cfgtool, "-R")
	inUse(3000)
	for _, n := range c.Nodes {
		if st, err := n.Status(); err != nil || st.RingID != ring || !st.Quorate {
			t.Errorf("%s: ring %s became %s: %v", n.Name, ring, st.RingID, err)
		}
	}
}
