// Package stwguard bounds a stall of the Go 1.27 runtime.
//
// To stop the world, the runtime takes the processors of goroutines that are in a system call, but
// it looks for them only once. It misses a goroutine that is just entering one, and then waits for
// that call to return, which for waitid or poll may be never. All other goroutines stay stopped.
// The runtime's monitor thread would take the processor, but while the world is being stopped it
// sleeps until the next timer is due, or for a minute if there is none.
//
// This package keeps a timer pending at all times. Processes that combine blocking system calls
// with deadlines call [Start] first in main.
package stwguard
