// Package nodestate sets aside what a node has of its cluster, so that none of it reaches the next one.
//
// corosyncctl uses it for init and join, and the daemon after its removal. Nothing is deleted: each file or directory stays
// beside the original, as NAME.before.N.
package nodestate
