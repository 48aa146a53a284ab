//go:build system

package netns

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// ChaCha20 is not approved.
func TestFIPSWebServers(t *testing.T) {
	t.Parallel()
	Need(t, "unshare", "mount", "openssl")
	exporter, status := BuildGo(t, "libcorosync-go/cmd/corosync-exporter"), BuildGo(t, "libcorosync-go/cmd/corosync-status")
	c := New(t, fipsOptions(GoDaemon(t)))
	c.UpAndFormed(patience)
	n := c.Node(1)
	dir := filepath.Join(n.Dir(), "log")
	n.Exec("sh", "-ec", `cd "$0"; printf 'tls_server_config: {cert_file: cert, key_file: key}' >web.yml
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=node`, dir)
	for i, server := range []struct {
		command []string
		chacha  bool
	}{
		{[]string{exporter, "--listen"}, false},
		{[]string{status, "--web"}, false},
		{[]string{"env", "GODEBUG=fips140=off", exporter, "--listen"}, true},
	} {
		address := fmt.Sprint("127.0.0.1:", 9000+i)
		n.Spawn(fmt.Sprint("server", i), slices.Concat(withKernelFlag, server.command, []string{address, "--web.config.file", dir + "/web.yml"})...)
		handshake := func(suite string) error {
			_, err := n.Try("openssl", "s_client", "-tls1_3", "-ciphersuites", suite, "-connect", address)
			return err
		}
		c.Eventually(patience, func() error { return handshake("TLS_AES_128_GCM_SHA256") })
		if err := handshake("TLS_CHACHA20_POLY1305_SHA256"); (err == nil) != server.chacha {
			t.Errorf("%v: a handshake with ChaCha20 returns %v", server.command, err)
		}
	}
}

// The bundled services have the mode of their daemon, also where that overrules the kernel.
func TestFIPSServices(t *testing.T) {
	t.Parallel()
	Need(t, "unshare", "mount")
	o := fipsOptions(withPlugins(t), withPlugins(t))
	o.Tail = "service {\n\tname: corosync_kv\n}\n"
	c := New(t, o)
	startThrough(c.Node(1), append([]string{"/usr/bin/env"}, withKernelFlag...)...)
	startThrough(c.Node(2), append([]string{"/usr/bin/env", "GODEBUG=fips140=off"}, withKernelFlag...)...)
	c.UpAndFormed(patience)
	for i, want := range []string{"GODEBUG=fips140=on", "GODEBUG=fips140=off"} {
		c.Eventually(patience, func() error {
			pids := c.Node(i + 1).ServicePIDs("corosync_kv")
			if len(pids) != 1 {
				return fmt.Errorf("the service has the processes %v", pids)
			}
			if env := strings.Split(harness.ReadFile(t, fmt.Sprintf("/proc/%d/environ", pids[0])), "\x00"); !slices.Contains(env, want) {
				return fmt.Errorf("the environment %q lacks %s", env, want)
			}
			return nil
		})
	}
}
