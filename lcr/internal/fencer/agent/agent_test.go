package agent

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

var target = ipcmsg.NamedNode{ID: 2, Name: "b"}

func TestMain(m *testing.M) {
	Supervise()
	if len(os.Args) == 4 && os.Args[1] == "service" {
		timeout, _ := time.ParseDuration(os.Args[2])
		_, _ = Command{Program: "sh", Args: []string{"-c", os.Args[3]}, Timeout: timeout}.run(context.Background())
		return
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newDevice(t *testing.T, agent string, options ...string) device.Device {
	t.Helper()
	c, err := device.Load(writeFile(t, "fence.conf", fmt.Sprintf("device {\nnode: b\nagent: %s\noptions {\n%s\n}\n}", agent, strings.Join(options, "\n"))))
	must(t, err)
	return c.Devices[0]
}

func shell(script string) Command {
	return Command{Program: "sh", Args: []string{"-c", script}, Timeout: time.Hour}
}

func TestOutputStaysInItsFile(t *testing.T) {
	r := Runner{t.TempDir()}
	err := r.Run(t.Context(), newDevice(t, writeFile(t, "agent", "#!/bin/sh\ncat >&2; yes | head -c 1000000; exit 3"), "x: hunter2"), "off", target)
	path := filepath.Join(r.Dir, "line-1-off.out")
	if want := "agent (line 1): exit status 3 (output in " + path + ")"; fmt.Sprint(err) != want {
		t.Errorf("%v, want %s", err, want)
	}
	output, err := os.ReadFile(path)
	must(t, err)
	info, err := os.Stat(path)
	must(t, err)
	if !strings.HasPrefix(string(output), "action=off\nnodename=b\nx=hunter2\n") || len(output) != maxOutput || info.Mode() != 0o600 {
		t.Errorf("mode %v, %d bytes: %.40q", info.Mode(), len(output), output)
	}
}

func TestNothingIsInherited(t *testing.T) {
	t.Setenv("INHERITED", "yes")
	for range 3 { // one may get the number of the control socket
		fd, err := syscall.Open(os.DevNull, syscall.O_RDONLY, 0)
		must(t, err)
		t.Cleanup(func() { _ = syscall.Close(fd) })
	}
	if output, err := shell(`ls /proc/$$/fd; echo $INHERITED`).run(t.Context()); err != nil || string(output) != "0\n1\n2\n\n" {
		t.Errorf("%q (%v)", output, err)
	}
}

// helper returns a script that leaves an orphan in another session. started waits for that, and returns a wait for its end.
func helper(t *testing.T) (script string, started func() (ended func())) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	must(t, syscall.Mkfifo(fifo, 0o600))
	return `exec 5>"` + fifo + `"; (setsid sh -c 'sleep 100 & echo >&5; echo; wait' &) | read x; `, func() func() {
		f, err := os.Open(fifo)
		must(t, err)
		t.Cleanup(func() { _ = f.Close() })
		_, _ = f.Read(make([]byte, 1))
		return func() {
			must(t, f.SetReadDeadline(time.Now().Add(time.Minute)))
			if _, err := f.Read(make([]byte, 1)); os.IsTimeout(err) {
				t.Error("a helper of the agent has survived")
			}
		}
	}
}

func TestHelpersEndWithTheAgent(t *testing.T) {
	for end, want := range map[string]string{"true": "<nil>", "false": "exit status 1", "sleep 100": "signal: killed"} {
		script, started := helper(t)
		ctx, cancel := context.WithCancel(t.Context())
		result := make(chan error, 1)
		go func() {
			_, err := shell(script + end).run(ctx)
			result <- err
		}()
		ended := started()
		if end == "sleep 100" {
			cancel()
		}
		if err := <-result; fmt.Sprint(err) != want {
			t.Errorf("%s: %v, want %s", end, err, want)
		}
		ended()
		cancel()
	}
}

func TestHelpersEndWithoutTheService(t *testing.T) {
	for signal, timeout := range map[syscall.Signal]string{syscall.SIGKILL: "1h", syscall.SIGSTOP: "4s"} {
		script, started := helper(t)
		service := exec.Command("/proc/self/exe", "service", timeout, script+"sleep 100")
		must(t, service.Start())
		ended := started()
		must(t, service.Process.Signal(signal))
		ended()
		_, _ = service.Process.Kill(), service.Wait()
	}
}

func TestFailuresNameTheirCause(t *testing.T) {
	for want, c := range map[string]Command{
		"fence_missing is not installed": {Program: "fence_missing"},
		"exec format error":              {Program: writeFile(t, "agent", "text"), Timeout: time.Hour},
		"killed after":                   {Program: "sleep", Args: []string{"100"}, Timeout: 100 * time.Millisecond},
		"its supervisor has ended":       shell("kill -9 $PPID; sleep 100"),
	} {
		if _, err := c.run(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func needStandardAgents(t *testing.T) {
	for _, agent := range []string{"fence_dummy", "fence_brocade"} {
		if _, err := device.Find(agent); err != nil {
			t.Skipf("skip: %v (Debian: fence-agents)", err)
		}
	}
}

func TestStandardAgent(t *testing.T) {
	needStandardAgents(t)
	outlet := writeFile(t, "outlet", "on")
	must(t, Runner{t.TempDir()}.Run(t.Context(), newDevice(t, "fence_dummy", "status_file: "+outlet), "off", target))
	if power, err := os.ReadFile(outlet); err != nil || string(power) != "off" {
		t.Errorf("the outlet is %q (%v)", power, err)
	}
}
