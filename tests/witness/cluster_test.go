//go:build system

package witness

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const timeout = 2 * time.Minute

// cluster has the sites A and B, the witness W, and a spare host. Only the test's goroutine uses it.
type cluster struct {
	*netns.Cluster
	*journal
	t          *testing.T
	self, path string
	file       *os.File // the journal
	subject    string   // the current case

	hosts    map[byte][]int // by party
	members  []int
	fencedAt time.Duration
	qnetd    string // the command with which join has started it

	dropped []string // edges, such as "AB" for the packets from A to B
	off     map[int]bool
	power   chan powerRequest
	// switchDown keeps the power switch from responding.
	switchDown bool
}

func requirePeers(t *testing.T) {
	harness.Require(t, harness.Root, "corosync-qdevice", "corosync-qnetd", "certutil", "pacemakerd", "crm_mon", fenceAgentPath, resourceAgentPath)
}

// newCluster starts two sites of that size, without a witness.
func newCluster(t *testing.T, size int) *cluster {
	dir := t.TempDir()
	for _, pkg := range []string{"daemon/cmd/corosync", "daemon/cmd/corosyncctl", "lcr/cmd/corosync-plugin", "libcorosync-go/cmd/corosync-status"} {
		netns.Install(t, dir, netns.BuildGo(t, pkg))
	}
	self, err := os.Executable()
	harness.Must(t, err)
	c := &cluster{
		Cluster: netns.New(t, netns.Options{Nodes: 2*size + 2, Daemon: netns.GoDaemon(t)}),
		t:       t, self: self, path: dir + ":" + os.Getenv("PATH"), subject: "start",
		hosts: map[byte][]int{'W': {2*size + 1}}, off: map[int]bool{}, power: make(chan powerRequest),
	}
	if !c.Node(1).HasNobody() {
		t.Skip("skip: Pacemaker needs its own user, which a user namespace lacks")
	}
	c.journal = newJournal(c.errorf)
	c.file, err = os.Create(c.Dir() + journalFile)
	harness.Must(t, err)
	t.Cleanup(func() {
		if _ = c.file.Close(); t.Failed() { // it is saved with the logs
			_ = os.Link(c.file.Name(), c.Node(1).Dir()+"/log"+journalFile)
		}
	})
	for _, n := range c.Nodes {
		n.HideUnits()
		harness.Must(t, os.Remove(n.Dir()+"/etc/corosync.conf"))
	}
	for i := range 2 * size {
		id, site := i+1, "AB"[i/size]
		c.hosts[site], c.members = append(c.hosts[site], id), append(c.members, id)
		if id == 1 {
			c.sh(id, "corosyncctl init --link eth0 --name prod --site A system.sched_rr=no system.move_to_root_cgroup=no")
		} else {
			c.join(id, "", string(site))
		}
	}
	c.sh(1, "corosyncctl lock enable && corosyncctl kv enable")
	for _, id := range c.members {
		c.installPacemaker(id)
		c.startClients(id)
	}
	return c
}

func (c *cluster) errorf(format string, args ...any) {
	c.t.Helper()
	c.t.Errorf("VIOLATION in %s: %s", c.subject, fmt.Sprintf(format, args...))
}

func (c *cluster) try(id int, script string) (string, error) {
	out, err := c.Node(id).TryTimeout(timeout, "", "env", "PATH="+c.path, "TMPDIR=/run", "sh", "-c", script)
	if err != nil {
		err = fmt.Errorf("n%d: %s: %w\n%s", id, script, err, out)
	}
	return out, err
}

func (c *cluster) sh(id int, script string) string {
	c.t.Helper()
	out, err := c.try(id, script)
	harness.Must(c.t, err)
	return out
}

func (c *cluster) join(id int, options, site string) {
	var invitation struct{ Token string }
	harness.Must(c.t, json.Unmarshal([]byte(c.sh(1, "corosyncctl invite --json "+options)), &invitation))
	c.sh(id, "corosyncctl join "+invitation.Token+" --site "+site)
}

func (c *cluster) addWitness(id int) {
	c.join(id, "--witness", "W")
	c.hosts['W'] = []int{id}
	c.qnetd = c.sh(id, `tr '\0' ' ' </proc/$(cat /run/corosync-qnetd/*.pid)/cmdline`)
}

func (c *cluster) client(role string) string {
	return strings.Join([]string{c.self, clientCommand, role, c.Dir()}, " ")
}

// startClients restarts them as systemd would. They are children of the node's process 1, so that a pause stops no nsenter.
func (c *cluster) startClients(id int) {
	script := "exec >>/var/log/clients.out 2>&1\n"
	for _, command := range []string{
		c.client(view), c.client(write), "corosyncctl lock job -- " + c.client(job),
		"PCMK_logfacility=none PCMK_logfile=/var/log/pacemaker/pacemaker.log pacemakerd",
	} {
		script += "while :; do " + command + "; sleep 1; done &\n"
	}
	c.sh(id, script)
}

