//go:build vm

package vm

import (
	"fmt"
	"testing"
	"time"
)

// TestWatchdog runs the daemon's watchdog service with the kernel's softdog.
func TestWatchdog(t *testing.T) {
	const timeout = 8 * time.Second // not the default of the daemon or of softdog
	c := bootCluster(t, 1)
	g := c[0]
	checkDevice := func(state string) {
		t.Helper()
		want := fmt.Sprint(state, "\n", timeout.Seconds())
		if got := g.run(t, "cat /sys/class/watchdog/watchdog0/{state,timeout}"); got != want {
			t.Fatalf("the watchdog's state and timeout are %q, want %q", got, want)
		}
	}
	g.run(t, "modprobe softdog")
	c.configure(t, encryptedKnet, fmt.Sprintf("resources {\nwatchdog_device: /dev/watchdog\nwatchdog_timeout: %v\n}\n", timeout.Seconds()))

	step(t, "the daemon arms and feeds the watchdog")
	c.startCorosync(t, 1)
	c.stayAlive(t, timeout*3/2)
	checkDevice("active")

	step(t, "a live upgrade keeps it armed and fed")
	c.liveUpgrade(t)
	c.stayAlive(t, timeout*3/2)
	checkDevice("active")

	step(t, "a clean stop disarms it")
	g.run(t, "stop_cleanly corosync")
	c.stayAlive(t, timeout*3/2)
	checkDevice("inactive")

	step(t, "a daemon that hangs after a live upgrade resets the guest")
	c.startCorosync(t, 1)
	c.liveUpgrade(t)
	g.run(t, "kill -STOP $(daemon_pid)")
	g.awaitReset(t, 4*timeout, "softdog: Initiating system reboot")
}
