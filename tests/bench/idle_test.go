//go:build timing

package bench

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// TestIdle counts how often the threads of a daemon without clients are woken, and what they use of a processor.
func TestIdle(t *testing.T) {
	s := messagingSettings(t)
	netns.Need(t, "corosync-quorumtool")
	tab := table{peer: upstreamVersions()}
	for _, net := range []network{{}, knetNetworks[1]} {
		name := cmp.Or(net.name, "udpu")
		if !s.rows.MatchString(name) {
			continue
		}
		tab.subtest(t, name, func(t *testing.T) {
			p := newPair(t, s, 3, net)
			time.Sleep(2 * time.Second) // what a start leaves behind: collections, threads that find nothing to do
			var wakes, load [2][]float64
			for range s.reps {
				for i, c := range p {
					pid := c.Node(2).Proc().PID()
					w, cpu := usage(t, pid)
					time.Sleep(5 * s.length)
					w2, cpu2 := usage(t, pid)
					seconds := (5 * s.length).Seconds()
					wakes[i] = append(wakes[i], float64(w2-w)/seconds)
					load[i] = append(load[i], (cpu2-cpu).Seconds()/seconds*100)
				}
			}
			tab.add(name+", wake-ups per second", "", wakes[0], wakes[1], ratios(wakes[0], wakes[1]), 0)
			tab.add(name+", CPU", "%", load[0], load[1], ratios(load[0], load[1]), 0)
			tab.memory(t, name+", resident memory", "VmRSS", p)
		})
	}
	tab.report(t, s)
}

// usage returns how often the threads of a process have waited, and their time on a processor.
func usage(t *testing.T, pid int) (waits int, cpu time.Duration) {
	t.Helper()
	tasks, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
	for _, dir := range tasks {
		f, err := os.Open(dir + "/status")
		if err != nil {
			continue
		}
		for sc := bufio.NewScanner(f); sc.Scan(); {
			if n, ok := strings.CutPrefix(sc.Text(), "voluntary_ctxt_switches:"); ok {
				k, _ := strconv.Atoi(strings.TrimSpace(n))
				waits += k
			}
		}
		f.Close()
		if b, err := os.ReadFile(dir + "/schedstat"); err == nil {
			ns, _ := strconv.ParseInt(strings.Fields(string(b))[0], 10, 64)
			cpu += time.Duration(ns)
		}
	}
	if len(tasks) == 0 {
		t.Fatalf("process %d is gone", pid)
	}
	return waits, cpu
}
