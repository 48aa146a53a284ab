package incident

import (
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// boot identifies the time since the host started.
type boot struct {
	// ID is the kernel's. Marked says that the daemon has created its marker file, which also disappears when a container restarts.
	ID     string `json:"id,omitempty"`
	Marked bool   `json:"marked,omitempty"`

	marker     string
	markerLost bool
	time       time.Time
}

// identifyBoot reads the boot ID and creates the marker, if a path is given.
func identifyBoot(marker string) boot {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // without /proc only the marker tells
	b := boot{ID: strings.TrimSpace(string(id)), marker: marker}
	var up unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &up) == nil {
		b.time = time.Now().Add(-time.Duration(up.Nano())).Round(time.Second)
	}
	if marker != "" {
		_, err := os.Lstat(marker)
		b.markerLost, b.Marked = os.IsNotExist(err), os.WriteFile(marker, nil, 0o600) == nil
	}
	return b
}

func (b *boot) unmark() {
	if b.Marked {
		_ = os.Remove(b.marker) // a leftover is harmless
	}
}
