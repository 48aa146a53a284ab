//go:build cluster

package netns

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// secretLab plants the text PLANTED, and fails if a command prints it.
type secretLab struct {
	*Cluster
	t   *testing.T
	bin string
}

func newSecretLab(t *testing.T, opt Options) *secretLab {
	harness.Require(t, "tar", "gzip", "bash")
	t.Parallel()
	bin := t.TempDir()
	programs := []string{harness.Program(t, "daemon/cmd/corosync")}
	for _, tool := range []string{"status", "exporter", "blackbox", "cfgtool", "cmapctl"} {
		programs = append(programs, harness.Program(t, "libcorosync-go/cmd/corosync-"+tool))
	}
	for _, program := range programs {
		harness.Must(t, os.Symlink(program, filepath.Join(bin, filepath.Base(program))))
	}
	opt.Daemon = GoDaemon(t)
	return &secretLab{New(t, opt), t, bin}
}

func (l *secretLab) shell(script string) []string {
	return []string{"bash", "-c", "PATH=" + l.bin + ":$PATH; exec 2>&1; " + script}
}

// output runs a script on node 1. The wanted texts prove that it has reached the code in question.
func (l *secretLab) output(script string, wanted ...string) string {
	l.t.Helper()
	out, _ := l.Node(1).Try(l.shell(script)...)
	for line := range strings.Lines(out) {
		if strings.Contains(line, "PLANTED") {
			l.t.Errorf("%s leaks: %s", script, line)
		}
	}
	for _, want := range wanted {
		if !strings.Contains(out, want) {
			l.t.Errorf("%s does not print %q: %.600s", script, want, out)
		}
	}
	return out
}

func (l *secretLab) plant(path, text string) {
	_, err := l.Node(1).TryInput(text, "tee", "-a", path)
	harness.Must(l.t, err)
}

func bundled(files string) string {
	return "corosync-status --bundle - 2>/dev/null | tar -xzO --wildcards '*/" + files + "'"
}

func httpGet(port int, path, header string) string {
	return fmt.Sprintf(`exec 3<>/dev/tcp/127.0.0.1/%d && printf 'GET %s HTTP/1.0\nHost: localhost\n%s\n\n' >&3 && cat <&3`, port, path, header)
}

const (
	secretConf = "/etc/corosync/corosync.conf"
	// acceptedSecrets are statements with which the daemon starts.
	acceptedSecrets = `# key: PLANTED
totem {
	kye: PLANTED
	Key: PLANTED
	PLANTED:PLANTED
	secauth: on # PLANTED
}
quorum {
	device {
		heuristics {
			exec_db: /bin/check -p PLANTED
		}
	}
}
service {
	options: PLANTED
}
PLANTED {
	name: PLANTED
}
`
	oldFenceFailure = "on node 1: fence_x (line 1): exit status 1: -p PLANTED"
)

func TestSecretsOfARunningCluster(t *testing.T) {
	key := strings.Repeat("PLANTED", 20)
	l := newSecretLab(t, Options{Nodes: 2, Transport: Knet, Debug: true,
		Totem: []KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: key}}})
	for path, text := range map[string]string{
		secretConf:                                 acceptedSecrets,
		"/etc/corosync/authkey":                    key,
		"/etc/corosync/fence.conf":                 "device {\nnode: n2\nagent: x\noptions {\npassword: PLANTED\n}\n}\n",
		"/etc/corosync/amf.conf":                   "saAmfCompCmdEnv {\nA=PLANTED\n}\n",
		"/var/log/corosync/fence-agents.log":       key,
		"/var/lib/corosync/" + ipcmsg.IncidentFile: `{"version":1}` + "\n" + `{"id":1,"kind":"fencing","cause":"fence-failed","evidence":["` + oldFenceFailure + `"]}` + "\n",
	} {
		l.plant(path, text)
	}
	l.output("corosync-status --incidents", "exit status 1")
	l.UpAndFormed(formTimeout)
	l.output(bundled("*.json"), "totem.cluster_name", "exit status 1")
	if out := l.output(bundled("omitted.txt"), "node1/cmap.json") + l.output(bundled("node2/cmap.json")); strings.Contains(out, "node2/") ||
		strings.Contains(out, "corosync.log:") || strings.Contains(out, `"[redacted]"`) {
		t.Errorf("the bundle omits keys or records of the daemon itself:\n%s", out)
	}
	for _, name := range []string{"app.token", "app.PLANTED", "runtime.app", "runtime.members.1.app", "stats.app", "quorum.app"} {
		l.Node(1).Exec(l.shell("corosync-cmapctl -s " + name + " str PLANTED")...)
	}
	l.Node(1).Spawn("client", l.shell("SECRET=PLANTED exec corosync-cmapctl -t PLANTED")...)
	l.checkHTTP()
	l.output("corosync-status; corosync-status --json; corosync-status --nagios; corosync-status --incidents", "settings-differ", "exit status 1")

	harness.Must(t, l.Node(2).WriteConf("totem {\nkey PLANTED:PLANTED\ntoken: 1 # PLANTED\n}\n"))
	l.output("corosync-cfgtool -R", "Can't store key")
	l.output("cat /var/log/corosync/corosync.log; corosync-blackbox; corosync -t", "Ringbuffer", "did you mean")
	l.plant("/var/log/corosync/corosync.log", "PLANTED\nJan 02 03:04:05 [1] n1 corosync warning [MAIN  ] Incident 1: "+oldFenceFailure+"\n")
	l.output(bundled("*"), "exec_db: [redacted]", "Incident 1: on node 1", "reload_error_message")
	l.output(bundled("blackbox.txt"), "A new membership")
}

