//go:build system

package ctl

import (
	"fmt"
	"strings"
	"sync"
	"time"
)

// witnesses is the number of hosts that follow the machines, and are never nodes.
const witnesses = 2

func (a *admin) anyWitness() int { return machines + 1 + a.rnd.IntN(witnesses) }

// bootWitnesses does what systemd would.
func (a *admin) bootWitnesses() {
	for id := machines + 1; id <= machines+witnesses; id++ {
		a.run(id, "test ! -e /etc/corosync/qnetd/nssdb/cert9.db || corosync-qnetd-tool -s >/dev/null 2>&1 || "+
			"corosync-qnetd -s req -S dpd_interval_coefficient=2.5 >/dev/null 2>&1")
	}
}

func (a *admin) toggleWitness(int) bool {
	if a.rnd.IntN(3) == 0 {
		a.bootWitnesses()
	} else {
		a.Node(a.anyWitness()).PowerOff()
	}
	return true
}

// killLater is a shell command that kills the last background process, in every third case while it is likely to run.
func (a *admin) killLater(within time.Duration) string {
	if a.rnd.IntN(3) > 0 {
		return "wait $!"
	}
	a.counts["killed commands"]++
	return fmt.Sprintf("sleep %.3f; kill -9 $! 2>/dev/null; wait $!", a.rnd.Float64()*within.Seconds())
}

// addWitness adds, repairs or replaces the witness.
func (a *admin) addWitness(via int) bool {
	if strings.Contains(a.read(via, conf), "quorum_votes") { // as the refusal says
		unset := "corosyncctl config unset"
		for _, id := range a.listed(via) {
			unset += fmt.Sprintf(" node.n%d.quorum_votes", id)
		}
		a.run(via, "%s", unset)
	}
	id, line, kill := a.anyWitness(), fmt.Sprintf("%s/invitation%d", a.Dir(), a.rnd.Uint32()), a.killLater(5*time.Second)
	var inviter sync.WaitGroup
	defer inviter.Wait()
	a.interrupted(4*time.Second, "witness", func() bool {
		inviter.Go(func() {
			a.run(via, "corosyncctl invite --witness --wait --expires 30s >%[1]s & %[2]s; touch %[1]s.ended", line, kill)
		})
		_, ok := a.run(id, "for i in $(seq 150); do test -s %[1]s -o -e %[1]s.ended && break; sleep 0.1; done; head -1 %[1]s | corosyncctl join -", line)
		return ok
	})
	a.run(via, "corosyncctl invite --cancel")
	return true
}

func (a *admin) removeWitness(via int) bool {
	kill := a.killLater(time.Second)
	a.interrupted(time.Second, "witness remove", func() bool {
		_, ok := a.run(via, "corosyncctl witness remove & %s", kill)
		return ok
	})
	return true
}

// checkWitness follows the advice for a witness that does not work, in a cluster that is otherwise healthy.
func (a *admin) checkWitness() {
	via := a.latest()
	if !strings.Contains(a.read(via, conf), "witness:") {
		return
	}
	const works = "for i in $(seq 30); do corosyncctl witness status >/dev/null 2>&1 && exit; sleep 0.2; done; corosyncctl witness status"
	for _, id := range a.listed(via) {
		if _, ok := a.run(id, works); ok {
			continue
		}
		a.counts["witness repairs"]++
		a.sh(via, done, "corosyncctl config unset quorum.device.former_nodes --accept overlap") // the repair has deleted their files
		line, ok := a.run(via, "corosyncctl invite --witness --expires 1m 2>&1")
		if !ok {
			a.sh(via, done, "corosyncctl witness remove") // for settings that exclude one
			return
		}
		if _, ok := a.run(a.anyWitness(), "%s", line[strings.LastIndex(line, "corosyncctl join "):]); !ok {
			a.t.Fatal("VIOLATION: the commands for the witness cannot be repeated")
		}
		if _, ok := a.run(id, works); !ok {
			a.t.Fatalf("VIOLATION: n%d lacks the witness after its repair", id)
		}
	}
}
