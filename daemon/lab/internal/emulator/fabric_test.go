package emulator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Node 1 sends a frame. Node 5 is in another partition.
func TestForward(t *testing.T) {
	const ms, ipv4, arp = time.Millisecond, 0, 6
	multicast, all := [6]byte{1}, fault.Fault{Kind: fault.Delay, Delay: ms}
	for _, c := range []struct {
		faults []fault.Fault
		to     [6]byte
		kind   byte
		want   string
	}{
		{[]fault.Fault{all}, [6]byte{5: 3}, ipv4, "3:1ms "},
		{[]fault.Fault{all}, [6]byte{5: 5}, ipv4, ""},
		{[]fault.Fault{all, {Kind: fault.Delay, Node: 1, Delay: 2 * ms}, {Kind: fault.Delay, Node: 2, Delay: 4 * ms}}, multicast, ipv4, "3:3ms 4:3ms 2:7ms "},
		{[]fault.Fault{{Kind: fault.Delay, Groups: [][]int{{1, 3}, {2}}, Delay: ms}}, multicast, ipv4, "3:0s 4:0s 2:1ms "},
		{[]fault.Fault{{Kind: fault.Delay, Node: 3, Delay: ms}}, multicast, ipv4, "3:1ms "}, // the bridge serves the others
		{[]fault.Fault{all, {Kind: fault.Loss, Link: 1, Percent: 100}}, [6]byte{5: 3}, ipv4, "3:1ms "},
		{[]fault.Fault{{Kind: fault.Loss, Node: 1, Percent: 100}}, multicast, ipv4, ""},
		{[]fault.Fault{{Kind: fault.Loss, Node: 1, Percent: 100}}, multicast, arp, "2:0s 3:0s 4:0s "},
	} {
		config := Config{Faults: c.faults}
		for id := 1; id <= 5; id++ {
			config.Ports = append(config.Ports, Port{Node: id, MAC: [6]byte{5: byte(id)}, Segment: fmt.Sprint(id / 5), Diverted: Diverts(c.faults, 0, id)})
		}
		var f fabric
		f.configure(config)
		data := []byte{offloadHeader + 12: 8, c.kind}
		copy(data[offloadHeader:], c.to[:])
		f.forward(time.Second, 0, data)
		got := ""
		for out := f.queue.take(time.Hour); out != nil; out = f.queue.take(time.Hour) {
			got += fmt.Sprintf("%d:%v ", out.port+1, out.due-time.Second)
		}
		if got != c.want {
			t.Errorf("%v, to %x: %q, want %q", c.faults, c.to, got, c.want)
		}
	}
}

func TestQueueIsBounded(t *testing.T) {
	q := queue{bytes: maxQueuedBytes - 4}
	if !q.add(2, 0, []byte("one")) || q.add(2, 0, []byte("two")) {
		t.Fatal("the queue must have capacity for exactly one frame")
	}
	if q.take(1) != nil || string(q.take(2).data) != "one" {
		t.Fatal("the frame must leave when it is due")
	}
	if !q.add(3, 0, []byte("ab")) || string(q.take(3).data) != "ab" {
		t.Fatal("the capacity was not released")
	}
}

func TestOldKernelsNeedSingleFrames(t *testing.T) {
	for kernel, want := range map[string]bool{"4.18.0-553.el8": true, "6.1.0-18": true, "": true, "6.2.0": false, "6.12.1": false, "7.0": false} {
		if got := NeedsSingleFrames([]fault.Fault{{Kind: fault.Delay}}, 0, kernel); got != want {
			t.Errorf("%q: %v, want %v", kernel, got, want)
		}
	}
}

func TestCheck(t *testing.T) {
	for want, f := range map[string]fault.Fault{
		"not a delay":  {Kind: fault.Kill, Node: 1},
		"two groups":   {Kind: fault.Delay, Groups: [][]int{{1, 2}}},
		"negative":     {Kind: fault.Jitter, Delay: -1},
		"positive":     {Kind: fault.Narrow},
		"at least 100": {Kind: fault.Saturated, BitsPerSecond: 1},
		"0 to 100":     {Kind: fault.Loss, Percent: 101},
	} {
		if err := Check(f, 3, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v, want %q", f, err, want)
		}
	}
}
