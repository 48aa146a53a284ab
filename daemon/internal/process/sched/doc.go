// Package sched protects the daemon from CPU starvation and paging: it sets the scheduling policy
// and the memory locks of the whole process.
//
// All threads of a Go process must have the same priority. The runtime waits for other threads by
// spinning on sched_yield(2), which never hands the CPU to a thread of lower priority. It also
// needs arbitrary threads to run before the event loop can continue, so the loop is only as well
// protected as the lowest thread. This package therefore has no call that applies to one thread.
//
// ARCHITECTURE.md lists the rules that the daemon follows towards the runtime.
package sched
