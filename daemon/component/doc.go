// Package component runs services from outside: programs beside the daemon, each in a process of its
// own. They are clients of the daemon like any other. So a crash of one costs its own clients an
// error, and nothing else.
//
// [Supervisor] starts them, starts them again after a crash, and replaces one version by another:
//
//  1. The next version is started beside the running one, with the same listening socket.
//  2. It gets the state, and says that it is ready.
//  3. The one before is asked to end. Its clients go on with the next.
//  4. Its exit completes the replacement. If it cannot transfer its clients, it reports X_ABORT and keeps serving, and
//     the new process is killed.
//
// A process that sends X_WATCHDOG is killed and restarted when it stops sending it (watchdog.go). An orderly shutdown
// waits for such a process to hand over its state before the node leaves the ring (shutdown.go). A process that
// outlives SIGKILL is disconnected, and gets no successor until it has exited (kill.go).
//
// One of them may decide about the quorum. Questions for it and its answers pass through here, see quorum.go.
//
// A program is told its socket and where to say that it is ready, as by systemd (sd_notify). Package
// libcorosync-go/component does the rest for programs in Go.
//
// Keys of the map show what runs (runtime.components.NAME.*) and take commands ([KeyCommand]). All
// methods belong to the goroutine of the loop.
package component
