// Package fault is the catalogue of faults that corosync-lab, the simulator, and the tests in namespaces and virtual machines
// share. It only describes faults; each of those applies the kinds that it can. Node IDs start at 1.
package fault
