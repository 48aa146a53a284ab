package lease

import (
	"math"
	"time"

	"golang.org/x/sys/unix"
)

// Unlimited is the deadline, and the remaining time, with a service that has no leases.
const Unlimited time.Duration = math.MaxInt64

// firstLease is how long an owner waits for its first lease when a rolling upgrade enables leases. No lease is shorter.
const firstLease = 2500 * time.Millisecond

// Now reads CLOCK_BOOTTIME, which continues while the machine is suspended. Deadlines are values of this clock.
func Now() time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &now); err != nil {
		panic(err) // every kernel that Go supports has this clock
	}
	return time.Duration(now.Nano())
}

// Next returns the deadline that follows from the result of component.Server.Lease. asked is a time before that call.
//
// A service without a lease keeps the previous deadline: it may be a replacement that has not obtained one yet. A service
// that has lost its lease disconnects the owners.
func Next(previous, asked, remaining time.Duration, limited bool) time.Duration {
	switch {
	case !limited:
		return Unlimited
	case remaining > 0:
		return asked + remaining
	case previous == Unlimited:
		return asked + firstLease
	}
	return previous
}
