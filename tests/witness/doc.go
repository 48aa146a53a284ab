// Package witness tests two sites and a witness under faults, with the default timeouts and the distribution's
// corosync-qnetd, corosync-qdevice and Pacemaker.
//
// A Pacemaker resource, a locked job, and a key-value writer and a quorum tracker on each node append to one journal. The nodes
// share a clock, so the journal shows any overlap. The tag long selects the full table of faults.
package witness
