//go:build linux

package labcmd

import (
	"fmt"
	"os"
	"slices"

	cluster "github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// fencingSection enables the fencing service in corosync.conf.
const fencingSection = "service {\n\tname: " + ipcmsg.FenceService + "\n}\n"

// setUpFencing gives each node the agent and a fence.conf. The listeners end with the keeper.
func (l *lab) setUpFencing(c *cluster.Cluster) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	// The lab's Pacemaker has no devices. The delay allows for a busy host.
	conf := fmt.Sprintf("action: off\npacemaker: no\ndelay: %dms\n", 2000+2*c.Opt.TokenMS)
	for _, n := range c.Nodes[:c.Opt.Listed] {
		conf += fmt.Sprintf("\ndevice {\n\tnode: %s\n\tagent: %s\n\ttimeout: 10s\n}\n", n.Name, cluster.AgentPath)
	}
	for _, n := range c.Nodes[:c.Opt.Listed] {
		if _, err := n.InstallFenceAgent(self, l.switchPower); err != nil {
			return err
		}
		if err := n.WriteFenceConf(conf); err != nil {
			return err
		}
	}
	return nil
}

// switchPower serves a fence agent. It waits for the command in progress.
func (l *lab) switchPower(r cluster.PowerRequest) error {
	l.turn.Lock()
	defer l.turn.Unlock()
	action, name := r.Options["action"], r.Options["nodename"]
	i := slices.IndexFunc(l.nodes, func(n *node) bool { return n.Name == name })
	switch {
	case i < 0:
		return fmt.Errorf("unknown node %q", name)
	case action == "monitor":
		return nil
	case action != "off":
		return fmt.Errorf("unsupported action %q; valid actions: off, monitor", action)
	case l.isOff(l.nodes[r.From-1]):
		return fmt.Errorf("node %d has lost the race", r.From)
	case l.isOff(l.nodes[i]):
		return nil
	}
	return l.powerOff(l.nodes[i : i+1])
}

func (l *lab) isOff(n *node) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return n.state == off
}
