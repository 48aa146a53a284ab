//go:build system

package netns

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Files of corosync 1 and 2 are refused with advice, and form a ring once the advice is followed.
func TestConvertedFiles(t *testing.T) {
	t.Parallel()
	const logging = "logging {\nto_file: yes\nlogfile: /var/log/corosync/corosync.log\nto_syslog: no\n}\n"
	ring := func(number, members string) string {
		return "interface {\nringnumber: " + number + "\nbindnetaddr: 10.77.0.0\nmcastport: 5405\n" + members + "}\n"
	}
	member := func(addr string) string { return "member {\nmemberaddr: " + addr + "\n}\n" }
	for name, x := range map[string]struct{ text, nodes string }{
		"multicast": {"compatibility: whitetank\ntotem {\nversion: 2\nthreads: 0\n" + ring("0", "mcastaddr: 239.1.1.1\nttl: 1\n") + "}\n" +
			"service {\nname: pacemaker\nver: 0\n}\naisexec {\nuser: root\n}\n", "n1=10.77.0.1 n2=10.77.0.2"},
		"members of two rings": {text: "totem {\nversion: 2\nsecauth: off\ntransport: udpu\nrrp_mode: passive\n" +
			ring("0", member("10.77.0.1")+member("10.77.0.2")) + ring("1", member("10.78.0.1")+member("10.78.0.2")) + "}\n"},
		"encrypted udpu": {text: "totem {\nversion: 2\ncrypto_cipher: 3des\ncrypto_hash: sha1\ntransport: udpu\n}\n" +
			"nodelist {\nnode {\nring0_addr: 10.77.0.1\n}\nnode {\nring0_addr: 10.77.0.2\n}\n}\nquorum {\nprovider: corosync_votequorum\n}\n"},
		"sctp": {text: "totem {\nversion: 2\ninterface {\nknet_transport: sctp\n}\n}\nquorum {\nprovider: corosync_votequorum\n}\n" +
			"nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.77.0.1\n}\nnode {\nnodeid: 2\nring0_addr: 10.77.0.2\n}\n}\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := New(t, Options{Nodes: 2, Links: 2, Transport: Knet, Daemons: mixed(t, 2)})
			daemon := GoDaemon(t).Path
			for _, n := range c.Nodes {
				for file, text := range map[string]string{"old.conf": x.text + logging, "authkey": strings.Repeat("k", 128)} {
					if err := os.WriteFile(filepath.Join(n.Dir(), "etc", file), []byte(text), 0o600); err != nil {
						t.Fatal(err)
					}
				}
				const convert = "corosync --convert -c /etc/corosync/old.conf"
				if out, err := n.Try(daemon, "-t", "-c", "/etc/corosync/old.conf"); err == nil || !strings.Contains(out, convert) {
					t.Fatalf("%v\n%s", err, out)
				}
				n.Exec("sh", "-c", strings.Replace(convert, "corosync", daemon, 1)+" "+x.nodes+" >/etc/corosync/corosync.conf")
				if out := n.Exec(daemon, "-t"); strings.Contains(out, "corosync.conf:") {
					t.Errorf("the converted file has warnings:\n%s", out)
				}
			}
			c.UpAndFormed(formTimeout)
			c.WaitQuorate(patience, true)
		})
	}
}

// The shipped logrotate file works with and without a running daemon.
func TestLogRotation(t *testing.T) {
	t.Parallel()
	Need(t, "logrotate")
	rules, err := os.ReadFile(filepath.Join(harness.Top, "packaging/etc/logrotate"))
	if err != nil {
		t.Fatal(err)
	}
	c := New(t, Options{Daemon: GoDaemon(t)})
	n := c.Node(1)
	for _, tool := range []string{"corosync-cfgtool", "corosync-cmapctl"} {
		rules = []byte(strings.ReplaceAll(string(rules), "/usr/sbin/"+tool, BuildGo(t, "libcorosync-go/cmd/"+tool)))
	}
	if err := os.WriteFile(filepath.Join(n.Dir(), "etc/logrotate"), rules, 0o600); err != nil {
		t.Fatal(err)
	}
	rotate := func() { n.Exec("logrotate", "--force", "--state", "/var/log/state", "/etc/corosync/logrotate") }
	c.UpAndFormed(formTimeout)
	rotate()
	n.Stop()
	if log := n.ReadLog(); strings.Contains(log, "starting up") || !strings.Contains(log, "exiting") {
		t.Fatalf("the daemon did not reopen its log:\n%s", log)
	}
	rotate()
	n.Exec("test", "-e", "/var/log/corosync/corosync.log.2.gz")
}