// checkHTTP also checks that each route of both servers requires the password.
func (l *secretLab) checkHTTP() {
	hash, err := bcrypt.GenerateFromPassword([]byte("PLANTED"), bcrypt.MinCost)
	harness.Must(l.t, err)
	l.plant("/run/web.yml", fmt.Sprintf("basic_auth_users:\n  ops: %s # PLANTED\n", hash))
	login := "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte("ops:PLANTED"))
	for i, server := range []struct {
		command string
		routes  map[string]string
	}{
		{"corosync-exporter --listen", map[string]string{"/": "responding", "/metrics": "corosync_up 1"}},
		{"corosync-status --web", map[string]string{"/": "200 OK", "/page.js": "200 OK", "/history.json": "latency", "/status.json": "settings-differ"}},
	} {
		port := 9000 + i
		l.Node(1).Spawn("http", l.shell(fmt.Sprintf("exec %s 127.0.0.1:%d --web.config.file /run/web.yml &>>/run/http.log", server.command, port))...)
		for path, want := range server.routes {
			l.Eventually(formTimeout, await.True(path+" has "+want, func() bool { return strings.Contains(l.output(httpGet(port, path, login)), want) }))
			l.output(httpGet(port, path, "Accept: */*"), "401 Unauthorized")
		}
	}
	l.output("cat /run/http.log", "metrics are at", "serves the status page")
}

func TestSecretsInRefusedFiles(t *testing.T) {
	l := newSecretLab(t, Options{Nodes: 1, Transport: Knet})
	valid := l.output("cat " + secretConf)
	for section, lines := range map[string][]string{
		"totem": {
			"key PLANTED", "key = PLANTED:PLANTED", "PLANTED!: PLANTED", "key: PLANTED{\ntoken: 1", "key: {PLANTED}", "} PLANTED",
			"// key: PLANTED", "token: 1 # PLANTED", "token: 1 key: PLANTED", "link_mode: rr #PLANTED", "transport: PLANTED",
			"crypto_hash: sha256\nkey: PLANTED", "crypto_hash: sha256\nkeyfile: " + strings.Repeat("PLANTED", 20),
		},
		"nodelist": {"node {\nnodeid: 1\nname: n1\nring0_addr: 192.0.2.1 # PLANTED\n}"},
		"logging":  {"debug: on # PLANTED"},
		"uidgid":   {"uid: root # PLANTED"},
		"service":  {"name: a\ndurable: no # PLANTED"},
	} {
		for _, line := range lines {
			harness.Must(t, l.Node(1).WriteConf(valid+section+" {\n"+line+"\n}\n"))
			l.output("corosync -t || echo refused; "+bundled("*"), "refused\n", "cluster_name: ")
		}
	}
	for _, password := range []string{"a&PLANTED", "a&PLANTED;", `a"1PLANTED`, `a"PLANTED`, "a<PLANTED"} {
		harness.Must(t, l.Node(1).WriteConf(`<cluster><fencedevices><fencedevice passwd="`+password+`"/></fencedevices></cluster>`))
		l.output(config.EnvInterfaces+"=xmlconfig corosync -t -c "+secretConf+"; "+bundled("*"), "XML: ")
	}
}

// A new key of the schema needs a row in the allowlist of libcorosync-go/cmd/internal/disclose.
func TestBundleKnowsTheSchema(t *testing.T) {
	l := newSecretLab(t, Options{Nodes: 1})
	var lines []string
	for _, k := range config.Schema {
		values := slices.Concat([]string{"1"}, k.Values, slices.Collect(maps.Keys(k.Names)))
		if k.Type == icmap.TypeString && !strings.Contains(k.Default, " ") {
			values = append(values, cmp.Or(k.Default, "0"))
		}
		if k.Name == "totem.key" {
			values = []string{"[redacted]"}
		}
		for _, value := range values {
			lines = append(lines, strings.ReplaceAll(k.Name, ".N.", ".")+": "+value+"\n")
		}
	}
	harness.Must(t, l.Node(1).WriteConf(strings.Join(lines, "")))
	l.output(bundled("corosync.conf"), lines...)
}
