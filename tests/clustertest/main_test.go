package clustertest_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/corosync-go/corosync/tests/await"
)

// TestMain checks that the clusters leave nothing behind.
func TestMain(m *testing.M) {
	time.Sleep(time.Nanosecond) // opens the descriptors of the runtime's poller
	before := descriptors()
	if status := m.Run(); status != 0 {
		os.Exit(status)
	}
	debug.SetGCPercent(-1) // finalizers would hide a leak
	if err := await.Poll(time.Minute, func() error { return leaks(before) }); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func descriptors() (targets []string) {
	links, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range links {
		if target, err := os.Readlink(link); err == nil && !isProfile(target) {
			targets = append(targets, target)
		}
	}
	return targets
}

// isProfile recognizes the file that package testing leaves open.
func isProfile(path string) bool {
	return filepath.Base(path) == filepath.Base(flag.Lookup("test.cpuprofile").Value.String())
}

func leaks(before []string) error {
	if now := descriptors(); len(now) > len(before) {
		return fmt.Errorf("the descriptors were %v, and are %v", before, now)
	}
	if files, _ := filepath.Glob(fmt.Sprintf("/dev/shm/qb-%d-%[1]d-*", os.Getpid())); len(files) > 0 {
		return fmt.Errorf("files are left: %v", files)
	}
	maps, err := os.ReadFile("/proc/self/maps")
	if strings.Contains(string(maps), "/dev/shm/") {
		return fmt.Errorf("shared memory is still mapped:\n%s", maps)
	}
	return errors.Join(err, goleak.Find())
}

func expect(t testing.TB, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}
