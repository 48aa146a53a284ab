package compat

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func configKeys(t *testing.T, tr *tree) []string {
	printer, err := filepath.Abs("testdata/schema/main.go")
	check(t, err)
	return strings.Split(strings.TrimSpace(tr.run(t, "go", "run", printer)), "\n")
}

var (
	runtimeKey    = regexp.MustCompile(`^(runtime|config|cfg|quorum|resources|stats)(\.\w+)+$`)
	dumpedKey     = regexp.MustCompile(`(?m)^\S+ \(\w+\)`)
	publishedKey  = regexp.MustCompile(`^(runtime|config|resources|stats|internal_configuration|totem\.interface)\.|^nodelist\.local_`)
	connection    = regexp.MustCompile(`^stats\.ipcs\.service\d+\.\d+\.\w+`)
	hostDependent = regexp.MustCompile(`^(stats\.schedmiss|runtime\.findings|runtime\.totem\.unheard)`)
	keyIndex      = regexp.MustCompile(`\.(node|link|)\d+\b`)
)

// cmapConstants lists the keys that the daemon names in constants. They include those that an idle cluster lacks, such
// as triggers and the result of a live upgrade.
func cmapConstants(t *testing.T, tr *tree) []string {
	var keys []string
	for _, p := range tr.programs(t) {
		if p.name != "corosync" {
			continue
		}
		for d, e := range find[ast.Expr](p) {
			if key := d.text(e); runtimeKey.MatchString(key) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// cmapKeys lists the keys and types in both maps of a running two-node cluster.
func cmapKeys(t *testing.T, tr *tree) []string {
	harness.Require(t, harness.Namespaces)
	check(t, netns.ProvideTools("corosync-cmapctl"))
	daemon := netns.Daemon{Name: "go", Path: filepath.Join(t.TempDir(), "corosync")}
	tr.run(t, "go", "build", "-o", daemon.Path, "./daemon/cmd/corosync")
	keys := clusterKeys(t, daemon, netns.UDPU)
	if _, err := os.Stat(filepath.Join(tr.dir, "daemon/knet")); err == nil { // the first release has no knet
		keys = append(keys, clusterKeys(t, daemon, netns.Knet)...)
	}
	return keys
}

func clusterKeys(t *testing.T, daemon netns.Daemon, transport string) []string {
	c := netns.New(t, netns.Options{Nodes: 2, Transport: transport, Daemon: daemon, TokenMS: 5000, Quorum: []netns.KV{
		{Key: "two_node", Value: "0"}, {Key: "wait_for_all", Value: "1"}, {Key: "auto_tie_breaker", Value: "1"},
		{Key: "expected_votes_tracking", Value: "1"},
	}})
	c.UpAndFormed(time.Minute)
	c.WaitQuorate(time.Minute, true, 1, 2)
	dump := c.Node(1).Exec("corosync-cmapctl") + "\n" + c.Node(1).Exec("corosync-cmapctl", "-m", "stats")
	var keys []string
	for _, key := range dumpedKey.FindAllString(dump, -1) {
		// Other sections repeat the harness's configuration file.
		if publishedKey.MatchString(key) && !hostDependent.MatchString(key) {
			key = connection.ReplaceAllString(key, "stats.ipcs.CONNECTION")
			keys = append(keys, keyIndex.ReplaceAllString(key, ".${1}N"))
		}
	}
	return keys
}
