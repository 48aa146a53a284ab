//go:build linux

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
	s := readSettings(t)
	netns.Need(t, "corosync-quorumtool")
	for _, net := range []network{{}, knetNetworks[1]} {
		t.Run(cmp.Or(net.name, "udpu"), func(t *testing.T) {
			p := newPair(t, s, 3, net)
			time.Sleep(2 * time.Second) // what a start leaves behind: collections, threads that find nothing to do
			var wakes [2]float64
			for i, c := range p {
				pid := c.Node(2).Proc().PID()
				w, cpu := usage(t, pid)
				time.Sleep(5 * s.length)
				w2, cpu2 := usage(t, pid)
				seconds := (5 * s.length).Seconds()
				wakes[i] = float64(w2-w) / seconds
				t.Logf("%-2s wakes %.1f times a second, uses %.2f %% of a processor", names[i], wakes[i],
					(cpu2-cpu).Seconds()/seconds*100)
			}
		})
	}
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
