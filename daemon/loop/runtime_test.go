package loop

import (
	"bufio"
	"os/exec"
	"testing"
	"time"
)

// While the loop waits, the runtime must keep polling the descriptors of other goroutines, such as
// the netlink socket. The input comes from another process and the timeout from the loop, because
// any other activity in this process would make the runtime poll.
func TestIdleLoopLetsRuntimePoll(t *testing.T) {
	l, err := New()
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	cmd := exec.Command("sh", "-c", "for i in 1 2 3 4 5; do sleep 0.2; echo; done; read end")
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = stdin.Close(), cmd.Wait() }()
	go func() {
		lines := bufio.NewScanner(stdout)
		for range 5 {
			lines.Scan()
		}
		l.Stop()
	}()

	var tick func()
	tick = func() { l.After(30*time.Millisecond, tick) }
	tick()
	l.After(20*time.Second, func() {
		t.Error("a goroutine that reads a pipe was not woken")
		l.Stop()
	})
	if err := l.Run(); err != nil {
		t.Fatal(err)
	}
}
