// Package incarnation decides which of several daemons with one node ID is that node.
//
// Each start of a daemon has an [ID], which the transports put into every packet. A packet with another ID than before comes
// from a restarted node, from an earlier run, or from a duplicate. To tell these apart, the receiver sends a challenge to the
// node's configured address, and accepts the incarnation that responds. The package is pure.
package incarnation
