// Package register tests checkpoint sections and keys for linearizability, as registers with read, write and compare-and-swap.
//
// [Serve] is an agent that runs on each node and performs the calls. A [Workload] in the test process sends it requests and records
// the history. All timestamps therefore come from one clock, and the history survives a power cut of the nodes. [Check] passes the
// history to Porcupine.
//
// A write that was refused with TRY_AGAIN must never take effect. After any other error it is indeterminate: it may take effect at any
// later time. Each indeterminate write can double the checker's search, so the workload replaces a key after a few of them. It keeps
// reading old keys, and reads all keys on all nodes at the end.
package register
