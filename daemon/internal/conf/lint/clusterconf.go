package lint

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
)

// vocabulary has the attributes and children of the elements that the daemon translates, including those of other programs
// that resemble them. The remaining elements are checked as the sections that they become.
var vocabulary = map[string][]string{
	"cluster":      {"name", "config_version", "cman", "clusternodes", "totem", "quorum", "quorumd", "logging", "uidgid", "system", "resources", "service"},
	"cman":         {"two_node", "expected_votes", "transport", "broadcast", "keyfile", "port", "cluster_id", "quorum_dev_poll", "multicast"},
	"multicast":    {"addr", "port", "ttl"},
	"clusternodes": {"clusternode"},
	"clusternode":  {"name", "nodeid", "votes", "altname"},
	"altname":      {"name", "port", "mcast", "ttl"},
	"quorumd":      {"device", "label", "votes", "master_wins", "heuristic"},
}

// readOnce are the elements of which the daemon reads only the first.
var readOnce = []string{"cman", "clusternodes", "totem", "quorum", "quorumd"}

// clusterConf checks the elements of a cluster.conf, and then the corosync.conf that it stands for.
func (l *linter) clusterConf(text []byte, cfg *config.Config) {
	var cluster config.Statement
	cluster, l.top, _ = config.ScanClusterConf(l.file, text) // the parser reports errors
	l.element(&cluster)
	for _, name := range readOnce {
		if all := config.Find(cluster.Body, name); len(all) > 1 {
			l.report(all[1].Line, "this <%s> is ignored; merge it with the one in line %d", name, all[0].Line)
		}
	}
	l.meaning(cfg)
}

func (l *linter) element(e *config.Statement) {
	known := vocabulary[e.Name]
	for i := 0; i < len(e.Body) && known != nil && len(l.problems) < maxProblems; i++ {
		s := &e.Body[i]
		switch right, home := nearest(known, s.Name), homes[s.Name]; {
		case slices.Contains(known, s.Name):
			l.element(s)
		case s.Section && right != "":
			l.report(s.Line, "unknown element <%s> is ignored with all its content; did you mean <%s>?", s.Name, right)
		case s.Section:
		case right != "":
			l.report(s.Line, "unknown attribute %q of <%s> is ignored; did you mean %s?", s.Name, e.Name, right)
		case s.Name == "quorum_votes" && e.Name == "clusternode":
			l.report(s.Line, "quorum_votes is ignored in <clusternode>; rename it to votes")
		case home == "totem" || home == "quorum":
			l.report(s.Line, "%s is ignored in <%s>; move it to <%s>", s.Name, e.Name, home)
		}
	}
}

// assignment shows how a key is written in the file.
func (l *linter) assignment(word, value string) string {
	if l.isXML {
		return word + `="` + value + `"`
	}
	return `"` + word + ": " + value + `"`
}
