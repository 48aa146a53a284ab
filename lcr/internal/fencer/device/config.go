package device

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// ConfigFile is read for each attempt, so a change needs no reload.
const ConfigFile = "/etc/corosync/fence.conf"

// Config is the content of the file; see corosync-fence(8).
type Config struct {
	Action, Prefer, Pacemaker string

	Delay, StartupDelay, RetryInterval, PacemakerTimeout time.Duration

	Devices []Device
}

// Device is one way to fence one node.
type Device struct {
	Node, Agent string
	Timeout     time.Duration
	Retries     int

	line    int
	options []option
}

type option struct{ name, value string }

// String tells the devices of a node apart.
func (d Device) String() string { return fmt.Sprintf("%s (line %d)", filepath.Base(d.Agent), d.line) }

// Line is where the device begins in the file.
func (d Device) Line() int { return d.line }

// Delegates reports whether fencing is up to Pacemaker, given whether it runs in the cluster.
func (c Config) Delegates(running bool) bool {
	return c.Pacemaker == "yes" || c.Pacemaker == "auto" && running
}

func defaults() Config {
	return Config{
		Action: "reboot", Pacemaker: "auto",
		Delay: 10 * time.Second, StartupDelay: time.Minute, RetryInterval: 30 * time.Second, PacemakerTimeout: 2 * time.Minute,
	}
}

// Load reads a file. It returns the defaults if there is none, and also with an error.
func Load(path string) (Config, error) {
	text, err := readPrivate(path)
	if errors.Is(err, fs.ErrNotExist) {
		return defaults(), nil
	}
	if err != nil {
		return defaults(), err
	}
	c, err := parse(string(text))
	if err != nil {
		return defaults(), fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

// readPrivate refuses a file that another user can read or write. The service runs as root.
func readPrivate(path string) ([]byte, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if owner := info.Sys().(*syscall.Stat_t).Uid; !info.Mode().IsRegular() || int(owner) != os.Geteuid() || info.Mode()&0o077 != 0 {
		return nil, fmt.Errorf("%s must be a regular file of root with mode 0600, but has owner %d and mode %v", path, owner, info.Mode())
	}
	return braceconf.Read(f)
}
