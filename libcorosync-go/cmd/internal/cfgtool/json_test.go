package cfgtool

import (
	"context"
	"net/netip"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tooltest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// twoLinks is a node with two links. Of the other nodes one has both, one the first only, one is gone, and of one the
// daemon says nothing.
func twoLinks() *tooltest.Daemon {
	d := daemon("knet")
	d.Addrs = map[uint32][]netip.Addr{7: {
		netip.MustParseAddr("10.0.0.1"), netip.IPv4Unspecified(), netip.IPv4Unspecified(), netip.MustParseAddr("10.3.0.1"),
	}}
	d.Keys["nodelist.node.3.nodeid"] = cmap.Of(uint32(8))
	d.Keys["nodelist.node.4.nodeid"] = cmap.Of(uint32(9))
	d.Keys["runtime.totem.unheard"] = cmap.Of("node 7 does not hear node 3")
	d.Keys["runtime.totem.relay.3"] = cmap.Of(uint32(8))
	single := ipcmsg.CfgNodeStatus{Reachable: true}
	single.Links[0] = ipcmsg.CfgLinkStatus{Enabled: true, Connected: true, MTU: 1446, Src: "10.0.0.1", Dst: "10.0.0.8"}
	d.Status[8] = single
	return d
}

// oneLink is a node without knet. There the daemon tells the address of the other node in the place of the own one.
func oneLink(transport string) *tooltest.Daemon {
	d := daemon(transport)
	delete(d.Keys, "totem.interface.3.knet_transport")
	d.Addrs = map[uint32][]netip.Addr{7: {netip.MustParseAddr("10.0.0.1")}}
	for id, src := range map[uint32]string{3: "10.0.0.3", 7: "10.0.0.1", 4000000000: "10.0.0.4"} {
		s := ipcmsg.CfgNodeStatus{Reachable: id != 3}
		s.Links[0] = ipcmsg.CfgLinkStatus{Enabled: true, Connected: id != 3, MTU: 1410, Src: src}
		d.Status[id] = s
	}
	return d
}

func TestJSON(t *testing.T) {
	for _, test := range []struct{ section, option, file, stderr string }{
		{"corosync-cfgtool -s", "-bs", "links", "Could not get the node status for nodeid 9, the error is: 21\n"},
		{"corosync-cfgtool -n", "-n", "nodes", ""},
		{"corosync-cfgtool -a", "-a 7", "addresses", ""},
	} {
		run := func(d *tooltest.Daemon, stderr string) string {
			r := d.Run(Run, "cfgtool --output json "+test.option, "")
			if r.Code != 0 || r.Stderr != stderr {
				t.Errorf("%s: %+v", test.option, r)
			}
			return r.Stdout
		}
		knet, udpu, udp := run(twoLinks(), test.stderr), run(oneLink("udpu"), ""), run(oneLink("udp"), "")
		tooltest.Golden(t, test.file+".json", knet)
		tooltest.Golden(t, test.file+"_udpu.json", udpu)
		tooltest.Documented(t, test.section, knet, udpu, udp)
	}
}

func TestJSONComponents(t *testing.T) {
	d := daemon("knet")
	told := map[string]map[string]string{}
	for name, state := range map[string]string{
		"a": "joining", "b": "comparing", "c": "copying", "d": "running", "e": "no quorum",
	} {
		d.Keys["runtime.components."+name+".state"] = cmap.Of("running")
		told[name] = map[string]string{"state": state, "members": "3", "clients": "2", "changes": "18446744073709551615"}
	}
	for name, state := range map[string]string{"f": "starting", "g": "crashed", "h": "ending"} {
		d.Keys["runtime.components."+name+".state"] = cmap.Of(state)
	}
	for _, name := range []string{"a", "b", "c", "d", "e", "f", "g"} {
		d.Keys["runtime.components."+name+".version"] = cmap.Of("1.0")
		d.Keys["runtime.components."+name+".pid"] = cmap.Of(uint32(17))
		d.Keys["runtime.components."+name+".restarts"] = cmap.Of(uint32(1))
	}
	told["d"]["durable"], told["d"]["diverged"] = "yes", "/var/lib/corosync/services/d.7/diverged"
	told["e"]["durable"] = "no"
	d.Keys["runtime.components.e2.state"] = cmap.Of("running")
	told["e2"] = map[string]string{"state": "waiting", "waiting": "2 3"}
	d.Keys["runtime.components.g.pid"] = cmap.Of(uint32(0))
	run := func(ctx context.Context, env *tool.Env, s tool.Services) int {
		ask := func(_ context.Context, name string) map[string]string { return told[name] }
		return (&run{Env: env, Services: s, ask: ask}).main(ctx)
	}
	r := d.Run(run, "cfgtool --components --output json", "")
	if r.Code != 0 || r.Stderr != "" {
		t.Errorf("%+v", r)
	}
	tooltest.Golden(t, "components.json", r.Stdout)
	tooltest.Documented(t, "corosync-cfgtool --components", r.Stdout)

	want := "NAME  VERSION  STATE      PROCESS  NODES  CLIENTS  CHANGES               RESTARTS\n" +
		"a     1.0      joining    17       3      2        18446744073709551615  1\n"
	if r := d.Run(run, "cfgtool --components", ""); !strings.HasPrefix(r.Stdout, want) ||
		!strings.Contains(r.Stdout, "\nh     -        ending     -        -      -        -                     -\n") {
		t.Errorf("%s", r.Stdout)
	}

	told["a"]["state"] = stateFencing
	tooltest.Documented(t, "corosync-cfgtool --components", r.Stdout, d.Run(run, "cfgtool --components --output json", "").Stdout)
}

// Actions without a document leave standard output empty.
func TestJSONSays(t *testing.T) {
	for _, test := range []struct {
		line    string
		answers []cserr.Error
		want    tooltest.Result
	}{
		{"cfgtool -R", nil, tooltest.Result{Stderr: "Reloading corosync.conf...\nDone\n"}},
		{"cfgtool -k 9", nil, tooltest.Result{Stderr: "Killing node 9\n"}},
		{"cfgtool -H", []cserr.Error{cserr.Busy}, tooltest.Result{Stderr: "Shutting down corosync\nCould not shutdown (error = 10)\n"}},
		{"cfgtool", nil, tooltest.Result{Stderr: usage}},
		{"cfgtool -a 9", nil, tooltest.Result{Stderr: "Could not get node address for nodeid 9\n", Code: 1}},
	} {
		d := daemon("knet")
		d.Answers = test.answers
		if r := d.Run(Run, test.line+" --output json", ""); r != test.want {
			t.Errorf("%s: %+v", test.line, r)
		}
	}
}
