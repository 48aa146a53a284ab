//go:build system

package interop

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// last1x are programs of 1.4 for the services that 3.x does not have, with what they print, in this order. $P is their directory,
// $CFGTOOL ours.
var last1x = []struct {
	shell string
	want  []string
}{
	{"timeout 10 stdbuf -oL $P/evsverify", []string{`This is message +\d{3}`}},
	{"timeout 14 stdbuf -oL $P/evsbench", []string{`\d+ Writes`}}, // prints after ten seconds
	{"timeout 5 stdbuf -oL $P/testevs", []string{`Init result 1`, `Join result 1`}},

	{"$P/testconfdb write", []string{`KEY grot=perrins`, `KEY testkey=newtwo`, `incremented value = 46`, `decremented value = 45`,
		`confdb_write returned 1`, `OBJECT: totem `, `totem/version = '2'`, `totem/secauth = 'off'`, `"grot" key returned: 11`, `result is 1`}},
	{"$P/testconfdb reload", []string{`noflush\): 1 `, `flush\): 1 `, `result is 1`}},
	{"$P/corosync-objctl -a", []string{`(?m)^nodelist\.node\.0\.nodeid=1$`, `(?m)^totem\.version=2$`}},
	{"$P/corosync-objctl quorum", []string{`(?m)^quorum\.provider=corosync_votequorum$`}},
	{"$P/corosync-objctl -c own.empty && $P/corosync-objctl own", []string{`^own\.empty\n$`}},
	{"$P/corosync-objctl -n own.sub.key=5 && $P/corosync-objctl -w own.sub.key=6 && $P/corosync-objctl own", []string{`^own\.empty\nown\.sub\.key=6\n$`}},
	{"$P/corosync-objctl -d own.sub.key && $P/corosync-objctl -d own.empty && $P/corosync-objctl own", []string{`^own\.sub\n$`}},
	{"$P/corosync-objctl -d own; $P/corosync-objctl own; echo gone", []string{`^gone`}},
	{"printf '# from a file\nown.file.a = 1\nown.file.b = two\n' >own.conf && $P/corosync-objctl -p own.conf && $P/corosync-objctl own",
		[]string{`^own\.file\.a=1\nown\.file\.b=two\n$`}},
	{"$P/corosync-objctl -w totem.token=3100 && $P/corosync-objctl totem runtime.config",
		[]string{`(?m)^totem\.token=3100$`, `(?m)^runtime\.totem\.token=3100$`}},
	{"mkfifo keys; stdbuf -oL $P/corosync-objctl -t own <keys >seen & exec 3>keys; until grep -q finish seen; do sleep 0.05; done; " +
		"$CFGTOOL --replace; $P/corosync-objctl -w own.file.a=3; $P/corosync-objctl -c own.new; $P/corosync-objctl -d own.file; until grep -q deleted seen; do sleep 0.05; done; " +
		"echo q >&3; wait; cat seen", []string{`done: `, `key_changed> file\.a=3`, `object_created>new`, `key_changed> file\.b=\n`, `object_deleted>file`}},
	{"$P/corosync-pload", []string{`Init result 1`}}, // the last, since it goes on after its end
}

// TestEVS runs corosync 1.4's programs for extended virtual synchrony and for its object database on our daemons, as they were built,
// with their own libraries and with ours.
func TestEVS(t *testing.T) {
	t.Parallel()
	netns.Need(t, "stdbuf", "timeout")
	programs := programs1x(t, "evsverify", "evsbench", "testevs", "testconfdb", "corosync-objctl")
	t.Run("theirs", func(t *testing.T) { runLast1x(t, programs, programs) })
	t.Run("ours", func(t *testing.T) { runLast1x(t, programs, netns.BuildLibraries(t)+":"+programs) })
}

