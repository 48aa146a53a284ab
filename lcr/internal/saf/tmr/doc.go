// Package tmr has the timers of one client of the timer service of the SA Forum (TMR, A.01.01). They are local to the node.
//
// It has no clock: each method is told the time. Timers with a duration follow the monotonic clock in it, and those with a
// time of day the other one. So a step of the clock moves only the latter.
package tmr
