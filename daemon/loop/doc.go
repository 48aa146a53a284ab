// Package loop is the owner loop: the one goroutine on which all daemon state lives.
//
// It owns the epoll descriptor, the timers, and the functions that other goroutines post. It reads the clock once per turn.
// It knows nothing of what it calls.
//
//	RunOnce: wait ─▶ descriptors, high priority first ─▶ timers ─▶ Next ─▶ Post ─▶ end-of-turn hooks
//
// Descriptors come before timers. The whole process may have been stopped for a while, with a token waiting in the socket.
// The loop then sees the token before the timeout that would declare it lost.
//
// Any goroutine may call Post and Stop. Everything else belongs to the goroutine that calls Run. The simulator has a twin
// with virtual time, loop/simloop.
//
// It answers to libqb's qb_loop as exec/main.c of corosync 3.1 uses it. qb_loop has job levels. Here each turn runs all that
// is ready once, and each handler bounds what it does in one call.
package loop
