//go:build system

package witness

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// token is the default of totem.token.
const token = 3 * time.Second

const (
	qdevicePID     = "$(cat /run/corosync-qdevice/corosync-qdevice.pid)"
	restartQdevice = "kill -KILL " + qdevicePID + "; sleep 0.1; corosync-qdevice >/dev/null 2>&1"
)

// outcome is what a case requires beyond safety.
type outcome int

const (
	safeOnly    outcome = iota // more than one failure
	voteMoves                  // as safeOnly, and the second one moves the vote
	recovers                   // one site or both serve in the end
	oneServes                  // and have never lost quorum, nor restarted what they ran
	bothServe                  // as oneServes, with all nodes
	quorumMoves                // the site that has lost quorum gets it
)

// faultCase starts with the resource and the job on the site owner.
type faultCase struct {
	fault   string
	owner   byte
	outcome outcome
	// paused is a site that may be evicted and return, because Pacemaker need not fence it in time.
	paused byte
	// prepare, unless nil, precedes inject, from whose start the failover time counts.
	prepare, inject func(*cluster)
	// repair, unless nil, undoes what cluster.recover does not.
	repair func(*cluster)
}

func (f faultCase) String() string { return fmt.Sprintf("%s on %c", f.fault, f.owner) }

// singleCuts has each link and each party, cut in one direction or both.
var singleCuts = []string{
	"AB", "BA", "AB,BA", "AW", "WA", "AW,WA", "BW", "WB", "BW,WB",
	"AB,AW", "BA,WA", "AB,BA,AW,WA", "BA,BW", "AB,WB", "AB,BA,BW,WB", "WA,WB", "AW,BW", "AW,WA,BW,WB",
}

func table() []faultCase {
	return slices.Concat(afterSplit(), sequences(), losses(), cuts())
}

func onEitherSite(f faultCase) []faultCase {
	a, b := f, f
	a.owner, b.owner = 'A', 'B'
	return []faultCase{a, b}
}

// cuts has all sets of dropped edges.
func cuts() (cases []faultCase) {
	edges := []string{"AB", "BA", "AW", "WA", "BW", "WB"}
	for set := 1; set < 1<<len(edges); set++ {
		var dropped []string
		for i, edge := range edges {
			if set>>i&1 != 0 {
				dropped = append(dropped, edge)
			}
		}
		name, split, witnessLost := strings.Join(dropped, ","), set&0b11 != 0, set&0b1100 != 0 && set&0b110000 != 0
		f := faultCase{fault: "drop " + name, inject: func(c *cluster) { c.drop(dropped...) }}
		switch {
		case !split:
			f.outcome = bothServe
		case slices.Contains(singleCuts, name):
			f.outcome = oneServes
		}
		both := onEitherSite(f)
		if witnessLost && !slices.Contains(singleCuts, name) { // the two sites fare alike
			both = both[set%2:][:1]
		}
		cases = append(cases, both...)
	}
	return cases
}

// losses has power failures and pauses of each party.
func losses() (cases []faultCase) {
	for _, party := range []byte("ABW") {
		f := faultCase{fault: "off " + string(party), outcome: oneServes, inject: func(c *cluster) { c.powerOff(c.hosts[party]...) }}
		if party == 'W' {
			f.outcome = bothServe
		}
		cases = append(cases, onEitherSite(f)...)
	}
	for _, site := range []byte("AB") {
		for _, p := range []struct {
			tokens  float64
			outcome outcome
			paused  byte
		}{{0.5, bothServe, 0}, {1.5, recovers, site}, {5, oneServes, site}} {
			cases = append(cases, onEitherSite(faultCase{fault: fmt.Sprintf("pause %c for %g tokens", site, p.tokens), outcome: p.outcome, paused: p.paused, inject: func(c *cluster) {
				c.signal(site, "STOP")
				c.pass(time.Duration(p.tokens * float64(token)))
				c.signal(site, "CONT")
			}})...)
		}
	}
	return cases
}

