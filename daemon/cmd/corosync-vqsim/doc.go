// Command corosync-vqsim simulates votequorum: many nodes, partitions and a basic quorum device in one process, on a clock
// that jumps. Commands and status lines are those of 3.1:
//
//	corosync-vqsim -c corosync.conf
//	vqsim> split 1:3,4
//	0:1: q=1 ring=[1.10] nodes=[1 2 5]
//
// The engines are the production ones (daemon/engine/votequorum). The world around them is simulated as 3.1's program does
// it, which is simpler than a daemon:
//
//   - A message goes to the nodes that are in the sender's partition when it passes the bus.
//   - A node activates a membership 10 ms after it hears of it, and waits for nobody.
//
// The command "wait MS" is new: it lets time pass.
//
// The test of the package runs scripts through this program and through the installed corosync-vqsim, and compares the
// answers. SEEDS is the number of random scripts, SEED repeats one. Everything but the test
// runs on one goroutine. The program runs an engine of the daemon, so it stands beside the daemon and not among the clients.
package main
