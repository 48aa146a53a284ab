package ipcserver

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// throttledClient receives its own messages, in simulated time.
type throttledClient struct {
	throttle throttle
	backlog  queue // only the counters
	now      clock.Instant
	peak     int
	blocked  time.Duration
}

const modelMessage = 8 << 10

func (c *throttledClient) receive(n int) {
	c.backlog.count += n
	c.backlog.bytes, c.backlog.plain = c.backlog.count*modelMessage, c.backlog.count*modelMessage
	c.peak = max(c.peak, c.backlog.bytes)
}

func (c *throttledClient) read(n int, took time.Duration) {
	n, c.now = min(n, c.backlog.count), c.now.Add(took)
	c.receive(-n)
	c.throttle.drained(c.now, n, &c.backlog)
}

func (c *throttledClient) trySend() bool {
	if c.throttle.active {
		return false
	}
	c.receive(1)
	c.throttle.multicast(c.now, modelMessage, &c.backlog, DefaultMaxQueueBytes)
	return true
}

// send retries without reading, as a callback does.
func (c *throttledClient) send(bytes int) {
	for range bytes / modelMessage {
		for c.read(0, 10*time.Microsecond); !c.trySend() && c.blocked < time.Minute; c.blocked += time.Millisecond {
			c.read(0, time.Millisecond)
		}
	}
}

func TestThrottleSparesCallbacks(t *testing.T) {
	var c throttledClient
	if c.send(400 << 20); c.blocked != 0 {
		t.Errorf("a client that reads nothing was blocked for %v", c.blocked)
	}
	for range c.backlog.count {
		c.read(1, 0)
		c.send(modelMessage)
	}
	if c.blocked > 10*readTimeout {
		t.Errorf("a client that responds to each event was blocked for %v", c.blocked)
	}
	c.blocked = 0
	if c.send(DefaultMaxQueueBytes); c.blocked != warningTimeout {
		t.Errorf("a client that exceeds its limit was blocked for %v", c.blocked)
	}
}

func TestThrottleBoundsSlowReader(t *testing.T) {
	var c throttledClient
	for range 100000 {
		c.trySend()
		c.trySend()
		c.read(1, time.Millisecond)
	}
	if c.peak > 2*throttleBytes {
		t.Errorf("the backlog reached %d bytes", c.peak)
	}
}

func TestThrottleWarnsBeforeEachOverflow(t *testing.T) {
	var c throttledClient
	for range 3 {
		for c.trySend() {
			if c.peak > DefaultMaxQueueBytes {
				t.Fatal("no refusal before the limit")
			}
		}
		c.read(c.backlog.count, time.Second)
		c.read(0, time.Second)
	}
}

func TestThrottleEndsWhileOthersSend(t *testing.T) {
	var c throttledClient
	c.receive(1000)
	sent := 0
	for range 100000 {
		c.read(1, time.Millisecond)
		if c.trySend() {
			sent++
		} else {
			c.receive(1)
		}
	}
	if sent < 1000 {
		t.Errorf("the client starves: it has sent %d messages", sent)
	}
}
