//go:build system

package capi

import (
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/netns"
)

// extraSays is what testdata/hazards/extra.c prints. libvotequorum 8.1.0 of a build of corosync's main branch
// prints the same on our daemon, but for "get 99": it copies what is not there.
const extraSays = `model_initialize without data: 1
finalize: 1
model_initialize: 1
set without device: 12
register: 1
track: 1
get 1: 1, 0 bytes, 
set: 1
get 1: 1, 8 bytes, disk ok
get 99: 12, 0 bytes, 
flag: 1
set too much: 7
get without room: 7 7
set most: 1
clear: 1
get 1: 1, 0 bytes, 
event 7: node 1, 8 bytes, disk ok
event 7: node 1, 4096 bytes, xxxxxxxxx
event 7: node 1, 0 bytes, 
unregister: 1
finalize: 1
`

// TestExtraInfo uses the functions that libvotequorum has more since 3.2, over both protocols.
func TestExtraInfo(t *testing.T) {
	t.Parallel()
	dir := needLibraries(t)
	prog := compile(t, dir, "extra")
	c := netns.New(t, netns.Options{
		Daemon: netns.GoDaemon(t), TokenMS: 500, QuorumText: "device {\n\tmodel: net\n\tvotes: 1\n}\n",
	})
	c.Start()
	c.WaitRing(formTimeout)
	for _, p := range protocols {
		argv := append([]string{"env", "LD_LIBRARY_PATH=" + dir}, over(p, prog)...)
		if out, err := c.Node(1).TryTimeout(hostTimeout, "", argv...); err != nil || out != extraSays {
			t.Errorf("over %s: %v\n%s", p, err, out)
		}
	}
}

// TestExtraInfoOldLibrary gives extra information while a device with Debian's library tracks. That library would end its
// dispatch with an error, as corosync-qdevice does then.
func TestExtraInfoOldLibrary(t *testing.T) {
	t.Parallel()
	if old, _ := filepath.Glob(filepath.Join(debianLibraries(t), "libvotequorum.so.8.0.*")); len(old) == 0 {
		t.Skip("skip: the installed libvotequorum is of 3.2 or later")
	}
	prog := netns.BuildC(t, "testdata/hazards/tracker.c", "votequorum")
	tool := netns.BuildGo(t, "./libcorosync-go/cmd/corosync-quorumtool")
	c := netns.New(t, netns.Options{
		Daemon: netns.GoDaemon(t), TokenMS: 500, QuorumText: "device {\n\tmodel: net\n\tvotes: 1\n}\n",
	})
	c.Start()
	c.WaitRing(formTimeout)
	n := c.Node(1)
	p := n.Spawn("tracker", prog)
	if await.Poll(hostTimeout, await.True("", func() bool { return p.Output() == "tracking: 1\n" })) != nil {
		t.Fatalf("the device says %q", p.Output())
	}
	n.Exec(tool, "-X", "disk ok")
	n.Exec(tool, "-e", "3")
	if code, ok := p.Wait(hostTimeout); code != 0 || !ok {
		t.Errorf("exit status %d: %s", code, p.Output())
	}
}
