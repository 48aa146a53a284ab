//go:build linux

package netns

import "strings"

// Filter makes the node drop what arrives and matches any of the given expressions of nftables. It replaces
// those of the call before; without any, all packets pass. It skips the test without nft(8); see [Node.DropInbound].
//
//	n.Filter("ip saddr 10.77.0.1")             the way from node 1 on link 0 is cut
//	n.Filter(`iifname "eth1" meta length > 1000`)  link 1 loses large packets
func (n *Node) Filter(drop ...string) {
	n.c.t.Helper()
	Need(n.c.t, "nft")
	var b strings.Builder
	b.WriteString("add table inet faults\ndelete table inet faults\nadd table inet faults\n")
	b.WriteString("add chain inet faults in { type filter hook input priority 0; }\n")
	for _, d := range drop {
		b.WriteString("add rule inet faults in " + d + " drop\n")
	}
	n.c.logf("%s drops %q", n.Name, drop)
	if out, err := n.TryInput(b.String(), "nft", "-f", "-"); err != nil {
		n.c.t.Fatalf("%s: nft: %v: %s", n.Name, err, out)
	}
}
