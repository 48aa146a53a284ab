//go:build linux

package labcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	cluster "github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/daemon/lab/fault"
)

const (
	witnessName = "witness"
	// witnessID stands for the witness in requests and faults, whatever the number of nodes. Its host follows the nodes.
	witnessID = 1 << 30
	// witnessTimeout bounds each command that adds it.
	witnessTimeout = 2 * time.Minute
)

func (p *plan) checkWitness() error {
	switch {
	case !p.Witness:
	case p.Nodes%2 != 0:
		return errors.New("up: --witness needs an even number of nodes, such as -n 2")
	case p.Transport != cluster.Knet || slices.Contains(p.Mix, "c"):
		return errors.New("up: --witness needs knet, and corosync-go on all nodes")
	}
	return nil
}

// hosts counts the nodes and the witness.
func (p *plan) hosts() int {
	if p.Witness {
		return p.Nodes + 1
	}
	return p.Nodes
}

func (p *plan) hostID(id int) int {
	if id == witnessID {
		return p.Nodes + 1
	}
	return id
}

// onHosts returns a fault with the IDs that package lab uses.
func (p *plan) onHosts(f fault.Fault) fault.Fault {
	f.Node, f.Peer, f.Groups = p.hostID(f.Node), p.hostID(f.Peer), slices.Clone(f.Groups)
	for i, group := range f.Groups {
		f.Groups[i] = nil
		for _, id := range group {
			f.Groups[i] = append(f.Groups[i], p.hostID(id))
		}
	}
	return f
}

// hosts returns the nodes, and then any witness.
func (l *lab) hosts() []*node {
	if l.witness == nil {
		return l.nodes
	}
	return append(slices.Clone(l.nodes), l.witness)
}

func (l *lab) host(id int) *node { return l.hosts()[l.plan.hostID(id)-1] }

func (n *node) isWitness() bool { return n.Name == witnessName }

// id is the ID in requests and faults.
func (n *node) id() int {
	if n.isWitness() {
		return witnessID
	}
	return n.ID
}

func (n *node) pidFile() string {
	if n.isWitness() {
		return "/run/corosync-qnetd/corosync-qnetd.pid"
	}
	return "/run/corosync.pid"
}

// hostName returns "node 2" or "the witness".
func hostName(id int) string {
	if id == witnessID {
		return "the " + witnessName
	}
	return fmt.Sprint("node ", id)
}

// findWitnessPackages names the first package that is missing. An ordinary user's PATH lacks /usr/sbin, so it adds that.
func (l *lab) findWitnessPackages() error {
	if err := os.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin"); err != nil {
		return err
	}
	for _, need := range [][2]string{
		{"corosync-qnetd", "corosync-qnetd"}, {"corosync-qdevice", "corosync-qdevice"}, {"certutil", "libnss3-tools"}, {l.tool("corosyncctl"), "corosync"},
	} {
		if _, err := exec.LookPath(need[0]); err != nil {
			return fmt.Errorf("--witness: %s is not installed (Debian: %s)", need[0], need[1])
		}
	}
	return nil
}

// prepareWitness leaves the last host blank, and enables the transactions of corosyncctl on the others.
func prepareWitness(c *cluster.Cluster) (*node, error) {
	last := len(c.Nodes) - 1
	for _, n := range c.Nodes[:last] {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc/config-sync"), nil, 0o600); err != nil {
			return nil, err
		}
	}
	w := &node{Node: c.Nodes[last], Daemon: cluster.Daemon{Name: "qnetd"}, state: stopped, cables: slices.Repeat([]bool{true}, c.Opt.Links)}
	w.Name = witnessName
	if _, err := w.output("hostname", witnessName); err != nil {
		return nil, err
	}
	return w, os.Remove(filepath.Join(w.Dir(), "etc/corosync.conf"))
}

func (n *node) output(argv ...string) (string, error) {
	out, err := n.TryTimeout(witnessTimeout, "", append([]string{"env", "TMPDIR=/run"}, argv...)...)
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) { // a background process may keep the pipe
		return "", fmt.Errorf("%s: %s: %w\n%s", hostName(n.id()), argv[0], err, strings.TrimSpace(out))
	}
	return out, nil
}

// addWitness runs the two commands of an administrator.
func (l *lab) addWitness(say printf) error {
	began, w := time.Now(), l.witness
	out, err := l.nodes[0].output(l.tool("corosyncctl"), "invite", "--witness", "--json")
	if err != nil {
		return err
	}
	var invitation struct{ Token string }
	if err := json.Unmarshal([]byte(out), &invitation); err != nil {
		return fmt.Errorf("corosyncctl invite: %w\n%s", err, out)
	}
	// The nodes see the files of any sbd on this host, but do not run it.
	if _, err := w.output(l.tool("corosyncctl"), "join", invitation.Token, "--link", w.IP(0), "--accept", "watchdog"); err != nil {
		return err
	}
	// Later starts repeat the options that join has chosen, as its systemd drop-in would.
	if out, err = w.output("cat", "/proc/"+w.pid()+"/cmdline"); err != nil {
		return err
	}
	l.qnetd = strings.Split(strings.TrimRight(out, "\x00"), "\x00")
	l.set(w, running)
	say("witness added after %s", seconds(time.Since(began)))
	return nil
}

func (l *lab) startWitness() error {
	if !l.witness.alive() {
		const script = `mkdir -p /run/corosync-qnetd && "$@" >/dev/null || exit; until corosync-qnetd-tool -s; do sleep 0.05; done`
		if _, err := l.witness.output(append([]string{"sh", "-c", script, "sh"}, l.qnetd...)...); err != nil {
			return err
		}
	}
	l.set(l.witness, running)
	return nil
}

// noticeDeadWitness does for the witness what an observer does for a node.
func (l *lab) noticeDeadWitness() {
	if _, err := l.pick([]int{witnessID}, running); err != nil || l.witness.alive() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.witness.state == running {
		l.witness.state = dead
	}
}

// witnessVotes returns what corosync-qdevice reports on the running nodes, and which of those reports has yet to change.
func (l *lab) witnessVotes() (report, pending string) {
	l.noticeDeadWitness()
	_, down := l.pick([]int{witnessID}, running)
	nodes, _ := l.runningNodes() // there may be none
	network := l.scene().network
	var connected, voting []int
	for _, n := range nodes {
		out, _ := n.TryTimeout(stopPatience, "", "corosync-qdevice-tool", "-sv") // it fails until corosync-qdevice has started
		out = strings.Join(strings.Fields(out), " ")
		// The timer runs once the witness has decided, for or against the node.
		decided := strings.Contains(out, "State: Connected") && strings.Contains(out, "Poll timer running: Yes")
		if decided {
			connected = append(connected, n.ID)
		}
		if decided && strings.Contains(out, "(cast vote)") {
			voting = append(voting, n.ID)
		}
		if decided != (down == nil && network.connected(0, n.ID, witnessID)) {
			pending = fmt.Sprintf("node %d reports that the witness is %s", n.ID, map[bool]string{true: "connected", false: "not connected"}[decided])
		}
	}
	switch {
	case connected == nil:
		return "the witness is connected to no node", pending
	case voting == nil:
		return "the witness is connected to " + are(connected) + ", and votes for none", pending
	}
	return "the witness is connected to " + are(connected) + ", and votes for " + are(voting), pending
}
