//go:build cluster

package netns

import (
	"strings"
	"testing"
	"time"
)

// Two nodes form, part, merge:  n1 ---- br ---- n2
func TestTwoNodes(t *testing.T) {
	t.Parallel()
	for _, tr := range []string{UDPU, UDP, Knet} {
		t.Run(tr, func(t *testing.T) {
			eachDaemon(t, func(t *testing.T, d Daemon) {
				c := New(t, Options{Nodes: 2, Transport: tr, Daemon: d})
				c.UpAndFormed(15 * time.Second)
				c.Partition([]int{1}, []int{2})
				c.WaitRing(15*time.Second, 1)
				c.WaitRing(15*time.Second, 2)
				c.WaitQuorate(5*time.Second, false)
				c.Heal()
				c.WaitRing(15 * time.Second)
				c.WaitQuorate(5*time.Second, true)
			})
		})
	}
}

// Three nodes through every way to lose one:  n1, n2, n3 on one switch
func TestThreeNodes(t *testing.T) {
	t.Parallel()
	eachDaemon(t, func(t *testing.T, d Daemon) {
		SkipControl(t, d)
		c := New(t, Options{Nodes: 3, Daemon: d})
		c.UpAndFormed(15 * time.Second)

		c.Node(3).Kill()
		c.WaitRing(15*time.Second, 1, 2)
		c.Node(3).Start()
		c.WaitRing(15 * time.Second)

		logged := len(c.Node(1).ReadLog())
		c.Node(2).Stop()
		c.WaitRing(15*time.Second, 1, 3)
		if log := c.Node(1).ReadLog()[logged:]; strings.Contains(log, "Failed to receive the leave message") {
			t.Errorf("an orderly leave was taken for a crash:\n%s", log)
		}
		c.Node(2).Start()
		c.WaitRing(15 * time.Second)

		c.Node(1).Pause()
		c.WaitRing(15*time.Second, 2, 3)
		c.Node(1).Resume()
		c.WaitRing(20 * time.Second)

		c.Partition([]int{1, 2}, []int{3})
		c.WaitRing(15*time.Second, 1, 2)
		c.WaitRing(15*time.Second, 3)
		c.WaitQuorate(5*time.Second, false, 3)
		c.WaitQuorate(5*time.Second, true, 1, 2)
		c.Heal()
		c.WaitRing(15 * time.Second)

		c.Node(2).PowerOff()
		c.WaitRing(15*time.Second, 1, 3)
		c.Node(2).Start()
		c.WaitRing(15 * time.Second)
	})
}
