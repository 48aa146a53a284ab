package election

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

// The limits of a name and a value, in bytes. Both must fit into the name of a lock.
const (
	MaxName  = 64
	MaxValue = 160
)

var (
	// ErrNoLeader reports that nobody leads at present.
	ErrNoLeader = errors.New("there is no leader")
	// ErrNoLeases reports that a node runs a lock service without leases, with which terms could overlap.
	ErrNoLeases = errors.New("a node runs a lock service without leases")
	// ErrUnavailable reports that the daemon or the lock service is not running, or has no quorum. It is wrapped together
	// with the cause. The call may be repeated after a pause.
	ErrUnavailable = errors.New("openais_lck is unavailable")
)

// Election names an election. It holds no connection, and its methods may be called from any goroutine.
type Election struct{ name string }

// New returns an election. [cserr.InvalidParam]: the name is empty, contains a slash or exceeds [MaxName].
func New(name string) (*Election, error) {
	if name == "" || len(name) > MaxName || strings.Contains(name, "/") {
		return nil, fmt.Errorf("election %q: a name has 1 to %d bytes and no slash: %w", name, MaxName, cserr.InvalidParam)
	}
	return &Election{name}, nil
}

// lockName is also the prefix of the announcements.
func (e *Election) lockName() string { return "election/" + e.name + "/" }

var outages = []error{
	lck.ErrNotRunning, lck.ErrLost, cserr.NotSupported, cserr.TryAgain, cserr.Timeout,
	component.ErrNotRunning, component.ErrLost, component.ErrNoQuorum, component.ErrWaiting,
}

func (e *Election) failed(err error) error {
	if err == nil {
		return nil
	}
	for _, outage := range outages {
		if errors.Is(err, outage) && !errors.Is(err, context.DeadlineExceeded) { // which also matches cserr.Timeout
			return fmt.Errorf("election %q: %w: %w", e.name, ErrUnavailable, err)
		}
	}
	return fmt.Errorf("election %q: %w", e.name, err)
}
