//go:build system

package sim

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/seed"
)

// judge is a quorum provider beside a daemon: the majority goes on.
type judge struct {
	h        *host
	life     int // of the daemon that has started it; it ends with that
	faults   bool
	question []byte
	stuck    bool // it hangs, or is being started again
}

// ask is called for each question. The answer takes its time.
func (j *judge) ask(question []byte) {
	c := j.h.c
	j.question = append(j.question[:0], question...)
	if j.stuck {
		return
	}
	if j.faults && !c.final && c.rnd.IntN(40) == 0 {
		j.stuck = true
		if c.rnd.IntN(2) == 0 { // it crashes
			c.world.After(time.Millisecond, func() { j.say(nil) })
		}
		c.world.After(time.Duration(c.rnd.Int64N(int64(5*time.Second))), func() {
			j.stuck = false
			j.answer(j.question)
		})
		return
	}
	q := append([]byte(nil), question...)
	c.world.After(time.Duration(c.rnd.Int64N(int64(5*time.Millisecond))), func() { j.answer(q) })
}

func (j *judge) answer(question []byte) {
	q, err := ipcmsg.ParseProviderQuestion(question)
	if err != nil {
		j.h.c.violate("provider", "%v: %v", j.h, err)
		return
	}
	j.say(ipcmsg.ProviderAnswer{Number: q.Number, Quorate: 2*len(q.Members) > j.h.c.Plan.Nodes}.Append(nil))
}

// say hands something to the daemon that runs now, which may be the next one.
func (j *judge) say(text []byte) {
	if p := j.h.proc; p != nil && j.h.life == j.life {
		p.loop.Next(func() {
			if p.alive {
				p.node.ProviderSaid(text)
			} else {
				j.say(text) // it waits in the socket for the next one
			}
		})
	}
}

// withJudges runs a plan whose daemons ask a provider outside in place of votequorum.
func withJudges(plan Plan, faults bool) *Result {
	return RunPlan(plan, Options{LogLevel: -1, Mutant: &Mutant{
		Conf: func(_ *host, text string) string { return strings.ReplaceAll(text, config.Votequorum, "judge") },
		Env: func(h *host, e *node.Env) {
			e.Provider = func(name string) (string, error) {
				if name != "judge" {
					return "", errors.New("no such program")
				}
				return "/judge", nil
			}
			e.AskProvider = (&judge{h: h, life: h.life, faults: faults}).ask
		},
	}})
}

// late says that the program had not answered by then: no decision was told at the end of a synchronisation, or the first one of a
// daemon was "no".
func late(v Violation) bool {
	return v.Property == string(history.Votes) && strings.Contains(v.Text, "not quorate with") && strings.Count(v.Text, " life ") == 1 || v.Property == string(history.QuorumOnce) && (strings.Contains(v.Text, "no decision was told") || strings.Contains(v.Text, " 0 decisions"))
}

// failed says that a promise was broken because the program did not answer. The majority may be without quorum then, and clients that
// follow it learn of lost votes a fourth of the timeout later.
func failed(v Violation) bool {
	_, text, _ := strings.Cut(v.Text, "says for ")
	text, _, _ = strings.Cut(text, " ")
	stale, err := time.ParseDuration(text)
	return v.Property == string(history.Votes) && strings.Contains(v.Text, "not quorate with") || v.Property == string(history.Steady) ||
		err == nil && v.Property == string(history.Stale) && strings.Contains(v.Text, "too few votes") && stale < 600*time.Millisecond
}

// TestQuorumProvider has a program decide that answers soon. All that votequorum promises with a plain majority holds, but that the
// decision is there when the synchronisation ends.
func TestQuorumProvider(t *testing.T) {
	t.Parallel()
	seeds := seedCount(150)
	for _, with := range []string{"random upgrades=no", "partial upgrades=no", "random upgrades"} {
		runSeedsWith(t, seeds/3, with, false)
	}
}

// TestQuorumProviderFails has programs that crash and hang. Then a majority can be without quorum for a while, but never are there
// two parts with quorum, nor does a node go on to say that it has one.
func TestQuorumProviderFails(t *testing.T) {
	t.Parallel()
	seeds := seedCount(100)
	runSeedsWith(t, seeds, "random upgrades=no", true)
}

func runSeedsWith(t *testing.T, seeds uint64, with string, faults bool) {
	t.Helper()
	plan := mustFilter(with + " majority service=none c-nodes=no admin=no").Plan
	first, seeds := seed.Range(t, 1, seeds)
	for seed := first; seed < first+seeds; seed++ {
		for _, v := range withJudges(plan(seed), faults).Violations {
			if late(v) || faults && failed(v) {
				continue
			}
			t.Errorf("seed %d: %v", seed, v)
		}
	}
}
