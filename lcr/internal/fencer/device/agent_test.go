package device

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestScrub(t *testing.T) {
	options := []option{{"ip", "192.0.2.1"}, {"lanplus", "1"}, {"passwd", "xy"}, {"login", `"admin"`}, {"other", "min a/b"}}
	for output, want := range map[string]string{
		"cannot reach 192.0.2.1":     "cannot reach 192.0.2.1",
		"admin:xy@host":              "***:***@host",
		"admin a/b!":                 "***!",
		"GET /min%20a%2Fb?min+a%2Fb": "GET /***?***",
	} {
		if got := scrub(output, options); got != want {
			t.Errorf("%q became %q, want %q", output, got, want)
		}
	}
	if got := excerpt(strings.Repeat("x", 1000) + "\n\x1b[2Jend\n"); len(got) > maxExcerpt+5 || !strings.HasSuffix(got, "x [2Jend") {
		t.Errorf("excerpt: %q", got)
	}
}

func TestOutputHasNoPartialLine(t *testing.T) {
	output, err := execute(t.Context(), time.Minute, "", "sh", "-c", "yes credential | head -c 100000; exit 3")
	if err == nil || len(output) > maxOutput || !strings.HasSuffix(output, "credential\n") {
		t.Errorf("%v, %d bytes", err, len(output))
	}
}

// The FIFO reaches its end only when the agent's child has exited too.
func TestCancelKillsProcessGroup(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	if _, err := execute(t.Context(), time.Minute, "", "mkfifo", fifo); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() {
		_, err := execute(ctx, time.Hour, "", "sh", "-c", `sleep 100 >"$0" & wait`, fifo)
		result <- err
	}()
	f, err := os.Open(fifo)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	cancel()
	if err := <-result; err == nil {
		t.Error("a killed agent has succeeded")
	}
	_ = f.SetReadDeadline(time.Now().Add(30 * time.Second)) // without it, sleep ends the read
	if _, err := f.Read(make([]byte, 1)); os.IsTimeout(err) {
		t.Error("the child of the agent has survived")
	}
}

func TestMissingAgent(t *testing.T) {
	err := Device{Agent: "fence_missing", Timeout: time.Second}.Run(t.Context(), "off", target)
	if err == nil || !strings.Contains(err.Error(), "fence_missing is not installed") {
		t.Error(err)
	}
}

func needStandardAgents(t *testing.T) {
	for _, agent := range []string{"fence_dummy", "fence_brocade"} {
		if _, err := find(agent); err != nil {
			t.Skipf("skip: %v (Debian: fence-agents)", err)
		}
	}
}

func TestStandardAgent(t *testing.T) {
	needStandardAgents(t)
	outlet := writeFile(t, "outlet", "on")
	d := Device{Agent: "fence_dummy", Timeout: time.Minute, options: []option{{"status_file", outlet}}}
	if err := d.Run(t.Context(), "off", target); err != nil {
		t.Fatal(err)
	}
	if power, err := os.ReadFile(outlet); err != nil || string(power) != "off" {
		t.Errorf("the outlet is %q (%v)", power, err)
	}
	// The agent prints an option that it does not know, with its value.
	d.options = []option{{"type", "fail"}, {"power_timeout", "1"}, {"pasword", "hunter2"}}
	if err := d.Run(t.Context(), "off", target); err == nil || !strings.Contains(err.Error(), "pasword=***") {
		t.Errorf("a failing device: %v", err)
	}
}
