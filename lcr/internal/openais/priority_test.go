package openais

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
)

// A real-time service stays real-time in all its threads, and starts applications at normal priority.
func TestApplicationsGetNormalPriority(t *testing.T) {
	if attr, err := unix.SchedGetAttr(0, 0); err != nil {
		t.Fatal(err)
	} else if attr.Policy != unix.SCHED_RR {
		if out, err := exec.Command("chrt", "-r", "1", "true").CombinedOutput(); err != nil {
			t.Skipf("skip: no real-time priority: %v: %s", err, out)
		}
		self, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command("chrt", "-r", "1", self, "-test.run=^"+t.Name()+"$").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	l, done := newLauncher(), make(chan struct{})
	defer close(l)
	l <- func() {
		defer close(done)
		cmd := command(&amf.Component{}, []string{"/bin/sh", "-c", "chrt -p $$; chrt -a -p $PPID"})
		cmd.Stdout = nil
		out, err := cmd.Output()
		application, service, _ := strings.Cut(string(out), "\n")
		if err != nil || !strings.Contains(application, "SCHED_OTHER") || strings.Contains(service, "SCHED_OTHER") {
			t.Errorf("%v\napplication: %s\n%s", err, application, service)
		}
	}
	<-done
}

func TestMissingApplicationFailsToStart(t *testing.T) {
	if err := command(&amf.Component{}, []string{"/no/such/application"}).Start(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v, want a missing file", err)
	}
}
