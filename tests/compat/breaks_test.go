//go:build system && long

package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

const tools = "libcorosync-go/cmd/internal/"

// breaks are edits that still compile, each with a part of the expected report.
var breaks = []struct{ surface, files, before, after, want string }{
	{"go-api", "libcorosync-go/conn/*.go", "func CoroService(", "func _(", "libcorosync-go/conn.CoroService: removed"},
	{"go-api", "libcorosync-go/quorum/*.go", "TrackChangesOnly = 4", "TrackChangesOnly = 8", "TrackChangesOnly: value changed"},
	{"flags", tools + "cfgtool/*.go", `{Name: "brief", Short: 'b'},`, "", "corosync-cfgtool --brief:"},
	{"flags", tools + "cpgtool/*.go", "options.Added = tool.OutputOptions", "", "corosync-cpgtool --output VALUE:"},
	{"flags", tools + "status/*.go", `Aliases: []string{"w"},`, "", "corosync-status -w:"},
	{"flags", "daemon/cmd/corosync/*.go", `"c:l:f`, `"c:f`, "corosync -l VALUE:"},
	{"flags", "daemon/lab/labcmd/*.go", `"loss", "heal",`, `"loss",`, "corosync-lab heal:"},
	{"config-keys", "daemon/config/*.go", `{Name: "totem.secauth"`, `{Name: "totem.secure"`, "totem.secauth (str):"},
	{"cmap-constants", "daemon/*/*.go", `"runtime.force_gather"`, `"runtime.gather"`, "runtime.force_gather:"},
	{"cmap-keys", "daemon/stats/*.go", `"msg_reserved"`, `"reserved"`, "stats.pg.msg_reserved (u32):"},
	{"json-fields", tools + "cpgtool/*.go", `json:"name"`, `json:"group"`, "corosync-cpgtool $.groups[].name"},
	{"metrics", tools + "exporter/*.go", `"node", "id")`, `"node", "nodeid")`, "corosync_node_info{id,node}"},
	{"routes", tools + "status/*.go", "GET /history.json", "GET /past.json", "GET /history.json:"},
	{"packages", "packaging/debian/control", "Package: libcpg4", "Package: libcpg5", "deb libcpg4:"},
	{"c-symbols", "libcorosync-go/shim/cpg.map", "CPG_1.0", "CPG_2.0", "cpg_join@COROSYNC_CPG_1.0:"},
	{"c-symbols", "libcorosync-go/shim/libs.mk", ":= 7.", ":= 8.", "libcfg.so.7 "},
}

// TestBreaksAreDetected applies the breaks to a copy of the working tree.
func TestBreaksAreDetected(t *testing.T) {
	broken := &tree{dir: t.TempDir()}
	workingTree(t).run(t, "cp", "-R", "go.mod", "go.sum", "Makefile", "daemon", "include", "lcr", "libcorosync-go",
		"packaging", "tests", broken.dir)
	for _, b := range breaks {
		for _, file := range glob(t, broken.dir, b.files) {
			path := filepath.Join(broken.dir, file)
			check(t, os.WriteFile(path, []byte(strings.ReplaceAll(harness.ReadFile(t, path), b.before, b.after)), 0o644))
		}
	}
	eachSurface(t, broken, func(t *testing.T, s surface, entries []string) {
		var report string
		for _, commit := range release.All() {
			changes := s.compare(t, broken, readEntries(t, s.baseline(commit)), entries)
			report += strings.Join(without(changes, s.knownBreaks(t, commit)), "\n") + "\n"
		}
		for _, b := range breaks {
			if b.surface == s.name && !strings.Contains(report, b.want) {
				t.Errorf("after replacing %q in %s, the report lacks %q:\n%s", b.before, b.files, b.want, report)
			}
		}
	})
}