// splitSites cuts the link between the sites, and returns the one that keeps quorum.
func (c *cluster) splitSites() (winner string) {
	c.switchDown = true // or the loser would be off before the vote can move
	c.drop("AB", "BA")
	c.await(func() error {
		a, b := c.views[c.hosts['A'][0]], c.views[c.hosts['B'][0]]
		if winner = "A"; b.Quorate {
			winner = "B"
		}
		if a.Quorate == b.Quorate || len(a.Members)+len(b.Members) != len(c.members) {
			return fmt.Errorf("no winner: %+v, %+v", a, b)
		}
		return nil
	})
	return winner
}

// afterSplit has the faults of the winner x that move the vote.
func afterSplit() (cases []faultCase) {
	for _, lost := range []string{"xW", "Wx", "xW,Wx"} {
		var winner string
		cases = append(cases, faultCase{
			fault: "split, then the winner x drops " + lost, owner: 'A', outcome: quorumMoves,
			prepare: func(c *cluster) { winner = c.splitSites() },
			inject:  func(c *cluster) { c.drop(strings.Split("AB,BA,"+strings.ReplaceAll(lost, "x", winner), ",")...) },
		})
	}
	var winner string
	cases = append(cases, faultCase{
		fault: "split, then the winner is cut off and the witness restarts", owner: 'A', outcome: quorumMoves,
		prepare: func(c *cluster) { winner = c.splitSites() },
		inject: func(c *cluster) {
			c.drop("AB", "BA", winner+"W", "W"+winner)
			c.restartWitness()
		},
	})
	var killed []int
	return append(cases, faultCase{
		fault: "split, then corosync-qdevice of the winner crashes", owner: 'A', outcome: quorumMoves,
		prepare: func(c *cluster) { killed = c.hosts[c.splitSites()[0]] },
		inject: func(c *cluster) {
			for _, id := range killed {
				c.sh(id, "kill -KILL "+qdevicePID)
			}
		},
		repair: func(c *cluster) {
			for _, id := range killed {
				c.sh(id, "corosync-qdevice >/dev/null 2>&1")
			}
		},
	})
}

func sequences() (cases []faultCase) {
	cases = append(cases, faultCase{
		fault: "pause B until A serves, then A drops all", owner: 'B', outcome: voteMoves,
		prepare: func(c *cluster) {
			c.switchDown = true
			c.signal('B', "STOP")
			c.pass(7 * token)
		},
		inject: func(c *cluster) {
			c.drop("AB", "BA", "AW", "WA")
			c.signal('B', "CONT")
		},
	})
	cases = append(cases, faultCase{
		fault: "corosync-qdevice of B hangs in a split and restarts, while A is cut off and the witness restarts", owner: 'A', outcome: voteMoves,
		prepare: func(c *cluster) {
			c.switchDown = true
			c.drop("AB", "BA")
			c.pass(token * 11 / 6) // its last poll lasts until the new ring
			for _, id := range c.hosts['B'] {
				c.sh(id, "kill -STOP "+qdevicePID)
			}
			c.pass(2 * token) // A has won, and B still waits for the vote
		},
		inject: func(c *cluster) {
			c.drop("AB", "BA", "AW", "WA")
			c.restartWitness()
			for _, id := range c.hosts['B'] {
				c.sh(id, restartQdevice)
			}
		},
	}, faultCase{
		fault: "off B, then corosync-qdevice of A crashes and restarts", owner: 'A', outcome: oneServes,
		prepare: func(c *cluster) {
			c.powerOff(c.hosts['B']...)
			c.pass(5 * token)
		},
		inject: func(c *cluster) {
			c.sh(c.hosts['A'][0], restartQdevice)
		},
	})
	for _, loss := range []struct {
		name   string
		inject func(*cluster)
	}{
		{"off", func(c *cluster) { c.powerOff(c.hosts['W']...) }},
		{"isolated", func(c *cluster) { c.drop("AW", "WA", "BW", "WB") }},
	} {
		cases = append(cases, onEitherSite(faultCase{
			fault: "W " + loss.name + " and back, then split", outcome: oneServes,
			prepare: func(c *cluster) {
				loss.inject(c)
				c.pass(10 * time.Second)
				c.recover()
			},
			inject: func(c *cluster) { c.drop("AB", "BA") },
		})...)
	}
	return cases
}
