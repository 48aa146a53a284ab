// Package replicatest simulates a cluster whose nodes keep a state with package replica. The ring breaks and heals, processes
// die and come back, and the last messages before a break reach one side only. One seed gives one run.
// With [Cluster.Overlap] any faults may overlap, up to a power cut of all nodes.
//
// It is for tests of states. They have clients of their own, and say what must hold.
package replicatest
