// Package lab builds a cluster on one Linux machine. Each node has its own network, mount, PID, UTS and IPC namespaces, and
// a veth port on one bridge per link. corosync-lab(8) and the cluster tests are built on it.
//
// A program calls [Stage] first. Stage runs the executable again as process 1 of new namespaces, the hub, so that no daemon,
// link or mount can outlive it. An ordinary user gets a user namespace too. Process 1 of each node is the same executable.
//
// A partition moves ports between bridges, so packets stop while the carrier stays up. [Cluster.Shape] adds delay and loss.
// The package does not start daemons.
package lab