// drop replaces the dropped edges.
func (c *cluster) drop(edges ...string) {
	c.dropped = edges
	for to, receivers := range c.hosts {
		var rules []netns.DropRule
		for from, senders := range c.hosts {
			for _, id := range senders {
				// The kernel of a node without power would still reset connections.
				if c.off[id] || slices.Contains(edges, string([]byte{from, to})) {
					rules = append(rules, netns.DropRule{From: c.Node(id).IP(0), Percent: 100})
				}
			}
		}
		for _, id := range receivers {
			c.Node(id).DropInbound(rules...)
		}
	}
}

func (c *cluster) powerOff(ids ...int) {
	for _, id := range ids {
		c.off[id] = true
	}
	c.drop(c.dropped...)
	for _, id := range ids {
		c.Node(id).PowerOff()
		record(c.Dir(), entry{Node: id, Kind: view})
	}
}

// bootTime lets Pacemaker announce a fencing action. A node that is back by then shuts down when it hears of its own.
const bootTime = 4 * token

// boot starts the hosts that are off, unless one has just been fenced.
func (c *cluster) boot() {
	off := c.off
	if len(off) == 0 || now() < c.fencedAt+bootTime {
		return
	}
	c.off = map[int]bool{}
	c.drop(c.dropped...)
	for id := range off {
		if slices.Contains(c.members, id) {
			c.sh(id, "corosync >>/var/log/daemon.out 2>&1")
			c.startClients(id)
		} else {
			c.startQnetd()
		}
	}
}

func (c *cluster) signal(party byte, name string) {
	for _, id := range c.hosts[party] {
		c.sh(id, "kill -"+name+" -1 || true") // reaches the node's PID namespace only
	}
}

// pass lets time pass. It serves the power switch meanwhile, and then reads the journal.
func (c *cluster) pass(d time.Duration) {
	power := c.power
	if c.switchDown {
		power = nil
	}
	for end := time.After(d); ; {
		select {
		case r := <-power:
			r.result <- c.fence(r)
		case <-end:
			harness.Must(c.t, c.read(c.file))
			return
		}
	}
}

func (c *cluster) poll(check func() error) error {
	c.pass(0)
	for end := now() + timeout; ; c.pass(time.Second) {
		if err := check(); err == nil || now() > end {
			return err
		}
	}
}

func (c *cluster) await(check func() error) {
	c.t.Helper()
	if err := c.poll(check); err != nil {
		c.t.Fatalf("STUCK in %s: %v", c.subject, err)
	}
}

func (c *cluster) health() error {
	if err := c.serves(c.members); err != nil {
		return err
	}
	if c.qnetd != "" {
		if _, err := c.try(1, "corosyncctl witness status"); err != nil {
			return err
		}
	}
	return c.pacemakerIsIdle()
}

// recover repairs all faults, and waits until the whole cluster serves. Pacemaker may still fence a node that returns.
func (c *cluster) recover() {
	c.switchDown = false
	c.drop()
	patience := now() + timeout/3
	c.await(func() error {
		c.boot()
		c.restartCrashedWitness()
		if now() > patience && c.powerOffPendingNode() {
			patience += timeout
		}
		return c.health()
	})
}

func (c *cluster) restartWitness() {
	c.sh(c.hosts['W'][0], "kill $(cat /run/corosync-qnetd/*.pid); while [ -e /run/corosync-qnetd/corosync-qnetd.sock ]; do sleep 0.02; done; sleep 0.1")
	c.startQnetd()
}

func (c *cluster) startQnetd() {
	c.sh(c.hosts['W'][0], "mkdir -p /run/corosync-qnetd && "+c.qnetd+" >/dev/null 2>&1")
}

// restartCrashedWitness does what the unit of corosync-qnetd does. Its ffsplit dereferences the empty nodelist of a new client
// if an old connection closes just then.
func (c *cluster) restartCrashedWitness() {
	if c.qnetd == "" {
		return
	}
	if out, _ := c.try(c.hosts['W'][0], "corosync-qnetd-tool -s 2>&1 || true"); strings.Contains(out, "Connection refused") { // its socket is left
		c.t.Logf("%s: corosync-qnetd has crashed", c.subject)
		c.startQnetd()
	}
}

// checkKeys looks for all acknowledged writes on each node.
func (c *cluster) checkKeys() {
	for _, id := range c.members {
		var acknowledged []uint64
		stored := map[string]bool{}
		c.await(func() error {
			acknowledged = c.keys
			out, err := c.try(id, c.client("list"))
			for key := range strings.FieldsSeq(out) {
				stored[key] = true
			}
			return err
		})
		if lost := slices.DeleteFunc(slices.Clone(acknowledged), func(key uint64) bool { return stored[fmt.Sprint(key)] }); len(lost) > 0 {
			c.errorf("n%d lacks %d of %d acknowledged keys, first %d", id, len(lost), len(acknowledged), lost[0])
		}
	}
}
