//go:build linux

package vm

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/register"
)

// guestFaults are scripts that inject a fault into a guest and repair it after $delay seconds. Those for the daemon or the service
// may find no process, and a replacement is refused without quorum.
var guestFaults = []struct{ name, script string }{
	{"isolate", `isolate $delay`},
	{"isolate", `isolate $delay`},
	{"kill the daemon", `signal_daemon KILL; sleep $delay; systemctl restart corosync`},
	{"stop the daemon", `systemctl stop corosync; sleep $delay; systemctl start corosync`},
	{"pause the daemon", `signal_daemon STOP; sleep $delay; signal_daemon CONT`},
	{"kill the service", `signal_services KILL`},
	{"pause the service", `signal_services STOP; sleep $delay; signal_services CONT`},
	{"replace the daemon", `corosync-cfgtool --replace || true`},
	{"replace the service", `corosync-cfgtool --replace ` + register.Service + ` || true`},
}

// TestDurableCheckpoints checks that durable checkpoints are linearizable across overlapping faults and power cuts of all guests.
// The state directory is on the guest's ext4 root disk, so a power cut loses whatever is only in the guest's page cache.
func TestDurableCheckpoints(t *testing.T) {
	c := bootCluster(t, 3)
	duration, seed := register.Duration(t, 5*time.Minute), register.Seed(t)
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
		jobs := c.injectFaults(t, random, min(time.Duration(20+random.IntN(40))*time.Second, time.Until(end)))
		// Every other power cut hits a healthy cluster, in which writes are certain to be in flight.
		if cuts%2 == 0 {
			for g, job := range jobs {
				g.finish(t, job)
			}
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

// injectFaults gives each guest one fault at a time, and returns the jobs of the last ones, which may still be active.
func (c cluster) injectFaults(t *testing.T, random *rand.Rand, d time.Duration) map[*guest]string {
	t.Helper()
	jobs := map[*guest]string{}
	for end := time.Now().Add(d); time.Now().Before(end); c.stayAlive(t, time.Duration(random.IntN(6000))*time.Millisecond) {
		g := c[random.IntN(len(c))]
		if job := jobs[g]; job != "" {
			if !g.has(job + ".status") {
				continue
			}
			g.finish(t, job)
		}
		fault, delay := guestFaults[random.IntN(len(guestFaults))], 1+random.IntN(12)
		step(t, fmt.Sprintf("%s: %s, delay %d s", g, fault.name, delay))
		jobs[g] = g.start(t, fmt.Sprintf("delay=%d; %s", delay, fault.script))
	}
	return jobs
}

// powerCycle cuts the power of all guests at the same moment and boots them again. A file that was written just before, without
// fsync, shows that the cut loses data.
func (c cluster) powerCycle(t *testing.T) {
	t.Helper()
	const canary = "/var/lib/corosync/unsynced"
	c.run(t, "echo data >"+canary)
	step(t, "power cut of all guests")
	for _, g := range c {
		must(t, g.process.Kill())
	}
	for _, g := range c {
		g.cutPower()
	}
	c.boot(t)
	survivors := strings.Count(strings.Join(c.run(t, "cat "+canary+" || true; rm -f "+canary), " "), "data")
	if survivors == len(c) {
		t.Error("unsynced data have survived the power cut on all guests, so it proves nothing")
	}
}
