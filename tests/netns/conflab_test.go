//go:build system

package netns

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const confPatience = 15 * time.Second

// confKeys are lines of corosync.conf by path. Those under nodelist.node belong to node 1, and an empty value omits a line.
type confKeys map[string]string

// confFixture is the cluster that a probe needs. The zero value is one node over udpu.
type confFixture struct {
	nodes   int // that run
	listed  int // in the nodelist, if not as many
	links   int // networks; the nodelist starts with all of them unless oneLink is set
	oneLink bool
	keys    confKeys
	prepare func(*confLab)
}

// confLab is a cluster whose configuration is edited key by key.
type confLab struct {
	*Cluster
	node          *Node // node 1
	keys          confKeys
	listed, links int
	subject       int           // the link that the interface section is about
	messages      int           // counter for unique messages and names
	syslog        func() string // with confMockSyslog
}

func newConfLab(t *testing.T, f confFixture) *confLab {
	c := New(t, Options{Nodes: f.nodes, Links: f.links, Daemon: GoDaemon(t)})
	l := &confLab{Cluster: c, node: c.Node(1), listed: cmp.Or(f.listed, c.Opt.Nodes), links: c.Opt.Links, keys: confKeys{
		"totem.version": "2", "totem.cluster_name": "lab", "totem.transport": UDPU, "quorum.provider": "corosync_votequorum",
		"logging.to_stderr": "no", "logging.to_syslog": "no", "logging.to_logfile": "yes", "logging.debug": "on",
		"logging.logfile": "/var/log/corosync/corosync.log", "system.sched_rr": "no",
	}}
	if f.oneLink {
		l.links = 1
	}
	maps.Copy(l.keys, f.keys)
	if f.prepare != nil {
		f.prepare(l)
	}
	return l
}

