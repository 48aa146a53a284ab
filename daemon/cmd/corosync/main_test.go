package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/guardian"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// asDaemon makes the test binary run as the program: tests of exit codes,
// working directories and daemonizing need a process of their own.
const asDaemon = "COROSYNC_TEST_AS_DAEMON"

func TestMain(m *testing.M) {
	if guardian.IsGuardian(os.Args) { // of a daemon that this program has been
		os.Exit(guardian.Run(os.Args))
	}
	if os.Getenv(asDaemon) != "" {
		os.Exit(run(append([]string{"corosync"}, os.Args[1:]...), os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// program runs the daemon's program with args.
func program(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	return execute(t, append(os.Environ(), asDaemon+"=1"), os.Args[0], args...)
}

func execute(t *testing.T, env []string, name string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = env, &out, &errs
	cmd.WaitDelay = 10 * time.Second
	timer := time.AfterFunc(30*time.Second, func() { _ = cmd.Process.Kill() })
	defer timer.Stop()
	if err := cmd.Run(); err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

func TestOptions(t *testing.T) {
	const none = "/nonexistent/corosync.conf"
	unreadable := "Can't read file " + none + ": No such file or directory\n"
	for _, tc := range []struct {
		args   []string
		stderr string
		code   int
	}{
		{[]string{"-h"}, "corosync: invalid option -- 'h'\n" + usage, 1},
		{[]string{"--verbose"}, "corosync: invalid option -- '-'\n" + usage, 1},
		{[]string{"-c"}, "corosync: option requires an argument -- 'c'\n" + usage, 1},
		{[]string{"-fx"}, "corosync: invalid option -- 'x'\n" + usage, 1},
		{[]string{"-t", "-c", none}, unreadable, 8},
		{[]string{"-c" + none, "-f"}, unreadable, 8},
		{[]string{"-ftc", none}, unreadable, 8},
		{[]string{"word", "-tc", none, "word"}, unreadable, 8},
		{[]string{"-t", "-c" + none, "--", "-x"}, unreadable, 8},
		{[]string{"-c", strings.Repeat("x", 5000)}, "Config file path too long.\n", 1},
		{[]string{"-l", strings.Repeat("x", 5000)}, "PID lock file path too long.\n", 1},
	} {
		stdout, stderr, code := program(t, tc.args...)
		if stderr != tc.stderr || code != tc.code || stdout != "" {
			t.Errorf("%.60q: %d %q", tc.args, code, stderr)
		}
	}
	stdout, stderr, code := program(t, "-v", "-x")
	if code != 0 || stderr != "" || !strings.HasPrefix(stdout, "Corosync Cluster Engine, version '3.2.0'\nThis is corosync-go "+version.Number()) {
		t.Errorf("-v: %d %q %q", code, stdout, stderr)
	}
	for _, line := range []string{
		"Available crypto ciphers: none aes-128-cbc aes128 aes-192-cbc aes192 aes-256-cbc aes256\n",
		"Available crypto hashes: none md5 sha1 sha256 sha384 sha512\n",
	} {
		if !strings.Contains(stdout, line) {
			t.Errorf("-v lacks %q: %s", line, stdout)
		}
	}
}

var (
	stamp  = regexp.MustCompile(`(?m)^[A-Z][a-z]{2} \d\d \d\d:\d\d:\d\d(\.\d{3})? `)
	place  = regexp.MustCompile(`(?m) at \w+\.(c|go):\d+\.$`)
	caller = regexp.MustCompile(`\] \w+\.(c|go):\w+:\d+ `) // fileline and function_name
	// 3.1.7 does not know the long names.
	ciphers = regexp.MustCompile(`cipher type\. Should be .*`)
	// Hints that one of the two gives and the other does not.
	chatter = regexp.MustCompile(`(?m)^(debug|warning) .*\n`)
)

// messages normalizes what -t wrote.
func messages(s string) []string {
	s = place.ReplaceAllString(stamp.ReplaceAllString(s, ""), " at X")
	s = caller.ReplaceAllString(s, "] ")
	s = ciphers.ReplaceAllString(s, "cipher type")
	return strings.Split(strings.TrimSpace(chatter.ReplaceAllString(s, "")), "\n")
}

// Files that are right in form, and with which no daemon would start. The C daemon's -t passes them all.
func TestConfigTestStarts(t *testing.T) {
	t.Setenv("STATE_DIRECTORY", t.TempDir())
	const text = "totem {\nversion: 2\n}\nnodelist {\nnode {\nring0_addr: 127.0.0.1\nnodeid: 1\n}\n}\n" +
		"logging {\nto_syslog: no\nto_stderr: no\n}\n"
	for more, reason := range map[string]string{
		"quorum {\nprovider: corosync_votequorum\n}\nresources {\nwatchdog_device: /nonexistent\n}\n": "",
		"quorum {\nprovider: corosync_ykd\n}\n":                                                       `quorum.provider is "corosync_ykd", but must be corosync_votequorum`,
		"totem {\ninterface {\nlinknumber: 0\nknet_transport: sctp\n}\n}\n":                           `totem.interface.0.knet_transport is "sctp", but must be udp`,
		"system {\npriority: high\n}\n":                                                               "Priority value high is invalid",
		"quorum {\nprovider: corosync_votequorum\nlast_man_standing: 1\nexpected_votes: 0\n}\n":       "",
	} {
		path := filepath.Join(t.TempDir(), "corosync.conf")
		if err := os.WriteFile(path, []byte(text+more), 0o600); err != nil {
			t.Fatal(err)
		}
		_, stderr, code := program(t, "-t", "-c", path)
		if (code == 0) != (reason == "") || !strings.Contains(stderr, reason) {
			t.Errorf("%q: %d %s", more, code, stderr)
		}
	}
}

// The environment chooses the reader of the configuration, as in 1.x.
func TestInterfaces(t *testing.T) {
	t.Setenv("STATE_DIRECTORY", t.TempDir())
	file := filepath.Join(t.TempDir(), "cluster.conf")
	const text = "<cluster name='a' config_version='1'>\n<clusternodes>\n<clusternode name='127.0.0.1' nodeid='1'/>\n</clusternodes>\n" +
		"<logging to_syslog='no' to_stderr='no'/>\n</cluster>\n"
	for _, x := range []struct{ interfaces, text, reason string }{
		{"xmlconfig", text, ""},
		{"xmlconfig:cmanpreconfig", text, ""},
		{"xmlconfig", strings.Replace(text, "nodeid='1'", "nodeid='70000'", 1), "Knet requires nodeid to be less than 65536 for address '127.0.0.1'. (" + file + ":3, nodelist.node.0.nodeid)"},
		{"xmlconfig", "totem {\n}\n", "parser error: " + file + ":3: the file has 0 root elements, but must have exactly one, <cluster>"},
		{"corosync_parser", text, "parser error: " + file + ":1: Line is not opening or closing section or key value"},
		{"ccsconfig", text, `COROSYNC_DEFAULT_CONFIG_IFACE is "ccsconfig": unknown configuration reader "ccsconfig". It must be a colon-separated list of: cmanpreconfig, corosync_parser, `},
	} {
		if err := os.WriteFile(file, []byte(x.text), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("COROSYNC_DEFAULT_CONFIG_IFACE", x.interfaces)
		_, stderr, code := program(t, "-t", "-c", file)
		if (code == 0) != (x.reason == "") || !strings.Contains(stderr, x.reason) {
			t.Errorf("%s: %d %s", x.interfaces, code, stderr)
		}
		if x.interfaces == "xmlconfig" && x.text == text {
			t.Setenv("COROSYNC_CLUSTER_CONFIG_FILE", file)
			if _, stderr, code := program(t, "-t"); code != 0 {
				t.Errorf("named by the environment: %d %s", code, stderr)
			}
		}
	}
}

// The example in the tree is one that both daemons take.
func TestExampleFile(t *testing.T) {
	b, err := os.ReadFile("../../../corosync.conf.example")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("STATE_DIRECTORY", t.TempDir())
	key := filepath.Join(t.TempDir(), "authkey")
	if err := os.WriteFile(key, make([]byte, 256), 0o600); err != nil {
		t.Fatal(err)
	}
	// Its addresses are examples, so the local node is made up.
	text := strings.NewReplacer("crypto_hash: sha256", "crypto_hash: sha256\nkeyfile: "+key, "192.0.2.11", "127.0.0.1", "/var/log/cluster/corosync.log", filepath.Join(t.TempDir(), "log"),
		"/var/log/corosync/corosync.log", filepath.Join(t.TempDir(), "log")).Replace(string(b))
	path := filepath.Join(t.TempDir(), "corosync.conf")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, stderr, code := program(t, "-t", "-c", path); code != 0 {
		t.Errorf("%d %s", code, stderr)
	}
	t.Run("upstream", func(t *testing.T) {
		reference, err := exec.LookPath("corosync")
		if err != nil {
			t.Skip("needs Debian's corosync 3.1.7")
		}
		if _, stderr, code := execute(t, os.Environ(), reference, "-t", "-c", path); code != 0 {
			t.Errorf("C daemon: %d %s", code, stderr)
		}
	})
}

// The life of a daemon in the background: the starting process waits until it
// serves, a second one is refused, TERM ends it and takes the lock file along.
// In namespaces, because lock file, sockets and state directory are fixed.
func TestBackground(t *testing.T) {
	if os.Getuid() != 0 || exec.Command("unshare", "-n", "-m", "true").Run() != nil {
		t.Skip("needs root and unshare (network and mount namespaces)")
	}
	if st, err := os.Stat("/var/lib/corosync"); err != nil || !st.IsDir() {
		t.Skip("needs the state directory /var/lib/corosync")
	}
	conf := filepath.Join(t.TempDir(), "corosync.conf")
	logfile := filepath.Join(t.TempDir(), "log")
	text := "totem {\nversion: 2\ntransport: udpu\ntoken: 1000\n}\nnodelist {\nnode {\nring0_addr: 127.0.0.1\nnodeid: 1\nname: x\n}\n}\n" +
		"logging {\nto_syslog: no\nto_logfile: yes\nlogfile: " + logfile + "\n}\nsystem {\nsched_rr: no\n}\n"
	if err := os.WriteFile(conf, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	const script = `
mount -t tmpfs none /run && mount -t tmpfs none /var/lib/corosync && mount -t tmpfs none /dev/shm && ip link set lo up || exit 77
"$0" -c "$1"; echo first $?
pid=$(cat /run/corosync.pid); echo alive $(kill -0 $pid; echo $?) $(cat /proc/$pid/comm)
"$0" -c "$1" 2>/dev/null; echo second $?
"$0" -f -c "$1" 2>/dev/null; echo foreground $?
kill -HUP $pid; kill -USR2 $pid
# Signals are not ordered, so TERM could overtake HUP.
for i in $(seq 100); do grep -q 'Config reload requested' "$2" && break; sleep 0.1; done
kill -TERM $pid
for i in $(seq 100); do kill -0 $pid 2>/dev/null || break; sleep 0.1; done
echo lock $(ls /run/corosync.pid 2>/dev/null | wc -l)
cd /run; "$0" -c "$1" -l own.pid; echo named $? $(cat /proc/$(cat /run/own.pid)/comm) $(ls /run/corosync.pid 2>/dev/null | wc -l)
kill -TERM $(cat /run/own.pid)
`
	out, stderr, code := execute(t, append(os.Environ(), asDaemon+"=1"), "unshare", "-n", "-m", "--propagation", "private", "sh", "-c", script, os.Args[0], conf, logfile)
	if code == 77 {
		t.Skipf("namespaces are restricted here: %s", stderr)
	}
	if want := "first 0\nalive 0 " + filepath.Base(os.Args[0]) + "\nsecond 18\nforeground 18\nlock 0\nnamed 0 " + filepath.Base(os.Args[0]) + " 0\n"; out != want {
		b, _ := os.ReadFile(logfile)
		t.Errorf("got  %q\nwant %q\n%s\n%s", out, want, stderr, b)
	}
	b, _ := os.ReadFile(logfile)
	for _, line := range []string{"Another Corosync instance is already running.", "Config reload requested by signal",
		"Node was shut down by a signal", "Corosync Cluster Engine exiting normally"} {
		if !strings.Contains(string(b), line) {
			t.Errorf("log lacks %q:\n%s", line, b)
		}
	}
}
