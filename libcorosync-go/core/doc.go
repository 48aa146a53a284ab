// Package main of libcorosync-go/core is the one Go library (libcorosync-go.so, -buildmode=c-shared) behind all the C
// libraries of libcorosync-go/shim.
//
//	program → libcpg.so.4 ... (C: handles, messages, waiting, callbacks) → core.h → core (connection) → qbipc or coroipc
//
// It moves bytes. What a message means is known to the C file of its library only.
//
// It is a guest in a process that knows nothing of Go. So it never waits, starts no goroutine and no timer, opens only
// connections, and reads no environment. docs/c-libraries.md says how the two sides work together.
//
// The only memory that outlives a call is a client per connection. In a forked child a fresh core makes it again from the C
// side's record (struct core_record).
//
// Any thread of the program may call it, with all signals blocked. On each connection the C side makes one request at a time,
// and takes events in one thread at a time. The core answers to lib/*.c of corosync and to libqb's ipcc.c.
package main

// main is never called in a library.
func main() {}
