// Package labcmd is the command corosync-lab. It keeps a cluster on this machine: `up` makes one, the other commands do to it what happens to
// clusters, and say what the nodes made of it.
//
//	corosync-lab cut 1 2 ---- socket ----> keeper: a cluster of daemon/lab, in namespaces
//	                                        |  drops, bridges, signals ^ rings, quorum, links
//	                                        v                          |
//	                                       node 1: corosync <---- observer (this program again)
//
// The keeper is one process in the background. It is process 1 of its namespaces, so daemons, links and mounts end with it,
// however it ends. A second process outside waits for that and removes the lab's directory.
//
// An observer in each node is a client of the daemon there. The keeper believes nothing else: nodes may disagree.
//
// Files:
//   - main.go: the commands as a user types them
//   - place.go: the directory
//   - client.go, keeper.go: the two ends of the socket
//   - lab.go, pacemaker.go, observer.go: the nodes
//   - witness.go: the host with corosync-qnetd
//   - fault.go, network.go, shaping.go: what is wrong between them
//   - scene.go, settle.go: when a cluster has settled, and how that is said
//   - enter.go: what runs in the user's terminal
package labcmd
