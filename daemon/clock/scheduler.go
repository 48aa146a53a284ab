package clock

import "time"

// Timer is a pending call.
type Timer interface {
	// Stop prevents the call if it has not been made yet. It may be called at any time, also repeatedly.
	Stop()
}

// Alarm is a call that can be set again and again without allocating: what a component with one next deadline holds.
type Alarm interface {
	Timer
	// Set moves the call to the given instant, whether it is pending or not. An instant that has passed means the next
	// turn; [Never] is the same as Stop.
	Set(at Instant)
}

// Scheduler runs things later on the owner goroutine. daemon/loop implements it; the simulator has its own.
type Scheduler interface {
	// Now is the time of the current turn.
	Now() Instant
	// After calls fn once, d from now, on the owner goroutine. Zero and negative durations mean the next turn.
	After(d time.Duration, fn func()) Timer
}

// Turns is what a component inside the owner loop needs of it. Beside [Scheduler] it has the means to do the same without
// allocating.
type Turns interface {
	Scheduler
	// NewAlarm returns an alarm that is not set.
	NewAlarm(fn func()) Alarm
	// Next calls fn in the next turn, after what has become readable by then. The loop does not sleep before.
	Next(fn func())
	// OnTurnEnd adds fn to the calls made at the end of every turn, in order of registration.
	OnTurnEnd(fn func())
}

// Cancel stops the timer in a variable, if there is one, and clears the variable.
func Cancel(t *Timer) {
	if *t != nil {
		(*t).Stop()
		*t = nil
	}
}
