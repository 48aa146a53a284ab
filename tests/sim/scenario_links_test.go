//go:build system

package sim

import (
	"testing"
	"time"
)

// Guards a ring with two links against the loss of one: no membership changes, whichever it is and however it fails.
func TestOneOfTwoLinksIsEnough(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"passive", "active", "rr"} {
		t.Run(mode, func(t *testing.T) {
			p := quiet(3)
			p.Transport, p.Links = "knet", 2
			p.Own = []string{"link_mode: " + mode, "link_mode: " + mode, "link_mode: " + mode}
			scenario(t, p, func(c *Cluster) {
				before := c.configurations
				for _, f := range []struct {
					name string
					do   func(link int, down bool)
				}{
					{"cut between all", func(link int, down bool) {
						for _, a := range c.hosts {
							for _, b := range c.hosts {
								c.net.on(link).Cut(a.id, b.id, down)
							}
						}
					}},
					{"one direction cut", func(link int, down bool) { c.net.on(link).Cut(1, 2, down) }},
					{"interface down", func(link int, down bool) { c.hosts[1].card.SetInterface(link-1, !down) }},
				} {
					for link := 1; link <= 2; link++ {
						f.do(link, true)
						c.run(10 * time.Second)
						f.do(link, false)
						c.run(10 * time.Second)
						if c.configurations != before {
							t.Fatalf("%s on link %d: the membership has changed", f.name, link-1)
						}
					}
				}
			})
		})
	}
}

// Guards a node against the memory that others have of the daemon that ran there before: it dies a moment after it was first heard,
// and is back before anybody has noticed. What it says from then on is new, though the numbers of its packets are not.
func TestRestartSoonAfterTheStart(t *testing.T) {
	for n := range 3 {
		p := quiet(3)
		p.Transport, p.TokenMs = "knet", []int{3000, 3000, 3000} // so the second ping is late
		c := New(1, p, Options{LogLevel: -1})
		c.Start()
		c.Clients()
		if !c.runUntil(time.Second, c.formed) {
			t.Fatalf("the cluster does not form: %s", c.states())
		}
		h := c.hosts[n]
		h.proc.kill("kill")
		c.run(10 * time.Millisecond)
		h.boot()
		// The others miss the token, and wait for consensus once.
		if !c.runUntil(8*time.Second, c.formed) {
			t.Errorf("node %d is not back: %s", n+1, c.states())
		}
		c.Heal()
		c.Settle()
		for _, v := range c.Judge().Violations {
			t.Error(v)
		}
	}
}
