package compare

import (
	"fmt"
	"time"

	"github.com/corosync-go/corosync/tests/internal/clients"
)

// load describes how busy the machine was during a run.
type load struct {
	cpuWait time.Duration // the mean time from the wake-up of a client until it ran
	pause   time.Duration // the longest pause of this process, which forwards the frames of faulty nodes
}

// excessive reports a load under which rings stall even without a fault, which hides the differences between daemons.
func (l load) excessive() bool { return l.cpuWait > 4*time.Millisecond || l.pause > time.Second }

func (l load) String() string { return fmt.Sprintf("CPU wait %v, pause %v", l.cpuWait, l.pause) }

// crashed ranks above the criteria of the client models.
const crashed clients.Criterion = "exit or client error"

// outcome is the result of a run.
type outcome struct {
	clients.Score
	failed bool // a member's daemon exited, or a healthy node's client got an error
	load   load
}

// worseThan names the criteria by which o is worse than other.
func (o outcome) worseThan(other outcome) []clients.Criterion {
	reasons := o.WorseThan(other.Score)
	if o.failed && !other.failed {
		return append([]clients.Criterion{crashed}, reasons...)
	}
	return reasons
}

func (o outcome) String() string {
	if o.failed {
		return fmt.Sprintf("%s, %v", crashed, o.Score)
	}
	return o.Score.String()
}
