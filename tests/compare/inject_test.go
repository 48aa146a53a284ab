//go:build system

package compare

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/netns"
)

// A fault that did nothing would make every comparison pass. In their extreme forms, these split a ring of two.
func TestFaultsTakeEffect(t *testing.T) {
	t.Parallel()
	for _, f := range []fault.Fault{
		loss(2, 100, fault.Inbound),
		{Kind: fault.Partition, Groups: [][]int{{1}, {2}}},
		flap(2, time.Hour, time.Hour),
		{Kind: fault.Delay, Node: 2, Delay: time.Hour},
		{Kind: fault.SlowCPU, Node: 2, Down: time.Hour, Period: time.Hour},
	} {
		t.Run(string(f.Kind), func(t *testing.T) {
			t.Parallel()
			r := start(t, quickPair(f), netns.CDaemon())
			stop := r.StartFaults()
			r.Eventually(formTimeout, func() error {
				if last := r.latest(1); last["quorate"].value != 0 || last["quorate"].second != 1<<1 {
					return fmt.Errorf("node 1 is not alone: %v", last)
				}
				return nil
			})
			stop()
			r.waitComplete(formTimeout)
		})
	}
}

func TestDiskHangs(t *testing.T) {
	t.Parallel()
	r := start(t, quickPair(fault.Fault{Kind: fault.HungDisk, Node: 2}), netns.CDaemon())
	stop := r.StartFaults()
	write := []string{"touch", "/var/lib/corosync/file"}
	r.Node(1).Exec(write...)
	writer := r.Node(2).Spawn("writer", write...)
	if _, exited := writer.Wait(time.Second); exited {
		t.Fatal("a write to the hung disk returned")
	}
	stop()
	if code, exited := writer.Wait(formTimeout); !exited || code != 0 {
		t.Fatalf("the write did not resume: %s", writer.Output())
	}
}

func TestCloneHasTheSameID(t *testing.T) {
	t.Parallel()
	for _, same := range []bool{false, true} {
		t.Run(fmt.Sprint("same address ", same), func(t *testing.T) {
			t.Parallel()
			r := start(t, quickPair(fault.Fault{Kind: fault.Clone, Node: 2, SameAddress: same}), netns.CDaemon())
			r.StartFaults()
			r.Node(3).WaitLog(`Members joined:( 1)? 2`, 0, formTimeout)
		})
	}
}

func quickPair(f fault.Fault) faults.Scenario {
	return faults.Scenario{Nodes: 2, Transport: netns.UDPU, Token: time.Second, Traffic: faults.Steady(200), Faults: []fault.Fault{f}}
}
