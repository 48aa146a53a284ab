//go:build vm

package vm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/qemu"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/seed"
)

// guestFaults are scripts that inject a fault into a guest and repair it after $delay seconds. Those for the daemon or the service
// may find no process, and a replacement is refused without quorum.
var guestFaults = map[fault.Kind]string{
	fault.Disconnect:     `isolate $delay`,
	fault.Kill:           `signal_daemon KILL; sleep $delay; systemctl restart corosync`,
	fault.Leave:          `systemctl stop corosync; sleep $delay; systemctl start corosync`,
	fault.Pause:          `signal_daemon STOP; sleep $delay; signal_daemon CONT`,
	fault.KillService:    `signal_services KILL`,
	fault.PauseService:   `signal_services STOP; sleep $delay; signal_services CONT`,
	fault.Replace:        `corosync-cfgtool --replace || true`,
	fault.ReplaceService: `corosync-cfgtool --replace ` + register.Service + ` || true`,
}

// TestDurableCheckpoints checks that durable checkpoints are linearizable across overlapping faults and power cuts of all guests.
// The state directory is on the guest's ext4 root disk, so a power cut loses whatever is only in the guest's page cache.
func TestDurableCheckpoints(t *testing.T) {
	c := bootCluster(t, 3)
	duration, seed := harness.Duration(t, 5*time.Minute), seed.One(t, rand.Uint64N(1e9))
	random := rand.New(rand.NewPCG(seed, 0))
	c.configure(t, "transport: knet\n", "service {\nname: "+register.Service+"\ndurable: yes\n}\n")
	w := register.Start(register.Options{Seed: seed, Nodes: []int{1, 2, 3}, Timeout: 10 * time.Second, Pause: 30 * time.Millisecond})
	defer w.Stop()
	c.startRegisters(t, w)
	for _, g := range c {
		if status := w.Status(g.id, stepTimeout); !strings.Contains(status, "\ndurable yes\n") {
			t.Fatalf("%s is not durable: %q", g, status)
		}
	}

	cuts := 0
	for end := time.Now().Add(duration); time.Now().Before(end); cuts++ {
		sequence := c.injectFaults(t, random.Uint64(), min(time.Duration(20+random.IntN(40))*time.Second, time.Until(end)))
		// Every other power cut hits a healthy cluster, in which writes are certain to be in flight.
		if cuts%2 == 0 {
			await.Eventually(t, stepTimeout, sequence.RepairAll)
			step(t, "all faults are repaired")
			must(t, w.AwaitProgress(stepTimeout))
			c.stayAlive(t, time.Duration(1000+random.IntN(2000))*time.Millisecond)
		}
		c.powerCycle(t)
		c.startRegisters(t, w)
	}
	t.Logf("%d power cuts of all guests", cuts)
	w.Verify(t, stepTimeout)
}

// startRegisters starts the daemons and the agents, and waits until each guest has acknowledged a write.
func (c cluster) startRegisters(t *testing.T, w *register.Workload) {
	t.Helper()
	c.run(t, "background vmload registers /dev/virtio-ports/workload; systemctl start corosync")
	for _, g := range c {
		must(t, g.serial.SetReadDeadline(time.Now().Add(stepTimeout)))
		must(t, w.Attach(g.id, g.serial, g.serial))
		must(t, g.serial.SetReadDeadline(time.Time{}))
	}
	must(t, w.AwaitProgress(stepTimeout))
	step(t, "all guests accept writes")
}

// injectFaults returns a sequence whose last faults may still be active.
func (c cluster) injectFaults(t *testing.T, seed uint64, d time.Duration) *faults.Sequence {
	s := &faults.Sequence{Seed: seed, Nodes: len(c), Gap: func(r *rand.Rand) time.Duration { return faults.Below(r, 9*time.Second) }}
	for _, kind := range append(slices.Sorted(maps.Keys(guestFaults)), fault.Disconnect) {
		s.Choices = append(s.Choices, faults.Choice{Kind: kind, Weight: 1})
	}
	s.Start = func(f fault.Fault, r *rand.Rand) faults.Repair {
		g, delay := c[f.Node-1], 1+r.IntN(12)
		step(t, fmt.Sprintf("%v, delay %d s", f, delay))
		job := g.start(t, fmt.Sprintf("delay=%d; %s", delay, guestFaults[f.Kind]))
		return func() bool {
			done := g.has(job + ".status")
			if done {
				g.finish(t, job)
			}
			return done
		}
	}
	for begin := time.Now(); time.Since(begin) < d; c.stayAlive(t, 100*time.Millisecond) {
		s.Step(time.Since(begin))
	}
	return s
}

// powerCycle cuts the power of all guests at the same moment and boots them again. A file that was written just before, without
// fsync, shows that the cut loses data.
func (c cluster) powerCycle(t *testing.T) {
	t.Helper()
	const canary = "/var/lib/corosync/unsynced"
	c.run(t, "echo data >"+canary)
	step(t, "power cut of all guests")
	var machines []*qemu.Machine
	for _, g := range c {
		machines = append(machines, g.Machine)
	}
	qemu.CutPower(machines...)
	c.boot(t)
	survivors := strings.Count(strings.Join(c.run(t, "cat "+canary+" || true; rm -f "+canary), " "), "data")
	if survivors == len(c) {
		t.Error("unsynced data have survived the power cut on all guests, so it proves nothing")
	}
}
