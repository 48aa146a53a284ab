//go:build cluster

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestWitnessIsRefused(t *testing.T) {
	u := newUser(t)
	u.types("up --witness", 2, "needs an even number of nodes")
	u.types("up -n 2 --witness --transport udpu", 2, "needs knet")
	u.types("up -n 2 --delay 1ms@witness", 2, "has no witness")
	u.types("replace witness", 2, "the witness does not run")

	nsenter, err := exec.LookPath("nsenter")
	harness.Must(t, err)
	bin := filepath.Join(filepath.Dir(u.runtime), "bin")
	harness.Must(t, os.Mkdir(bin, 0o755))
	netns.Install(t, bin, nsenter, netns.BuildGo(t, "daemon/cmd/corosync"))
	u.env = append(u.env, "PATH="+bin)
	u.types("up -n 2 --witness", 1, `^corosync-lab: --witness: .* is not installed \(Debian: .*\)\n$`)
	u.nothingLeft()
}

func TestWitness(t *testing.T) {
	harness.Require(t, harness.Long, "corosync-qnetd", "corosync-qdevice", "certutil")
	u := newUser(t)
	u.env = append(u.env, "PATH="+filepath.Dir(netns.BuildGo(t, "daemon/cmd/corosyncctl"))+":"+filepath.Dir(netns.BuildGo(t, "daemon/cmd/corosync"))+":/usr/bin")
	const both, none = "connected to nodes 1 2, and votes for nodes 1 2\n", "connected to no node\n"
	u.types("up -n 2 --witness --delay 1ms@witness", 0, "(?s)2 nodes, .*with a witness.*to and from the witness.*witness added")
	u.types("status", 0, `(?s)2 of 2 nodes, quorate.*\nwitness +qnetd running.*`+both)
	u.types("run 2 corosyncctl witness status", 0, "n1: voting")
	u.types("run witness sh -c hostname; ls /etc/corosync", 0, "^witness\nqnetd\nuidgid.d\n$")

	u.types("partition 2,witness", 0, `partition: 2 witness / 1\n(?s:.*)1 not quorate / 2 quorate\n.*connected to node 2, and votes for node 2\n$`)
	u.types("heal", 0, both+"$")
	u.types("cut --one-way witness 1", 0, `(?s)node 1 receives no traffic from the witness.*membership unchanged.*connected to node 2,`)
	u.types("heal", 0, both+"$")
	for _, commands := range [][2]string{{"stop", "start"}, {"pause", "resume"}, {"kill", "start"}} {
		u.types(commands[0]+" witness", 0, "2 of 2 nodes, quorate\n.*"+none+"$")
		u.types(commands[1], 0, "(?s)^the witness: daemon running.*"+both+"$")
	}
	u.types("run witness sh -c grep -a dpd_interval /proc/$(cat /run/corosync-qnetd/*.pid)/cmdline && kill -9 $(cat /run/corosync-qnetd/*.pid)", 0, "")
	u.types("status", 0, "witness +qnetd dead")
	u.types("start witness", 0, both+"$")

	u.types("kill 1", 0, "1 of 2 nodes, quorate\n.*votes for node 2\n$")
	u.types("kill witness", 0, "1 of 2 nodes, not quorate\n.*"+none+"$")
	u.types("start", 0, "(?s)node 1 and the witness: .*2 of 2 nodes, quorate.*"+both+"$")
	u.types("down", 0, "cluster removed after")
	u.nothingLeft()
}
