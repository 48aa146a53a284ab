// Package clustertest runs a cluster inside a test process, without root, cgo or an installed daemon.
//
// The nodes are real daemons on a simulated network. A context selects one of them, so code that uses the client
// packages runs unchanged:
//
//	cluster := clustertest.New(t, clustertest.Options{Services: []string{"openais_lck"}})
//	lock, err := client.Lock(cluster.Node(1).Context(), "job", lck.Exclusive)
//	cluster.Partition([]int{1}, []int{2, 3})
//	<-lock.Lost()
//
// A client stays with its node when it reconnects. A new client whose context does not derive from [Node.Context]
// connects to the host's daemon, as in production.
//
// The daemons share a virtual clock that follows real time, so a busy machine causes no membership change. Services and
// leases use real time: a lease lasts about 3 s, and can end if the process stalls for half of that.
package clustertest
