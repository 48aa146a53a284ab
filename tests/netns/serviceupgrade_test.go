//go:build system

package netns

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

var transferableServices = []string{"clm", "ckpt", "evt", "lck", "msg", "tmr"}

func newServiceLab(t *testing.T) serviceLab {
	Need(t, "setpriv")
	l := serviceLab{bin: filepath.Dir(withPlugins(t).Path), cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")}
	l.Cluster = New(t, Options{Nodes: 1, TokenMS: -1, Daemon: Daemon{Name: "go", Path: "/usr/bin/setpriv", Args: []string{
		"--inh-caps=-all", "--bounding-set=-all,+dac_override,+net_admin,+sys_ptrace", l.bin + "/corosync", "-f",
	}}})
	l.node = l.Node(1)
	l.Start()
	l.WaitRing(patience)
	return l
}

// install replaces an executable as a package manager does. It changes the wire name in each of the struct tags,
// which makes an incompatible version without another build.
func (l serviceLab) install(executable string, tags ...string) string {
	l.t.Helper()
	data, err := os.ReadFile(executable)
	for _, tag := range tags {
		data = bytes.ReplaceAll(data, []byte(tag), []byte(tag[:len(tag)-2]+`2"`))
	}
	path := filepath.Join(l.bin, filepath.Base(executable))
	if err == nil {
		err = os.WriteFile(path+".new", data, 0o755)
	}
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		l.t.Fatal(err)
	}
	return path
}

// refused checks that --replace fails for that reason, and that the old process stays.
func (l serviceLab) refused(reason string, operands ...string) {
	l.t.Helper()
	before := l.pid(operands[0])
	out, err := l.node.Try(slices.Concat([]string{l.cfgtool, "--replace"}, operands)...)
	if after := l.pid(operands[0]); err == nil || !strings.Contains(out, reason) || after != before {
		l.t.Fatalf("process %s is now %s; output %q (%v), want %q", before, after, out, err, reason)
	}
	l.t.Log(out)
}

// useServices starts a client that exits if anything is lost or repeated. The result waits for its progress.
func (l serviceLab) useServices() (progress func()) {
	for _, name := range transferableServices {
		l.node.Exec(l.cfgtool, "--load", "openais_"+name)
	}
	client := l.node.Spawn("use", BuildGo(l.t, "tests/safclient"), "use")
	progress = func() {
		l.t.Helper()
		before := len(client.Output())
		l.Eventually(patience, func() error {
			out := client.Output()
			if !client.Running() {
				l.t.Fatalf("the client has exited: %s", out[max(len(out)-300, 0):])
			}
			for _, name := range transferableServices {
				if strings.Count(out[before:], name) < 2 {
					return fmt.Errorf("%s makes no progress", name)
				}
			}
			return nil
		})
	}
	progress()
	return progress
}

func TestFailedTransferKeepsClients(t *testing.T) {
	t.Parallel()
	l := newServiceLab(t)
	progress := l.useServices()
	client, runner := BuildGo(t, "tests/safclient"), BuildGo(t, runnerPackage)
	holder := l.node.Spawn("holder", client, "lock", "busy")
	says(l.Cluster, holder, "locked")
	blocked := l.node.Spawn("blocked", client, "block", "busy")
	says(l.Cluster, holder, "wanted")

	l.install(runner, `handover:"Unnotified"`)
	for _, name := range transferableServices {
		l.refused("Unnotifie", "openais_"+name)
	}
	progress()

	t.Log("the new process runs out of descriptors")
	for i := range 8 {
		says(l.Cluster, l.node.Spawn(fmt.Sprint("lock", i), client, "lock", fmt.Sprint(i)), "locked")
	}
	limited := filepath.Join(l.bin, "limited")
	if err := os.WriteFile(limited, []byte("#!/bin/sh\nulimit -n 48\nexec "+l.install(runner)), 0o755); err != nil {
		t.Fatal(err)
	}
	l.refused("too many open files", "openais_lck", limited)

	for _, name := range transferableServices {
		l.node.Exec(l.cfgtool, "--replace", "openais_"+name)
	}
	progress()
	if !holder.Running() || blocked.Output() != "" {
		t.Errorf("holder: %q, waiter: %q", holder.Output(), blocked.Output())
	}
	holder.kill()
	says(l.Cluster, blocked, "locked")
}

