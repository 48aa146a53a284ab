// Package inject applies the scenarios of package faults to real daemons in network namespaces.
//
// It needs no netem. The link of a faulty node passes through two TAP devices and this process, which drops and delays
// its frames. Traffic between the other nodes stays in the kernel.
package inject
