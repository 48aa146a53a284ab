package conflint

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
)

// sections are those whose statements are checked.
var sections = []string{
	"totem", "totem.interface", "nodelist", "nodelist.node", "quorum", "quorum.device", "system", "resources", "logging",
	"logging.logger_subsys",
}

// otherSections are known, but have free or separately validated content.
var otherSections = []string{
	"totem.interface.member", "quorum.device.net", "quorum.device.heuristics", "resources.system", "resources.process",
	"logging.logging_daemon", "uidgid", "service",
}

// keys maps SECTION.WORD to the schema.
var keys = func() map[string]*config.Key {
	m := map[string]*config.Key{"logging.logger_subsys.subsys": {}, "nodelist.node.ring0_addr": {}}
	for i := range config.Schema {
		k := &config.Schema[i]
		m[strings.ReplaceAll(k.Name, ".N.", ".")] = k
		if word, ok := strings.CutPrefix(k.Name, "logging."); ok {
			m["logging.logger_subsys."+word] = k
		}
	}
	return m
}()

// foreign keys belong to other software or are obsolete and harmless, although they resemble ours.
var foreign = []string{
	"totem.cluster_uuid", "totem.crypto_type", "totem.interface.ringnumber", "nodelist.node.id", "quorum.device.mode",
	"logging.to_file", "logging.syslog_level", "logging.logger_subsys.to_file", "logging.logger_subsys.syslog_level",
}

// synonyms are wrong words that no edit distance finds.
var synonyms = map[string]string{
	"nodelist.node.votes": "quorum_votes", "totem.token_timeout": "token", "totem.interface.port": "mcastport",
	"totem.interface.priority": "knet_link_priority", "totem.name": "cluster_name", "totem.authkey": "keyfile",
}

func split(name string) (path, word string) {
	i := strings.LastIndexByte(name, '.')
	return name[:max(i, 0)], name[i+1:]
}

func describe(path string) string {
	if path == "" {
		return "at the top level"
	}
	return "in section " + path
}

// digits matches the number of a link, so that the spelling of ring1_addr can be compared with ring0_addr.
var digits = regexp.MustCompile(`[0-7]`)

func (l *linter) unknownKey(path string, s *config.Statement) {
	name := join(path, s.Name)
	if slices.Contains(foreign, name) {
		return
	}
	known := slices.Sorted(maps.Keys(keys))
	word := s.Name
	if path == "nodelist.node" {
		word = digits.ReplaceAllString(strings.Replace(word, "link", "ring", 1), "0")
	}
	right, home := nearest(known, path, word), homeOf(known, s.Name)
	if number := digits.FindString(s.Name); right == "ring0_addr" && number != "" {
		right = "ring" + number + "_addr"
	}
	switch {
	case synonyms[name] != "":
		l.report(s.Line, "unknown key %q is ignored; did you mean %s?", s.Name, synonyms[name])
	case home != "":
		l.report(s.Line, "%s is ignored %s; move it to section %s", s.Name, describe(path), home)
	case right != "":
		l.report(s.Line, "unknown key %q is ignored; did you mean %s?", s.Name, right)
	}
}

func (l *linter) unknownSection(path string, s *config.Statement) {
	known, name := slices.Concat(sections, otherSections), join(path, s.Name)
	i := slices.IndexFunc(known, func(k string) bool { _, word := split(k); return word == s.Name })
	switch right := nearest(known, path, s.Name); {
	case slices.Contains(known, name):
	case name == "nozzle":
		l.report(s.Line, "nozzle devices are not supported, so this section creates no interface; remove it")
	case name == "qb":
		l.report(s.Line, "section qb is ignored; set system.qb_ipc_type instead")
	case i >= 0:
		home, _ := split(known[i])
		l.report(s.Line, "section %s is ignored %s; it belongs %s", s.Name, describe(path), describe(home))
	case right != "":
		l.report(s.Line, "unknown section %q is ignored with all its keys; did you mean %s?", s.Name, right)
	}
}

// homeOf returns the section in which word is an effective key. Common words say nothing about the author's intent.
func homeOf(known []string, word string) string {
	if slices.Contains([]string{"name", "timeout", "version", "priority", "key", "model"}, word) {
		return ""
	}
	for _, name := range known {
		if path, w := split(name); w == word && !keys[name].Ignored {
			return path
		}
	}
	return ""
}

// nearest returns the known word in path of which word is a likely misspelling.
func nearest(known []string, path, word string) (best string) {
	word = strings.NewReplacer("-", "_", " ", "_").Replace(strings.ToLower(word))
	limit := min(len(word)/4, 2)
	for _, name := range known {
		if p, w := split(name); p == path {
			if d := distance(word, w); d <= limit {
				best, limit = w, d-1
			}
		}
	}
	return best
}

// distance counts the insertions, deletions, substitutions and transpositions that turn a into b.
func distance(a, b string) int {
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			if i == 0 || j == 0 {
				d[i][j] = i + j
				continue
			}
			substitution := 1
			if a[i-1] == b[j-1] {
				substitution = 0
			}
			d[i][j] = min(d[i-1][j]+1, d[i][j-1]+1, d[i-1][j-1]+substitution)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d[i][j] = min(d[i][j], d[i-2][j-2]+1)
			}
		}
	}
	return d[len(a)][len(b)]
}

// linkOfAddr returns the N of ringN_addr, or -1.
func linkOfAddr(word string) int {
	number, prefixed := strings.CutPrefix(word, "ring")
	number, suffixed := strings.CutSuffix(number, "_addr")
	if n, err := strconv.ParseUint(number, 10, 8); prefixed && suffixed && err == nil {
		return int(n)
	}
	return -1
}
