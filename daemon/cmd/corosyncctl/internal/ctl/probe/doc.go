// Package probe tests the links of a new node before its daemon starts.
//
// It sends knet's path MTU probes from the node's own address and port, and members respond once their nodelist has the
// node. It answers no ping, so no link comes up, and a node that reaches only some members cannot disturb the ring.
package probe
