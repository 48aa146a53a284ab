package manual

import (
	"path/filepath"
	"slices"
	"testing"
)

// Elsewhere has the pages and the sections ("page.md: heading") whose commands [FollowOperating] leaves out. The value names
// the test that runs them, or says why none does.
var Elsewhere = map[string]string{
	"getting-started.md":          "the caller of FollowOperating",
	"nodes.md":                    "TestTutorial and TestManual",
	"runbooks.md":                 "TestRunbooks",
	"security.md: By hand":        "TestTutorial and TestManual",
	"two-nodes.md":                "TestWitness in tests/packages",
	"upgrading.md":                "TestManual, and the tests of rollbacks in tests/packages",
	"lab.md: An example":          "TestLabPage",
	"lab.md: Fencing":             "TestLabPage",
	"lab.md: A witness":           "not run: it needs corosync-qnetd",
	"install.md: Debian":          "TestManual",
	"install.md: From a tarball":  "TestReleaseFiles",
	"install.md: From source":     "TestReadmeCommands runs its make commands",
	"install.md: With go install": "TestGoInstall has the same commands",

	"install.md: Building the repositories": "not run: it installs the build dependencies from the network",
	"install.md: The exporter alone":        "not run: it needs the distribution's daemon",
	"pacemaker.md: Installing Pacemaker":    "TestManual",
	"pacemaker.md: A first resource":        "TestManual",
	"pacemaker.md: Adding a node":           "TestManual",
	"pacemaker.md: Removing a node":         "TestManual",
	"pacemaker.md: Fencing with SBD":        "not run: it needs a kernel with a watchdog; tests/vm has the same stack",
	"pacemaker.md: DLM and GFS2":            "not run: it needs a kernel with the DLM; tests/vm has the same stack",
	"fencing.md: When fencing fails":        "not run: it needs a fence device that fails",

	overrideQuorum: "FollowOperating, as its last step",
}

const (
	overridePage, overrideSection = "quorum-and-fencing.md", "Overriding quorum"
	overrideQuorum                = overridePage + ": " + overrideSection
)

const writeOldFile = `printf '%s\n' 'totem {' 'version: 2' 'transport: udpu' 'interface {' 'ringnumber: 0' 'bindnetaddr: 192.0.2.0' \
	'member {' 'memberaddr: 192.0.2.11' '}' 'member {' 'memberaddr: 192.0.2.12' '}' '}' '}' >old.conf`

// around has scripts for node1. They bring about the situation of a section, and check its result or undo it.
var around = map[string]struct{ before, after string }{
	"configuration.md: Files of corosync 1 and 2": {writeOldFile, "grep 'ring0_addr: 192.0.2.12' new.conf"},

	"timeouts.md: silence_timeout": {"", "corosyncctl config unset totem.silence_timeout"}, // a busy test host pauses for longer
	"nozzle.md: Nozzle devices":    {"", "corosyncctl config show | grep noz0 && corosyncctl config unset nozzle"},
	"monitoring.md: Muting":        {"", "corosyncctl status | grep -F 'one-link (muted)'"},
	"monitoring.md: Maintenance":   {"corosyncctl ok-to-stop node3 --wait 2m", ""}, // the page's && would hide a refusal
	"monitoring.md: Logs":          {"mkdir -p /var/log/corosync", "test -e /var/log/corosync/corosync.log"},

	"troubleshooting.md: Reporting a bug": {"", "tar tf corosync-bundle.tar.gz | grep omitted.txt"},
	"backups.md: Backups of services":     {"corosyncctl kv put kept 1", "corosyncctl kv get kept"},
	"backups.md: From a stopped node":     {"corosyncctl status --wait 2m", "corosyncctl status --wait 2m"},
}

// Operating returns the pages of the part "Operating" of the manual in dir, in the order of its index.
func Operating(t testing.TB, dir string) []*Page {
	t.Helper()
	var pages []*Page
	for _, link := range Read(t, filepath.Join(dir, "README.md")).Links {
		if link.InTable && link.Section == "Operating" && filepath.Dir(link.Target) == "." {
			pages = append(pages, Read(t, filepath.Join(dir, link.Target)))
		}
	}
	if len(pages) == 0 {
		t.Fatalf("the index of %s has no Operating pages", dir)
	}
	return pages
}

// CommandSections returns the headings that have commands.
func (p *Page) CommandSections() []string {
	var sections []string
	for _, block := range p.Blocks {
		if block.Language == "sh" {
			sections = append(sections, block.Section)
		}
	}
	return slices.Compact(sections)
}

// FollowOperating runs all commands of the Operating pages but those in [Elsewhere], so a new section is run without a change here.
// It needs the cluster of getting-started.md, and leaves only node1 running.
func FollowOperating(t testing.TB, dir string, run Shell) {
	t.Helper()
	must := func(node, script string) {
		t.Helper()
		if script == "" {
			return
		}
		if out, err := run(node, script); err != nil {
			t.Fatalf("%s: %s: %v\n%s", node, script, err, out)
		}
	}
	prepared := 0
	for _, page := range Operating(t, dir) {
		name := filepath.Base(page.Path)
		for _, section := range page.CommandSections() {
			key := name + ": " + section
			if Elsewhere[name] != "" || Elsewhere[key] != "" {
				continue
			}
			scripts, ok := around[key]
			if ok {
				prepared++
			}
			must("node1", scripts.before)
			page.Follow(t, run, section)
			must("node1", scripts.after)
		}
	}
	if prepared != len(around) {
		t.Errorf("only %d of the %d sections with scripts were followed", prepared, len(around))
	}

	must("node2", "systemctl stop corosync")
	must("node3", "systemctl stop corosync")
	must("node1", "while corosync-quorumtool -s; do sleep 0.2; done")
	Read(t, filepath.Join(dir, overridePage)).Follow(t, run, overrideSection)
	must("node1", "corosyncctl status | grep 'example: quorum, 1 of 3 nodes'")
}
