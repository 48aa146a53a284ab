//go:build system

package netns

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// nozzleLab is an encrypted knet cluster with the device noz0 on 192.168.9.0/24.
type nozzleLab struct {
	*Cluster
	opt                    Options
	cfgtool, cmapctl, ring string
}

func nozzleSection(addr, prefix, more string) string {
	return fmt.Sprintf("nozzle {\nname: noz0\nipaddr: %s\nipprefix: %s\n%s}\n", addr, prefix, more)
}

func newNozzleLab(t *testing.T, links int, totem []KV, daemons ...Daemon) *nozzleLab {
	harness.Require(t, harness.Root, "/dev/net/tun", "ping", "ip")
	l := &nozzleLab{
		opt:     encryptedKnet(t, len(daemons), totem...),
		cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), cmapctl: BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"),
	}
	l.opt.Links, l.opt.Daemons, l.opt.Tail = links, daemons, nozzleSection("192.168.9.0", "24", "")
	l.Cluster = New(t, l.opt)
	return l
}

func (l *nozzleLab) start() { l.ring = l.UpAndFormed(formTimeout) }

func (l *nozzleLab) requireSameRing() {
	l.t.Helper()
	if now := l.WaitRing(formTimeout); now != l.ring {
		l.t.Errorf("ring %s has replaced %s", now, l.ring)
	}
}

func (l *nozzleLab) write(nodes ...*Node) {
	for _, n := range nodes {
		harness.Must(l.t, n.WriteConf(l.opt.Conf()))
	}
}

func (l *nozzleLab) reload(section string) {
	l.opt.Tail = section
	l.write(l.Nodes...)
	l.Node(1).Exec(l.cfgtool, "-R")
}

// await repeats a shell command until its output contains a text.
func (l *nozzleLab) await(id int, command, want string) {
	l.t.Helper()
	l.Eventually(formTimeout, func() error {
		if out, _ := l.Node(id).Try("sh", "-c", command); !strings.Contains(out, want) {
			return fmt.Errorf("node %d: %s: want %q in:\n%s", id, command, want, out)
		}
		return nil
	})
}

// ping sends frames of the device's full MTU, which knet has to fragment unless it compresses them.
func (l *nozzleLab) ping(from int, to string) {
	l.t.Helper()
	l.await(from, "ping -c1 -W0.5 -s4000 "+to, " 1 received")
}

func (l *nozzleLab) awaitState(state string) {
	l.t.Helper()
	l.await(1, l.cmapctl+" -m stats -g stats.nozzle.state", "= "+state)
}

func (l *nozzleLab) counter(id int, name string) int {
	_, text, _ := strings.Cut(l.Node(id).Exec(l.cmapctl, "-m", "stats", "-g", "stats.nozzle."+name), "= ")
	value, err := strconv.Atoi(strings.TrimSpace(text))
	harness.Must(l.t, err)
	return value
}

func confNozzleProbes() []confProbe {
	on := confKnet(1, "nozzle.name", "noz0", "nozzle.ipaddr", "192.168.9.0", "nozzle.ipprefix", "24")
	on.nodes, on.prepare = 1, func(l *confLab) { harness.Require(l.t, harness.Root, "/dev/net/tun", "ip") }
	field := func(object string, i int) func(*confLab) string {
		return func(l *confLab) string {
			return l.node.Exec("sh", "-c", fmt.Sprintf(`ip -brief %s | awk '/^noz/ { printf "%%s", $%d }'`, object, i))
		}
	}
	return []confProbe{
		{key: "nozzle.name", on: on, value: "noz1", see: field("link", 1), means: confMeans{"": "noz0"}},
		{key: "nozzle.ipaddr", on: on, value: "192.168.8.0", see: field("address", 3),
			means: confMeans{"": "192.168.9.1/24", "192.168.8.0": "192.168.8.1/24"}},
		{key: "nozzle.ipprefix", on: on, value: "16", see: field("address", 3), means: confMeans{"": "192.168.9.1/24", "16": "192.168.0.1/16"}},
		{key: "nozzle.macaddr", on: on, value: "02:00:00:07:00:01", see: field("link", 3), means: confMeans{"54:54:01:00:00:00": "54:54:01:00:00:01"}},
	}
}
