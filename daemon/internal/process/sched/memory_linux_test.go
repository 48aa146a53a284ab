package sched

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// Code that runs for the first time must not wait for a disk.
func TestExecutableIsLocked(t *testing.T) {
	defer func() { _ = unix.Munlockall() }()
	if err := lockAll(); errors.Is(err, unix.ENOMEM) || errors.Is(err, unix.EPERM) {
		t.Skip("skip: RLIMIT_MEMLOCK is too low")
	} else if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	smaps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	mapping := regexp.MustCompile(`(?s)` + regexp.QuoteMeta(self) + `\nSize: +(\d+).*?\nRss: +(\d+).*?VmFlags:([^\n]*)`)
	found := mapping.FindAllStringSubmatch(string(smaps), -1)
	if len(found) == 0 {
		t.Fatalf("the executable is not mapped:\n%s", smaps)
	}
	for _, m := range found {
		// "lo" is locked, "lf" is locked on fault only.
		if size, resident, flags := m[1], m[2], m[3]; size != resident || !strings.Contains(flags, " lo") || strings.Contains(flags, " lf") {
			t.Errorf("%s of %s kB are resident, flags:%s", resident, size, flags)
		}
	}
}
