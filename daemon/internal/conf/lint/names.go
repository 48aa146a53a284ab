package lint

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
)

// sections are those whose statements are checked.
var sections = []string{
	"totem", "totem.interface", "nodelist", "nodelist.node", "quorum", "quorum.device", "system", "resources", "logging",
	"logging.logger_subsys", "nozzle",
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

var (
	allKeys, allSections   = slices.Sorted(maps.Keys(keys)), slices.Concat(sections, otherSections)
	keyWords, sectionWords = bySection(allKeys), bySection(allSections)
)

// bySection groups the last words of dotted names by the path before them.
func bySection(names []string) map[string][]string {
	words := map[string][]string{}
	for _, name := range names {
		path, word := split(name)
		words[path] = append(words[path], word)
	}
	return words
}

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

// toLink0 replaces the number of a link, so that the spelling of ring1_addr can be compared with ring0_addr.
var toLink0 = strings.NewReplacer("1", "0", "2", "0", "3", "0", "4", "0", "5", "0", "6", "0", "7", "0")

func (l *linter) unknownKey(path string, s *config.Statement) {
	name := join(path, s.Name)
	if slices.Contains(foreign, name) {
		return
	}
	word := s.Name
	if path == "nodelist.node" {
		word = toLink0.Replace(strings.Replace(word, "link", "ring", 1))
	}
	right, home := nearest(keyWords[path], word), homes[s.Name]
	if i := strings.IndexAny(s.Name, "01234567"); right == "ring0_addr" && i >= 0 {
		right = "ring" + s.Name[i:i+1] + "_addr"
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

// serviceKeys reports misspellings of the keys that the daemon reads. The others belong to the service.
func (l *linter) serviceKeys(body []config.Statement) {
	for _, s := range body {
		if right := nearest([]string{"name", "program", "durable", "quota"}, s.Name); !s.Section && right != "" && right != s.Name {
			l.report(s.Line, "the daemon ignores the key %q; did you mean %s?", s.Name, right)
		}
	}
}

func (l *linter) unknownSection(path string, s *config.Statement) {
	known, name := allSections, join(path, s.Name)
	i := slices.IndexFunc(known, func(k string) bool { _, word := split(k); return word == s.Name })
	switch right := nearest(sectionWords[path], s.Name); {
	case slices.Contains(known, name):
	case name == "qb":
		l.report(s.Line, "section qb is ignored; set system.qb_ipc_type instead")
	case i >= 0:
		home, _ := split(known[i])
		l.report(s.Line, "section %s is ignored %s; it belongs %s", s.Name, describe(path), describe(home))
	case right != "":
		l.report(s.Line, "unknown section %q is ignored with all its keys; did you mean %s?", s.Name, right)
	}
}

// homes maps a word to the first section in which it is an effective key. Common words say nothing about the author's intent.
var homes = func() map[string]string {
	m, common := map[string]string{}, []string{"name", "timeout", "version", "priority", "key", "model"}
	for _, name := range slices.Backward(allKeys) {
		if path, word := split(name); !keys[name].Ignored && !slices.Contains(common, word) {
			m[word] = path
		}
	}
	return m
}()

var toUnderscores = strings.NewReplacer("-", "_", " ", "_")

// nearest returns the known word of which word is a likely misspelling.
func nearest(known []string, word string) string {
	word = toUnderscores.Replace(strings.ToLower(word))
	for edits := range min(len(word)/4, 2) + 1 {
		for _, w := range known {
			if within(word, w, edits) {
				return w
			}
		}
	}
	return ""
}

// within reports whether at most n insertions, deletions, substitutions and transpositions turn a into b.
func within(a, b string, n int) bool {
	if n == 0 || len(a) > len(b)+n || len(b) > len(a)+n {
		return a == b
	}
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if a == "" || b == "" {
		return true
	}
	swapped := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	return within(a[1:], b, n-1) || within(a, b[1:], n-1) || within(a[1:], b[1:], n-1) || swapped && within(a[2:], b[2:], n-1)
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
