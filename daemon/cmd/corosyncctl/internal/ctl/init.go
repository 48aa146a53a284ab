package ctl

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/lint"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

// initialFile takes the cluster's name, and an ID in the format of pcs. docs/sizing.md derives the coefficient.
const initialFile = `# Change this file on all nodes with corosyncctl(8). corosync.conf(5) describes the keys.

totem {
    version: 2
    cluster_name: %s
    cluster_uuid: %x
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
    token_coefficient: 25
}

nodelist {
}

quorum {
    provider: corosync_votequorum
}

logging {
    to_syslog: yes
    to_logfile: yes
    logfile: %s/corosync.log
}
`

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

func (s *session) init(ctx context.Context, args []string) error {
	u, err := s.beginSetup(ctx)
	if err != nil {
		return err
	}
	defer u.release()
	if s.ifNeeded && u.hasCluster(args) {
		return u.keepRunning(ctx)
	}
	if err := errors.Join(u.checkReplaceable(), u.services.CheckPacemaker()); err != nil {
		return err
	}
	node, err := s.firstNode()
	if err != nil {
		return err
	}
	text, err := s.firstFile(node, args)
	if err != nil {
		return err
	}
	s.report.Node, s.report.NodeID, s.report.Text = node.Name, node.ID, string(hideKey(text))
	if s.dryRun {
		s.print(s.report.Text)
		return nil
	}
	if err = u.install(text, random(keyBytes), true); err == nil {
		err = u.start(ctx)
	}
	if err != nil {
		u.undo()
		return err
	}
	u.finish()
	s.say("Created the cluster %q with %s.", value(text, "totem.cluster_name"), describeNode(node))
	s.note("To add a node, run: corosyncctl invite")
	return nil
}

func describeNode(n editor.Node) string {
	return fmt.Sprintf("%s (node %d, %s)", n, n.ID, strings.Join(strings.Fields(strings.Join(n.Links[:], " ")), ", "))
}

func (s *session) firstNode() (node editor.Node, err error) {
	node = editor.Node{ID: 1, Votes: 1}
	if node.Name, err = s.localName(); err != nil {
		return node, err
	}
	if links := s.links.Value(); copy(node.Links[:], links) < len(links) {
		return node, fail(badUsage, "a cluster has at most %d links", editor.MaxLinks)
	} else if len(links) > 0 {
		for i := range links {
			if node.Links[i], err = resolveLink(links[i], node.Name, netip.Addr{}); err != nil {
				return node, err
			}
		}
		return node, checkAddresses(node)
	}
	addrs, err := host.Addresses(node.Name)
	if len(addrs) == 0 {
		return node, errors.Join(err, errors.New("this node has no network address; configure one, or name it with --link"))
	}
	if node.Links[0] = addrs[0].String(); len(addrs) > 1 {
		s.note("Using the first of the addresses %v; --link selects others.", addrs)
	}
	return node, nil
}

func (s *session) firstFile(node editor.Node, args []string) ([]byte, error) {
	settings, err := parseSettings(args)
	if err != nil {
		return nil, err
	}
	if !nameSyntax.MatchString(s.clusterName) {
		return nil, fail(badUsage, "%q cannot be the name of a cluster; use letters, digits, '_', '-' and '.'", s.clusterName)
	}
	logDir := "/var/log/corosync"
	if !nodestate.Exists(logDir) && nodestate.Exists("/var/log/cluster") || nodestate.Exists("/etc/sysconfig/corosync") {
		logDir = "/var/log/cluster" // where the rpm packages rotate logs
	}
	text, err := editor.AddNode(fmt.Appendf(nil, initialFile, s.clusterName, random(16), logDir), node)
	if err == nil {
		text, err = withSite(text, node.ID, s.site)
	}
	if err == nil {
		text, err = applySettings(text, settings)
	}
	if err != nil {
		return nil, err
	}
	return text, s.checkFirstFile(text)
}

func (s *session) checkFirstFile(text []byte) error {
	cfg, err := load(text, nil)
	if err != nil {
		return fail(api.Refused, "%v", err)
	}
	var risks []api.Finding
	if cfg.Crypto.Cipher == "none" {
		risks = append(risks, risk(api.RiskEncryption, "the cluster would not be encrypted"))
	}
	for _, p := range lint.Check(config.DefaultPath, text, cfg) {
		risks = append(risks, risk(api.RiskLint, "%s", p.Text))
	}
	return s.weigh(risks...)
}
