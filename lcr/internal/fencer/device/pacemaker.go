package device

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// fencerSocket matches the socket of pacemaker-fenced in /proc/net/unix. It is abstract, or a file in /run.
var fencerSocket = regexp.MustCompile(`(?m) (@|(/var)?/run/)stonith-ng@*$`)

// Delegates reports whether Pacemaker's fencer is to be used.
func (c Config) Delegates() bool {
	if c.Pacemaker != "auto" {
		return c.Pacemaker == "yes"
	}
	sockets, _ := os.ReadFile("/proc/net/unix") // without it, the devices are used
	return fencerSocket.Match(sockets)
}

// Delegate has Pacemaker fence a node that has been absent since the given time.
func (c Config) Delegate(ctx context.Context, target ipcmsg.NamedNode, since time.Time) error {
	if target.Name == "" {
		return fmt.Errorf("node %d needs a name in the nodelist to be fenced through Pacemaker", target.ID)
	}
	command := "--reboot="
	if c.Action == "off" {
		command = "--fence="
	}
	// Pacemaker fences a lost node by itself too. It merges requests that overlap, and the tolerance accepts an action that
	// has completed during this absence. It counts whole seconds, so one less cannot reach an earlier incarnation.
	tolerance := max(int(time.Since(since).Seconds())-1, 0)
	// Pacemaker extends the timeout by those of its devices and delays, so this one is only the last resort.
	output, err := execute(ctx, 2*c.PacemakerTimeout, "", "stonith_admin", command+target.Name, "--tag=corosync-fence",
		fmt.Sprint("--timeout=", int(c.PacemakerTimeout.Seconds())), fmt.Sprint("--tolerance=", tolerance))
	if err != nil {
		return fmt.Errorf("stonith_admin: %w%s", err, excerpt(output))
	}
	return nil
}
