package lint

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// duplicates reports statements that override each other.
func (l *linter) duplicates() {
	for _, path := range sections {
		var merged []config.Statement
		for _, s := range config.Find(l.top, path) {
			if path == "totem.interface" || path == "nodelist.node" || path == "logging.logger_subsys" {
				l.repeatedKeys(path, s.Body)
			} else {
				merged = append(merged, s.Body...)
			}
		}
		l.repeatedKeys(path, merged)
	}
	if lists := config.Find(l.top, "nodelist"); len(lists) > 1 {
		l.report(lists[1].Line, "this nodelist overwrites the nodes of the one in line %d; merge them", lists[0].Line)
	}
}

func (l *linter) nodeNames() {
	names := map[string]int{}
	for _, s := range config.Find(l.top, "nodelist.node.name") {
		if line, seen := names[s.Value]; seen {
			l.report(s.Line, "the node name %q is also used in line %d; give each node its own", braceconf.Excerpt(s.Value), line)
		}
		names[s.Value] = s.Line
	}
}

func (l *linter) repeatedKeys(path string, body []config.Statement) {
	seen := map[string]config.Statement{}
	for _, s := range body {
		if s.Section || keys[join(path, s.Name)] == nil && linkOfAddr(s.Name) < 0 {
			continue
		}
		if before, ok := seen[s.Name]; ok && before.Value != s.Value {
			l.report(s.Line, "%s has another value in line %d, and only one takes effect; remove one", join(path, s.Name), before.Line)
		}
		seen[s.Name] = s
	}
}

// links reports interface sections that configure another link than intended.
func (l *linter) links() {
	seen := map[string]int{}
	for _, s := range config.Find(l.top, "totem.interface") {
		link := cmp.Or(config.Last(s.Body, "linknumber").Value, "0")
		if ring := config.Last(s.Body, "ringnumber"); ring.Line != 0 && ring.Value != link {
			l.report(ring.Line, "ringnumber is ignored, so this section configures link %s; rename it to linknumber", braceconf.Excerpt(link))
			continue
		}
		if line, ok := seen[link]; ok {
			l.report(s.Line, "the interface section in line %d also configures link %s; set linknumber, or merge them", line, braceconf.Excerpt(link))
		}
		seen[link] = s.Line
	}
}

// combinations reports keys that lack their counterpart.
func (l *linter) combinations() {
	if s := config.Last(l.top, "logging.to_logfile"); (s.Value == "yes" || s.Value == "on") && config.Last(l.top, "logging.logfile").Line == 0 {
		l.report(s.Line, "to_logfile has no effect without a file; set logging.logfile")
	}
	if s := config.Last(l.top, "totem.rrp_mode"); s.Value == "active" && config.Last(l.top, "totem.link_mode").Line == 0 {
		l.report(s.Line, "rrp_mode is ignored, so the links are passive; rename it to link_mode")
	}
	if s := config.Last(l.top, "totem.crypto_cipher"); slices.Contains([]string{"aes-128-cbc", "aes-192-cbc", "aes-256-cbc"}, s.Value) {
		l.report(s.Line, "upstream 3.2 accepts %s but uses its default cipher, aes256 in standard builds, which can split a mixed cluster; "+
			"write the short name of the cipher that the other nodes use", s.Value)
	}
	if s := config.Last(l.top, "totem.secauth"); s.Value == "on" && config.Last(l.top, "totem.crypto_cipher").Value == "none" &&
		config.Last(l.top, "totem.crypto_hash").Value == "none" {
		l.report(s.Line, `crypto_cipher and crypto_hash override secauth, so traffic is NOT encrypted; remove their "none" lines`)
	}
}

// addresses reports resolved addresses that peers cannot tell apart or reach.
func (l *linter) addresses(cfg *config.Config) {
	nodes := config.Find(l.top, "nodelist.node")
	for link := range cfg.Links {
		members, word := cfg.Links[link].Members, fmt.Sprintf("ring%d_addr", link)
		remote := slices.ContainsFunc(members, func(m config.Member) bool { return !m.Addr.IsLoopback() })
		seen := map[netip.Addr]int{}
		for _, n := range cfg.Nodes {
			i := slices.IndexFunc(members, func(m config.Member) bool { return m.NodeID == n.NodeID })
			if i < 0 || n.Pos >= len(nodes) {
				continue
			}
			addr, s := members[i].Addr, config.Last(nodes[n.Pos].Body, word)
			if line, ok := seen[addr]; ok {
				l.report(s.Line, "%v is also the address of the node in line %d, so one of them cannot join; correct %s", addr, line, word)
			}
			seen[addr] = s.Line
			if addr.IsLoopback() && remote {
				l.report(s.Line, "%s %s is the loopback address %v, which other hosts cannot reach; %s",
					word, strings.ToValidUTF8(s.Value, "?"), addr, "use the node's network address, or correct /etc/hosts")
			}
		}
	}
}
