//go:build system

package interop

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// should finds where openais' test programs say what came and what should have.
var should = regexp.MustCompile(`(\d+) \(should be (\d+)\)`)

// safServices are the services of the SA Forum that corosync-plugin has in itself, in the order in which they depend on each other.
var safServices = []string{"clm", "ckpt", "evt", "lck", "msg", "tmr"}

// withRunner returns a directory with the daemon, and beside it the program that runs services of 1.x.
func withRunner(t *testing.T) string {
	return filepath.Dir(harness.DaemonWithServices(t))
}

// openais is the installation of openais 1.1.4.
func openais(t *testing.T) string {
	prefix := harness.Peer(t, "openais")
	return prefix
}

// openaisPrograms runs openais' own test programs with its own libraries, or those of a directory as far as it has them.
func openaisPrograms(t *testing.T, n *netns.Node, ours string, programs ...string) {
	tests, libraries := harness.Peer(t, "openais-tests"), ours+":"+filepath.Join(openais(t), "lib")
	ends := map[string]string{
		"testclm": "Finalize  result is 1 (should be 1)", "testckpt": "PASSED: Finalize checkpoint", "testlck": "saLckFinalize 1 (should be 1)",
		"testmsg": "Finalize result is 1 (should be 1)", "testevt": "Done", "testtmr": "data=0xdecafbad",
	}
	for _, program := range programs {
		t.Run(program, func(t *testing.T) {
			out, err := n.TryTimeout(2*time.Minute, "\n", "env", "LD_LIBRARY_PATH="+libraries, "stdbuf", "-oL", filepath.Join(tests, program))
			if ours != "" { // testevt knows no version after the one of openais
				out = strings.Replace(out, "ERROR: Test 2 FAILED (expected 3 got SA_AIS_OK)", "", 1)
			}
			for _, m := range should.FindAllStringSubmatch(out, -1) {
				if m[1] != m[2] {
					t.Errorf("%s", m[0])
				}
			}
			if !strings.Contains(out, ends[program]) || strings.Contains(out, "FAILED") || strings.Contains(out, "ERROR") && program != "testtmr" {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// TestNativeServices runs the same programs on the services that corosync-plugin has in itself.
func TestNativeServices(t *testing.T) {
	t.Parallel()
	openais(t)
	daemon := netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")}
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	for _, nodes := range []int{1, 3} {
		t.Run(strconv.Itoa(nodes), func(t *testing.T) {
			c := netns.New(t, netns.Options{Nodes: nodes, Daemon: daemon})
			c.Start()
			c.WaitRing(formTimeout)
			programs := []string{"testclm", "testckpt", "testlck", "testmsg", "testevt"}
			if harness.Has(harness.Long) {
				programs = append(programs, "testtmr") // takes 80 s
			}
			for _, program := range programs {
				for _, n := range c.Nodes {
					if out, err := n.Try(cfgtool, "--load", "openais_"+strings.TrimPrefix(program, "test")); err != nil {
						t.Fatalf("%s: %v %s", n.Name, err, out)
					}
				}
			}
			openaisPrograms(t, c.Node(nodes), "", programs...)
			t.Run("ours", func(t *testing.T) {
				openaisPrograms(t, c.Node(nodes), netns.BuildLibraries(t), programs...)
			})
		})
	}
}

// TestSAForumFunctions calls each function of our libraries of the SA Forum. With the libraries of openais, if there are any, the same
// program prints the same.
func TestSAForumFunctions(t *testing.T) {
	t.Parallel()
	libraries, dir := netns.BuildLibraries(t), t.TempDir()
	c := netns.New(t, netns.Options{Nodes: 1, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")}})
	c.Start()
	c.WaitRing(formTimeout)
	for _, name := range safServices {
		c.Node(1).Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "openais_"+name)
	}
	for name, newer := range map[string]string{"saforum": "0", "saforum_newer": "1"} {
		program := filepath.Join(dir, name)
		// Optimised, the first program does not have the functions that it never calls: openais lacks them.
		harness.Run(t, "gcc", "-O1", "-Wall", "-Wextra", "-Werror", "-DNEWER="+newer, "-I../../include", "-o", program, "testdata/saforum.c",
			"-L"+libraries, "-Wl,-rpath-link,"+libraries, "-lSaClm", "-lSaCkpt", "-lSaEvt", "-lSaLck", "-lSaMsg", "-lSaTmr")
		run := func(libraries string) string {
			out, err := c.Node(1).TryTimeout(time.Minute, "", "env", "LD_LIBRARY_PATH="+libraries, program)
			if err != nil {
				t.Errorf("%v", err)
			}
			return out
		}
		golden, ours := "testdata/"+name+".golden", run(libraries)
		if *update {
			if err := os.WriteFile(golden, []byte(ours), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(golden)
		if err != nil {
			t.Fatal(err)
		}
		if d := diff(string(want), ours); d != "" {
			t.Errorf("- wanted, + with our libraries:\n%s", d)
		}
		if newer == "0" {
			t.Run("theirs", func(t *testing.T) {
				if d := diff(run(filepath.Join(openais(t), "lib")), ours); d != "" {
					t.Errorf("- with openais' libraries, + with ours:\n%s", d)
				}
			})
		}
	}
}

// TestPlugins runs the plug-ins of openais 1.1.4 beside our daemons, as they were compiled, and openais' own test
// programs with its own libraries on them. $COROSYNC_PEERS/openais is a prefix with openais and corosync 1.4, built by hand,
// and $COROSYNC_PEERS/openais-tests the directory of the test programs.
func TestPlugins(t *testing.T) {
	t.Parallel()
	netns.Need(t, "pkill")
	prefix := openais(t)
	dir := withRunner(t)
	if err := os.Symlink(filepath.Join(netns.BuildLibraries(t), "corosync-plugin-host"), filepath.Join(dir, "corosync-plugin-host")); err != nil {
		t.Fatal(err)
	}
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	c := netns.New(t, netns.Options{Nodes: 3, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}})
	c.Start()
	ring := c.WaitRing(formTimeout)
	for _, name := range safServices {
		for _, n := range c.Nodes {
			out, err := n.Try(cfgtool, "--load", "openais_"+name, filepath.Join(prefix, "libexec/lcrso/service_"+name+".lcrso"))
			if err != nil {
				t.Errorf("%s: %v %s", n.Name, err, out)
			}
		}
	}
	t.Log(c.Node(1).Exec(cfgtool, "--components"))
	openaisPrograms(t, c.Node(2), "", "testclm", "testckpt", "testlck", "testmsg", "testevt")
	// A crash costs the service's own clients an error, and nothing else.
	c.Node(1).Exec("pkill", "-9", "-f", "corosync-plugin-host .* openais_ckpt")
	c.Eventually(formTimeout, func() error {
		_, err := c.Node(1).Try("sh", "-c", cfgtool+" --components | grep -q 'openais_ckpt .* running .* 1$'")
		return err
	})
	if now := c.WaitRing(formTimeout); now != ring {
		t.Errorf("the ring was %s and is %s", ring, now)
	}
}
