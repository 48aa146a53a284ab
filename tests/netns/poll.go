//go:build linux

package netns

import (
	"os"
	"path/filepath"
	"time"
)

const (
	// logLead is how long after a log line a state is still polled at full rate: a daemon may log before it acts.
	logLead = 150 * time.Millisecond
	// quietInterval is how often a state is polled while no log grows.
	quietInterval = 600 * time.Millisecond
)

// EventuallyLogged is Eventually for a state that is expensive to query, and whose changes the nodes log. It calls f
// less often while the logs are quiet. Each run of a client tool makes the daemon allocate megabytes of shared memory,
// which at full rate takes more CPU time than the cluster itself.
func (c *Cluster) EventuallyLogged(d time.Duration, f func() error) {
	c.t.Helper()
	gate := pollGate{deadline: time.Now().Add(d)}
	var err error
	c.Eventually(d, func() error {
		if gate.due(time.Now(), c.logBytes()) {
			err = f()
		}
		return err
	})
}

// logBytes returns the total size of the log files of corosync and Pacemaker.
func (c *Cluster) logBytes() int64 {
	var total int64
	for _, n := range c.Nodes {
		for _, name := range []string{"log/corosync/corosync.log", "log/pacemaker/pacemaker.log"} {
			if info, err := os.Stat(filepath.Join(n.Dir(), name)); err == nil {
				total += info.Size()
			}
		}
	}
	return total
}

// pollGate decides which polls are worth their cost.
type pollGate struct {
	deadline, polled, logged time.Time
	logBytes                 int64
}

// due reports whether to poll now. A cluster without log files is polled at full rate.
func (g *pollGate) due(now time.Time, logBytes int64) bool {
	if logBytes != g.logBytes || logBytes == 0 {
		g.logBytes, g.logged = logBytes, now
	}
	if now.Sub(g.logged) > logLead && now.Sub(g.polled) < quietInterval && now.Before(g.deadline) {
		return false
	}
	g.polled = now
	return true
}