// TestSources1x compiles the same programs from their sources, with our headers and libraries. $COROSYNC_PEERS/corosync1-sources is the directory of
// corosync 1.4's sources.
func TestSources1x(t *testing.T) {
	t.Parallel()
	sources := harness.Peer(t, "corosync1-sources")
	libraries, dir := netns.BuildLibraries(t), t.TempDir()
	// What configure would write is not needed.
	if err := os.WriteFile(filepath.Join(dir, "config.h"), []byte("#define _GNU_SOURCE\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, p := range []struct{ file, more, library string }{
		{"tools/corosync-objctl", "", "confdb"}, {"test/testconfdb", "", "confdb"}, {"test/evsbench", "", "evs"}, {"test/testevs", "", "evs"},
		{"test/evsverify", "exec/crypto.c", "evs"}, {"tools/corosync-pload", "", "pload"},
	} {
		args := []string{"-w", "-I" + dir, "-I../../include", "-o", filepath.Join(dir, filepath.Base(p.file)), filepath.Join(sources, p.file+".c")}
		if p.more != "" {
			args = append(args, filepath.Join(sources, p.more))
		}
		harness.Run(t, append([]string{"gcc"}, append(args, "-L"+libraries, "-Wl,-rpath-link,"+libraries, "-l"+p.library, "-lcorosync_common")...)...)
	}
	runLast1x(t, dir, libraries)
}

// newLast1x is a ring of two with the service for libevs.
func newLast1x(t *testing.T) *netns.Cluster {
	c := netns.New(t, netns.Options{Nodes: 2, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")},
		Totem: []netns.KV{{Key: "secauth", Value: "off"}}})
	c.UpAndFormed(formTimeout)
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	for _, n := range c.Nodes {
		if out, err := n.Try(cfgtool, "--load", "corosync_evs"); err != nil {
			t.Fatalf("%s: %v %s", n.Name, err, out)
		}
	}
	return c
}

// TestLast1xFunctions calls each function of libconfdb, libevs and libpload. With the libraries of 1.4, if there are any, the same program
// prints the same.
func TestLast1xFunctions(t *testing.T) {
	t.Parallel()
	libraries, program := netns.BuildLibraries(t), filepath.Join(t.TempDir(), "last1x")
	harness.Run(t, "gcc", "-Wall", "-Wextra", "-Werror", "-I../../include", "-o", program, "testdata/last1x.c", "-L"+libraries, "-Wl,-rpath-link,"+libraries,
		"-lconfdb", "-levs", "-lpload")
	const golden = "testdata/last1x.golden"
	want, err := os.ReadFile(golden)
	if err != nil && !*update {
		t.Fatal(err)
	}
	c := newLast1x(t)
	run := func(libraries string) string {
		out, err := c.Node(1).TryTimeout(60*time.Second, "", "env", "LD_LIBRARY_PATH="+libraries, program)
		if err != nil {
			t.Errorf("%v", err)
		}
		none, err := exec.Command("env", "LD_LIBRARY_PATH="+libraries, "unshare", "-rn", program, "nobody").CombinedOutput()
		if err != nil {
			t.Errorf("%v", err)
		}
		return out + string(none)
	}
	ours := run(libraries)
	if *update {
		if err := os.WriteFile(golden, []byte(ours), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if d := diff(string(want), ours); d != "" {
		t.Errorf("- wanted, + with our libraries:\n%s", d)
	}
	t.Run("theirs", func(t *testing.T) {
		if d := diff(run(programs1x(t, "libconfdb.so.4", "libevs.so.4", "libpload.so.4")), ours); d != "" {
			t.Errorf("- with 1.4's libraries, + with ours:\n%s", d)
		}
	})
}

// runLast1x runs the programs of a directory with the libraries of another one.
func runLast1x(t *testing.T, programs, libraries string) {
	c, dir, cfgtool := newLast1x(t), t.TempDir(), netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	for _, p := range last1x {
		out, err := c.Node(1).TryTimeout(90*time.Second, "", "sh", "-c",
			"cd "+dir+"; CFGTOOL="+cfgtool+"; P="+programs+"; export LD_LIBRARY_PATH="+libraries+"; "+p.shell)
		if strings.Contains(out, "ERROR") {
			t.Errorf("%s:\n%s", p.shell, lastLines(out, 10))
		}
		rest := out
		for _, w := range p.want {
			at := regexp.MustCompile(w).FindStringIndex(rest)
			if at == nil {
				t.Errorf("%s (%v): no %q in\n%s", p.shell, err, w, lastLines(out, 40))
				break
			}
			rest = rest[at[1]:]
		}
	}
}