// String renders the keys as nested sections.
func (k confKeys) String() string {
	var b strings.Builder
	sections := map[string]confKeys{}
	for _, path := range slices.Sorted(maps.Keys(k)) {
		switch name, rest, nested := strings.Cut(path, "."); {
		case k[path] == "":
		case !nested:
			b.WriteString(name + ": " + k[path] + "\n")
		case sections[name] == nil:
			sections[name] = confKeys{rest: k[path]}
		default:
			sections[name][rest] = k[path]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		b.WriteString(name + " {\n" + sections[name].String() + "}\n")
	}
	return b.String()
}

func (l *confLab) write() {
	keys, nodelist := maps.Clone(l.keys), ""
	for id := 1; id <= l.listed; id++ {
		node := confKeys{"nodeid": strconv.Itoa(id), "name": fmt.Sprintf("n%d", id)}
		for link := range l.links {
			node[fmt.Sprintf("ring%d_addr", link)] = nodeIP(link, id).String()
		}
		for path, value := range keys {
			if name, ok := strings.CutPrefix(path, "nodelist.node."); ok {
				node[name] = value
				delete(keys, path)
			}
		}
		nodelist += "node {\n" + node.String() + "}\n"
	}
	for _, n := range l.Nodes {
		l.must(n.WriteConf(keys.String() + "nodelist {\n" + nodelist + "}\n"))
	}
}

// members are the nodes that run a daemon.
func (l *confLab) members() []*Node { return l.Nodes[:min(len(l.Nodes), l.listed)] }

func (l *confLab) start() {
	l.write()
	for _, n := range l.members() {
		n.Start()
	}
	l.awaitMembers()
}

func (l *confLab) awaitMembers() {
	l.Eventually(patience, func() error {
		for _, n := range l.members() {
			if !n.Running() {
				l.t.Fatalf("%s: the daemon has exited: %s", n.Name, n.Proc().Output())
			}
			if out, err := n.Try("corosync-cmapctl", "runtime.members."); strings.Count(out, "= joined") != len(l.members()) {
				return fmt.Errorf("%s: members: %s (%v)", n.Name, out, err)
			}
		}
		return nil
	})
}

func (l *confLab) restart() {
	for _, n := range l.members() {
		n.Stop()
	}
	l.start()
}

func (l *confLab) tryReload() error {
	l.write()
	if out, err := l.node.Try("corosync-cfgtool", "-R"); err != nil {
		return fmt.Errorf("reload: %w: %s", err, out)
	}
	return nil
}

func (l *confLab) reload() { l.must(l.tryReload()) }

// addLink adds link 1 by a reload, and makes it the subject of the interface section.
func (l *confLab) addLink() {
	l.links, l.subject, l.keys["totem.interface.linknumber"] = 2, 1, "1"
	l.reload()
}

var confCmapLine = regexp.MustCompile(`(?m)^(\S+) \(\w+\) = (.*)$`)

// cmap returns the keys of node 1 that have a prefix, from the statistics map if it starts with "stats.".
func (l *confLab) cmap(prefix string) map[string]string {
	argv := []string{"corosync-cmapctl", prefix}
	if strings.HasPrefix(prefix, "stats.") {
		argv = []string{"corosync-cmapctl", "-m", "stats", prefix}
	}
	out, err := l.node.Try(argv...)
	if noMatch := ExitCode(err) == 1 && out == ""; err != nil && !noMatch {
		l.t.Fatalf("%v: %v: %s", argv, err, out)
	}
	values := map[string]string{}
	for _, m := range confCmapLine.FindAllStringSubmatch(out, -1) {
		values[m[1]] = m[2]
	}
	return values
}

func (l *confLab) get(key string) string { return l.cmap(key)[key] }

func (l *confLab) set(key, kind, value string) {
	l.node.Exec("corosync-cmapctl", "-s", key, kind, value)
}

// status returns a field of corosync-quorumtool, or the reason why it has none.
func (l *confLab) status(field string) string {
	st, err := l.node.Status()
	if err != nil {
		return err.Error()
	}
	return st.Fields[field]
}

// multicast sends a compressible message of about 300 bytes from node 1, and waits until the last node has delivered it.
func (l *confLab) multicast() {
	l.messages++
	version := strconv.Itoa(l.messages)
	l.set("totem.config_version", "u64", version)
	l.Eventually(patience, func() error {
		out, err := l.Nodes[len(l.Nodes)-1].Try("corosync-cmapctl", "-g", "runtime.members.1.config_version")
		if !strings.HasSuffix(out, "= "+version+"\n") {
			return fmt.Errorf("message %s was not delivered: %s (%v)", version, out, err)
		}
		return nil
	})
}

// logged runs action and returns the first group of the next match of pattern in the log of node 1, or "" after limit.
func (l *confLab) logged(limit time.Duration, pattern string, action func()) string {
	return confNextMatch(l.node.ReadLog, limit, pattern, action)
}

func confNextMatch(read func() string, limit time.Duration, pattern string, action func()) string {
	re, offset := regexp.MustCompile(pattern), len(read())
	action()
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if m := re.FindStringSubmatch(read()[offset:]); m != nil {
			return m[1]
		}
	}
	return ""
}

// lastLogged returns the first group of the last match of pattern since the daemon of node 1 was started.
func (l *confLab) lastLogged(pattern string) string {
	log := l.node.ReadLog()
	all := regexp.MustCompile(pattern).FindAllStringSubmatch(log[max(strings.LastIndex(log, "starting up"), 0):], -1)
	if all == nil {
		return ""
	}
	return all[len(all)-1][1]
}

// proc returns a file of /proc about the daemon of node 1.
func (l *confLab) proc(name string) string {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", l.node.Proc().PID(), name))
	l.must(err)
	return string(b)
}

// file returns the content of a file below the directory of node 1, or "" if it does not exist.
func (l *confLab) file(name string) string {
	b, err := os.ReadFile(filepath.Join(l.node.Dir(), name))
	if !os.IsNotExist(err) {
		l.must(err)
	}
	return string(b)
}

// confSecrets are the shared keys that a probe can tell apart. The daemon uses a key in the file with its terminating NUL.
var confSecrets = map[string][]byte{
	"authkey": bytes.Repeat([]byte("a"), 256), "otherkey": bytes.Repeat([]byte("b"), 256),
	"inline": append(bytes.Repeat([]byte("c"), 127), 0),
}

func (l *confLab) writeSecrets() {
	for _, n := range l.Nodes {
		for name, secret := range confSecrets {
			l.must(os.WriteFile(filepath.Join(n.Dir(), "etc", name), secret, 0o600))
		}
	}
}

// wrap runs the daemon of node 1 through another command.
func (l *confLab) wrap(argv ...string) {
	d := &l.node.Daemon
	d.Path, d.Args = argv[0], append(argv[1:], d.Path, "-f")
}

func confChoose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

func confMillis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

func confFormat(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }
