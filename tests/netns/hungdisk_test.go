//go:build system

package netns

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The state directory and the log of the representative are frozen, while a peer stops, returns and crashes.
func TestHungDisk(t *testing.T) {
	Need(t, "mount", "mkfs.ext4", "fsfreeze")
	t.Parallel()
	const state = "/var/lib/corosync"
	l := newIncidentLab(t, Options{Transport: Knet, Quorum: []KV{{Key: "expected_votes_tracking", Value: "1"}}})
	hung, witness, peer := l.Node(1), l.Node(2), l.Node(3)
	hung.Stop()
	image := filepath.Join(hung.Dir(), "disk")
	if err := os.WriteFile(image, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	hung.Exec("mkfs.ext4", "-q", image, "32M")
	if out, err := hung.Try("mount", "-o", "loop", image, state); err != nil {
		t.Skipf("skip: cannot mount a loop device: %v: %s", err, out)
	}
	l.edit([]*Node{hung}, "logging {", "logging {\nlogger_subsys {\nsubsys: QUORUM\nto_logfile: yes\nlogfile: "+state+"/log\n}")
	hung.Start()
	l.WaitRing(patience)
	l.endRound(ipcmsg.CauseCleanStop)
	logged := len(witness.ReadLog())

	hung.Exec("fsfreeze", "-f", state)
	thaw := sync.OnceFunc(func() { hung.Exec("fsfreeze", "-u", state) })
	defer thaw()
	hung.Exec("corosync-cmapctl", "-s", "runtime.blackbox.dump_flight_data", "str", "yes")
	sequence := func(ids ...int) uint64 {
		_, text, _ := strings.Cut(l.WaitRing(patience, ids...), ".")
		seq, err := strconv.ParseUint(text, 16, 64)
		if err != nil {
			t.Fatal(err)
		}
		return seq
	}
	var last uint64 // before the crash, which takes the ring beyond the reservation
	for _, end := range []func(){func() { peer.Stop() }, func() { peer.Kill() }} {
		last = sequence()
		end()
		l.waitGone(peer)
		peer.Start()
		l.WaitRing(patience)
	}
	hung.Exec("corosync-quorumtool", "-e", "4") // writes ev_tracking
	l.finds(witness, "hung-disk", "frozen")
	l.endRound(ipcmsg.CauseCleanStop, ipcmsg.CauseDaemonCrash)
	if log := witness.ReadLog()[logged:]; strings.Contains(log, "left: 1") || strings.Contains(log, "lost quorum") {
		t.Errorf("the hung disk has cost membership or quorum:\n%s", log)
	}

	// After a power failure, the disk is as it was when it froze.
	hung.Exec("cp", state+"/ringid_1", image+".ringid")
	thaw()
	l.clears(witness, "hung-disk")
	for _, n := range l.Nodes {
		n.Kill()
	}
	hung.Exec("cp", image+".ringid", state+"/ringid_1")
	hung.Start()
	if first := sequence(1); first <= last {
		t.Errorf("ring %x follows ring %x", first, last)
	}
}
