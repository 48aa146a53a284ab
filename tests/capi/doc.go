// Package capi tests the C interface: the headers, and the libraries
// libcpg.so.4, libcmap.so.4, libquorum.so.5, libvotequorum.so.8, libcfg.so.7,
// libsam.so.4 and libcorosync_common.so.4. libconfdb.so.4, libevs.so.4 and
// libpload.so.4 of corosync 1.x have their program in tests/interop, and so have
// libSaClm.so.3 and the others of the SA Forum.
//
//	headers   ours and Debian's give the same declarations, macros, sizes and
//	          offsets
//	symbols   every symbol and version that Debian's libraries have is found
//	          in ours by the loader
//	api       one C program per exported function makes every call that can be
//	          right or wrong, and prints what came of it
//
// A program of the last kind is compiled once, against Debian's libraries, and
// runs as the same file with theirs and with ours; what it prints has to be the
// same. So the reference is what the C libraries do, not what anybody thinks
// they do:
//
//	               C daemon        our daemon
//	Debian's libs  reference       the daemon is as good
//	our libs       libs as good    both, over either protocol
//
// What the hazards of a Go runtime in a program that knows nothing of Go do to a plain c-shared build, as TestPlainBuild sees it
// each time, and what cures them (the loader is libcorosync-go/shim/loader.c):
//
//	signals awaited in one thread  runtime threads block nothing          loaded with all signals blocked
//	storm of signals               SIGSEGV or fatal error at once         signals blocked around calls
//	handlers of the program        Go's own are there before main         overlay: signal table emptied
//	a fault and its core dump      two signals; address and code lost     the same
//	started with SCHED_RR          runtime threads are SCHED_RR too       a thread of its own loads
//	privileges given up before     runtime threads keep them              loaded at the first call
//	pthread_cancel while waiting   never ends                             waiting in C
//	longjmp, pthread_exit, dispatch in callbacks
//	                               the next dispatch is refused           callbacks from C
//	exec, daemon: merely loaded    has threads                            loaded at the first call
//	fork before the first call     hangs in most children                 loaded at the first call
//	mlockall                       0.3 to 1.6 GB of the account           overlay: small arenas and tables
//	RLIMIT_AS                      fatal error while it is loaded         overlay, and room is asked for
//	limit of open files            raised to the hard one                 restored after the start
//	limit of processes             abort when a thread is started         threads are started in advance
//
// The test does not judge these on a plain build:
//
//	fork after the first call      mostly works: calls need no other thread until the collector runs
//	fork with threads in a call    never ended within 20 s, but one thread stayed awake. The test takes only rest for a hang
//	closed descriptors             depends on when the runtime has started
//	RLIMIT_MEMLOCK                 depends on who runs the test
//
// These do a plain build no harm: setuid, stacks of 32 kB, close_range, dlopen and dlclose, PR_SET_MDWE.
//
// Signals blocked around a call have a price. A signal for the process then goes to another thread than with the C libraries. So C
// moves messages through shared memory itself (libcorosync-go/shim/direct.h).
//
// Sanitizers, of gcc and clang alike, have bounds of their own, with any library:
//
//	address   a child that is forked while another thread allocates may hang in the allocator
//	thread    a child of a process with threads may start none, unless TSAN_OPTIONS has die_after_fork=0: so there the first
//	          call has to come after the fork
//
// The package imports the harness of package netns for nodes and daemons.
package capi
