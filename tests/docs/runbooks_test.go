//go:build cluster

package docs

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/manual"
)

const (
	powerOff = `kill -9 $(pidof corosync corosync-plugin); while pidof corosync; do sleep 0.1; done`
	halt     = "systemctl stop corosync"
	// disks are the directories that a snapshot of a node has.
	disks = "/etc/corosync /var/lib/corosync"
)

// runbook has the commands that bring about the situation of a section, and those that check the result. Each is a node and
// its script. The store must also have kept its key.
type runbook struct{ before, after [][2]string }

var runbooks = map[string]runbook{
	"Replace a dead node": {
		[][2]string{{"node3", powerOff}},
		[][2]string{{"node4", "corosync-quorumtool -s | grep 'Total votes: *3' && corosyncctl kv get kept"}},
	},
	"Recover from the loss of the majority": {
		[][2]string{{"node2", powerOff}, {"node3", powerOff}, {"node1", "while corosync-quorumtool -s; do sleep 0.2; done"}},
		[][2]string{{"node1", "corosyncctl kv put new 1"}},
	},
	"Restore a virtual machine": {
		[][2]string{
			{"node3", halt + " && tar cf /run/snapshot " + disks + " && systemctl start corosync && corosync-status --wait 2m"},
			{"node1", "corosyncctl key rotate && corosyncctl kv put later 1"},
			{"node3", halt + " && find " + disks + " -mindepth 1 -delete && tar xf /run/snapshot -C /"},
		},
		[][2]string{{"node3", "corosyncctl kv get later"}},
	},
	"Reuse a removed node": {nil, [][2]string{{"node3", "corosyncctl kv get kept && corosync-quorumtool -s | grep 'Total votes: *3'"}}},
	"Change addresses": {nil, [][2]string{
		{"node3", "! grep 192.0.2 /etc/corosync/corosync.conf && " + halt + " && systemctl start corosync && corosync-status --wait 2m"},
	}},
	"Stop and start the whole cluster": {},
	"No node starts after a change": {
		[][2]string{
			{"node1", "mkdir /run/logs"}, {"node2", "mkdir /run/logs"}, {"node3", "mkdir /run/logs"},
			{"node1", "corosyncctl config set logging.logfile=/run/logs/log --accept member"},
			{"node1", halt + " && rm -r /run/logs && ! corosync"}, {"node2", halt + " && rm -r /run/logs"}, {"node3", halt + " && rm -r /run/logs"},
		},
		[][2]string{{"node2", "corosync-status --wait 2m && corosyncctl config set totem.token=5000"}},
	},
}

// TestRunbooks follows each section of runbooks.md on the cluster of the tutorial.
func TestRunbooks(t *testing.T) {
	t.Parallel()
	page := manual.Read(t, root+"/docs/runbooks.md")
	var sections []string
	for _, block := range page.Blocks {
		sections = append(sections, block.Section)
	}
	if sections = slices.Compact(sections); len(sections) != len(runbooks) {
		t.Errorf("the page has the sections %q", sections)
	}
	for _, section := range sections {
		t.Run(section, func(t *testing.T) {
			t.Parallel()
			run := exampleCluster(t)
			output(t, run, "node1", "corosyncctl kv enable && corosyncctl kv put kept 1")
			for _, step := range runbooks[section].before {
				output(t, run, step[0], step[1])
			}
			page.Follow(t, run, section)
			for _, step := range append(runbooks[section].after, [2]string{"node1", "corosyncctl kv get kept"}) {
				output(t, run, step[0], step[1])
			}
		})
	}
}
