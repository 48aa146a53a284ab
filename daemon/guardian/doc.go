// Package guardian tells the other nodes that this daemon has died: at once, in place of the token timeout.
//
// The guardian is a second process of the same program. It sleeps until the daemon is gone, and then sends the LEAVE that the
// daemon has left with it.
//
//	daemon    transport ── Keep: LEAVE as datagrams, and the ways to all members ──▶ memfd
//	guardian  poll(pidfd of the daemon) ······ the daemon has died ──▶ read the memfd, send, end
//
// What the LEAVE contains now, package srp says; wire.Departure marks it as a failure. The driver gives it to the transport whenever that changes.
//
// It cannot be wrong about the death. The kernel makes a pidfd readable when the last thread of the process has ended: not for
// a pause, a debugger, a slow machine or a replaced program (execve).
//
// When it stays silent:
//
//   - The daemon has left in order. It has taken its LEAVE back then.
//   - totem.crash_notification is off, as it is by default beside Pacemaker, sbd and dlm_controld.
//   - Another daemon of this node has started meanwhile. That one holds the lock of the pid file.
//   - The guardian was killed together with the daemon, as by a SIGKILL for the whole cgroup. The others wait for the token then.
//
// A LEAVE that arrives late does no harm. It bears the number of the ring in which the daemon died, and members of a later ring
// ignore it if the node is back among them.
//
// A process that writes a core dump is dead when the dump is written.
//
// [Guardian.Keep] is called on the owner goroutine, [Run] is all that the other process does.
package guardian
