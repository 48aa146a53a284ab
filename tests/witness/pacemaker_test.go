//go:build system

package witness

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Pacemaker looks for agents in fixed places, so the nodes mount theirs over these.
const (
	fenceAgentPath    = "/usr/sbin/fence_dummy"
	resourceAgentPath = "/usr/lib/ocf/resource.d/pacemaker/Dummy"
)

// switchLatency is how long the power switch takes.
const switchLatency = 2 * time.Second

// cib runs one action at a time, because the controller of 2.1.5 can miss the end of concurrent metadata requests.
const cib = `<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
	<nvpair id="deadtime" name="dc-deadtime" value="5s"/><nvpair id="batch" name="batch-limit" value="1"/>
	<nvpair id="action" name="stonith-action" value="off"/>
</cluster_property_set></crm_config><nodes/><resources>
<primitive id="power" class="stonith" type="fence_dummy">
	<instance_attributes id="a"><nvpair id="hosts" name="pcmk_host_list" value="n1 n2 n3 n4"/></instance_attributes></primitive>
<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
</resources><constraints/></configuration><status/></cib>`

// fenceAgent prints its own metadata, because the controller's user cannot run the test binary.
const fenceAgent = `#!/bin/sh
input=$(cat)
case $input in
*action=metadata*) echo '<resource-agent name="fence_dummy"><parameters><parameter name="plug"/></parameters>
	<actions><action name="reboot"/><action name="off"/><action name="monitor"/></actions></resource-agent>';;
*) echo "$input" | ` + lab.AgentPath + `;;
esac`

const resourceAgent = `#!/bin/sh
runs() { kill -0 "$(cat /run/db.pid)"; } 2>/dev/null
case $1 in
meta-data) echo '<resource-agent name="Dummy"><version>1.0</version><parameters/><actions/></resource-agent>';;
start) runs || { setsid %s >/dev/null 2>&1 & echo $! >/run/db.pid; };;
stop) while runs; do kill "$(cat /run/db.pid)"; sleep 0.05; done; rm -f /run/db.pid;;
monitor) runs || exit 7;;
*) exit 3;;
esac`

// powerRequest waits for the test's goroutine, which owns the nodes.
type powerRequest struct {
	from   int
	target string
	result chan error
}

func (c *cluster) installPacemaker(id int) {
	n := c.Node(id)
	agent, err := n.InstallFenceAgent(c.self, c.requestPower)
	harness.Must(c.t, err)
	c.t.Cleanup(func() { _ = agent.Close() })
	const script = `put() { printf '%s\n' "$1" | install $3 /dev/stdin $2; }
put "$0" /var/lib/pacemaker/cib/cib.xml '-o hacluster -g haclient -m 600' &&
put "$1" /var/log/fence && mount --bind /var/log/fence ` + fenceAgentPath + ` &&
put "$2" /var/log/agent && mount --bind /var/log/agent ` + resourceAgentPath
	if out, err := n.Try("sh", "-c", script, cib, fenceAgent, fmt.Sprintf(resourceAgent, c.client(resource))); err != nil {
		c.t.Fatalf("%s: %v: %s", n.Name, err, out)
	}
}

// requestPower is the power switch, which has a network of its own.
func (c *cluster) requestPower(r lab.PowerRequest) error {
	switch action := r.Options["action"]; action {
	case "monitor":
		return nil
	case "off":
	default:
		return fmt.Errorf("unsupported action %q", action)
	}
	time.Sleep(switchLatency)
	request := powerRequest{r.From, r.Options["nodename"], make(chan error, 1)}
	select {
	case c.power <- request:
		return <-request.result
	case <-c.t.Context().Done():
		return c.t.Context().Err()
	}
}

func (c *cluster) fence(r powerRequest) error {
	if c.off[r.from] {
		return errors.New("the requester has lost power first")
	}
	for _, id := range c.members {
		if c.Node(id).Name == r.target {
			c.t.Logf("n%d fences n%d", r.from, id)
			c.powerOff(id)
			c.fencedAt = now()
			return nil
		}
	}
	return fmt.Errorf("unknown node %q", r.target)
}

// pacemakerIsIdle returns why Pacemaker is not online on all nodes, or has actions left.
func (c *cluster) pacemakerIsIdle() error {
	out, err := c.try(1, "crm_mon -1 && crm_resource --wait --timeout 2s")
	online := "Online: ["
	for _, id := range c.members {
		online += " " + c.Node(id).Name
	}
	if err == nil && !strings.Contains(out, online+" ]") {
		return fmt.Errorf("not all nodes are online:\n%s", out)
	}
	return err
}

// powerOffPendingNode reports whether Pacemaker has left a node pending. When two DCs merge, version 2.1.5 can send the CIB updates that
// the loser has queued during the synchronization after the election. They then overwrite the node's join.
func (c *cluster) powerOffPendingNode() bool {
	out, _ := c.try(1, "crm_mon -1")
	for _, id := range c.members {
		if strings.Contains(out, "Node "+c.Node(id).Name+": pending") {
			c.t.Logf("%s: Pacemaker has left n%d pending", c.subject, id)
			c.powerOff(id)
			c.fencedAt = now()
			return true
		}
	}
	return false
}

// place moves the resource and the job to a node.
func (c *cluster) place(id int) {
	name := c.Node(id).Name
	harness.Must(c.t, os.WriteFile(c.Dir()+ownerFile, []byte(name), 0o600))
	c.recover()
	c.sh(1, `cibadmin --replace --scope constraints --xml-text '<constraints><rsc_location id="place" rsc="db" score="100" node="`+name+`"/></constraints>'`)
	c.await(func() error {
		if db, holder := c.latest(resource).node, c.latest(job).node; db != id || holder != id {
			return fmt.Errorf("the resource is on n%d and the job on n%d, not on %s", db, holder, name)
		}
		return c.health()
	})
	harness.Must(c.t, os.Remove(c.Dir()+ownerFile))
}
