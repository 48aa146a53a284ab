//go:build system || timing

package netns

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// incidentLab is a cluster of three whose incident histories a test reads.
type incidentLab struct {
	*Cluster
	t               *testing.T
	status, cfgtool string
	seen            map[int]uint64 // the last incident of each node before the current round
}

func newIncidentLab(t *testing.T, opt Options) *incidentLab {
	opt.Nodes = max(opt.Nodes, 3)
	if opt.Transport == Knet {
		opt.Totem = append(opt.Totem, KV{Key: "crypto_cipher", Value: "aes256"}, KV{Key: "crypto_hash", Value: "sha256"})
	}
	if opt.Daemons == nil {
		opt.Daemon = GoDaemon(t)
	}
	l := &incidentLab{
		Cluster: New(t, opt), t: t, seen: map[int]uint64{},
		status: BuildGo(t, "libcorosync-go/cmd/corosync-status"), cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"),
	}
	for _, n := range l.Nodes {
		l.setKey(n, "k")
	}
	l.UpAndFormed(formTimeout)
	return l
}

func (l *incidentLab) setKey(n *Node, letter string) {
	if err := os.WriteFile(filepath.Join(n.Dir(), "etc/authkey"), []byte(strings.Repeat(letter, 256)), 0o600); err != nil {
		l.t.Fatal(err)
	}
}

type healthFinding struct{ ID, What, Do, Severity string }

func (l *incidentLab) findings(n *Node) (list []healthFinding, err error) {
	out, _ := n.Try(l.status, "--check", "--json") // exits 1 if there are any
	if err := json.Unmarshal([]byte(out), &list); err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	return list, nil
}

// finds waits for a finding whose advice contains a text.
func (l *incidentLab) finds(n *Node, id, advice string) {
	l.t.Helper()
	l.Eventually(2*patience, func() error {
		list, err := l.findings(n)
		if !slices.ContainsFunc(list, func(f healthFinding) bool { return f.ID == id && strings.Contains(f.Do, advice) }) {
			return fmt.Errorf("%s does not advise %q for %s: %v %+v", n.Name, advice, id, err, list)
		}
		return nil
	})
}

func (l *incidentLab) clears(n *Node, ids ...string) {
	l.t.Helper()
	l.Eventually(2*patience, func() error {
		list, err := l.findings(n)
		if err != nil || slices.ContainsFunc(list, func(f healthFinding) bool { return slices.Contains(ids, f.ID) }) {
			return fmt.Errorf("%s still finds one of %v: %v %+v", n.Name, ids, err, list)
		}
		return nil
	})
}

// edit replaces texts in the configuration of nodes.
func (l *incidentLab) edit(nodes []*Node, pairs ...string) {
	l.t.Helper()
	for _, n := range nodes {
		text, err := os.ReadFile(filepath.Join(n.Dir(), "etc/corosync.conf"))
		if err == nil {
			err = n.WriteConf(strings.NewReplacer(pairs...).Replace(string(text)))
		}
		if err != nil {
			l.t.Fatal(err)
		}
	}
}
