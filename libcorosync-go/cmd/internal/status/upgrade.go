package status

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"
)

func (c *Cluster) readUpgrades() {
	for _, n := range c.Nodes {
		pending := upgrade.Pending
		if n.ID == c.Here {
			pending = upgrade.PendingLocally
		}
		n.UpgradePending = append([]string{}, pending(n.keys)...)
		n.UpgradeError = upgrade.LastError(n.keys, n.UpgradePending)
	}
}

func (c *Cluster) checkUpgrades(add adder) {
	for _, n := range c.Nodes {
		if len(n.UpgradePending) == 0 {
			continue
		}
		what := fmt.Sprintf("upgrade pending on %s: %s", n.called(), strings.Join(n.UpgradePending, ", "))
		why := "The old executable is still running."
		if n.UpgradeError != "" {
			why += " The last attempt failed: " + n.UpgradeError
		}
		add("upgrade-pending", []uint32{n.ID}, tool.Printable(what), tool.Printable(why),
			"Run corosync-cfgtool --replace on that node, or restart corosync there during maintenance, if corosyncctl ok-to-stop agrees.")
	}
}