// The release can receive clients without the capability, but would drop them in the next replacement.
func TestReleasedServiceWithoutCapability(t *testing.T) {
	t.Parallel()
	released := release.Program(t, release.Second, runnerPackage)
	l := newServiceLab(t)
	progress := l.useServices()
	l.install(released)
	for _, name := range transferableServices {
		l.node.Exec(l.cfgtool, "--replace", "openais_"+name)
	}
	progress()
	l.install(BuildGo(t, runnerPackage))
	l.refused("CAP_CHECKPOINT_RESTORE", "openais_ckpt")
	progress()
}

func TestRefusedSnapshotKeepsState(t *testing.T) {
	t.Parallel()
	l := newServiceLab(t)
	kv := BuildGo(t, kvPackage)
	l.node.Exec(l.cfgtool, "--load", "kv", l.install(kv))
	l.node.Exec(kv, "set", "colour", "blue")
	l.refused(`unknown field "Values"`, "kv", l.install(kv, `json:"Values"`))
	if got := l.node.Exec(kv, "get", "colour"); got != "blue\n" {
		t.Errorf("the value is %q", got)
	}
}

func TestServiceIsNotReplacedWithoutQuorum(t *testing.T) {
	t.Parallel()
	l := serviceLab{Cluster: New(t, Options{Nodes: 3, Daemon: withPlugins(t)}), cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")}
	l.node = l.Node(1)
	l.node.Start()
	l.WaitRing(patience, 1)
	l.node.Exec(l.cfgtool, "--load", "openais_tmr")
	l.refused("no quorum", "openais_tmr")
}

func TestServicesFollowTheDaemon(t *testing.T) {
	t.Parallel()
	l := newServiceLab(t)
	progress := l.useServices()
	l.node.Exec(l.cfgtool, "--load", "corosync_evs")
	const conf = "safAmfCluster = C {\nsafAmfNode = N {\nsaAmfNodeClmNode = n1\n}\n" +
		"safApp = X {\nsafSg = g {\nsaAmfSGRedundancyModel = 2n\nsafSu = U {\nsaAmfSUHostedByNode = N\nsafComp = A {\n" +
		"saAmfCompInstantiateCmd = /bin/sleep\nsaAmfCompInstantiateCmdArgv = 600\nsaAmfCompInstantiateTimeout = 600000\n" +
		"saAmfCompCsTypes {\na\n}\n}\n}\n}\nsafCSType = a {\n}\n}\n}\n"
	if err := os.WriteFile(filepath.Join(l.node.Dir(), "etc/amf.conf"), []byte(conf), 0o644); err != nil {
		t.Fatal(err)
	}
	l.node.Exec(l.cfgtool, "--load", "openais_amf")
	amf := l.pid("openais_amf")
	l.Eventually(patience, func() error {
		_, err := l.node.Try("sh", "-c", "grep -qx 'PPid:."+amf+"' /proc/[0-9]*/status")
		return err
	})

	runner := l.install(BuildGo(t, runnerPackage))
	out, _ := l.node.Try(l.cfgtool, "--replace")
	if !strings.Contains(out, "openais_amf: its applications would be restarted") || l.pid("openais_amf") != amf {
		t.Errorf("AMF did not stay: %s", out)
	}
	for _, name := range transferableServices {
		l.node.Exec("test", runner, "-ef", "/proc/"+l.pid("openais_"+name)+"/exe")
	}
	l.node.Exec("test", runner, "-ef", "/proc/"+l.pid("corosync_evs")+"/exe")
	progress()

	t.Log("a coroipc client survives the replacement that it requests")
	l.node.Exec(l.cfgtool, "--unload", "openais_amf")
	l.node.Exec("env", "COROSYNC_IPC=coroipc", l.cfgtool, "--replace")
}
