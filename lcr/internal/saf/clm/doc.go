// Package clm is the cluster membership service of the SA Forum (CLM, B.01.01) as a state that all nodes keep equal.
//
// The ring knows who is a member. This state gives each membership a number, and remembers since when a node is in:
//
//  1. Each node describes itself ([Describe]).
//  2. When the ring has changed, the lowest node says who is in it now ([View]). Nodes that have not described themselves
//     do not have this service, and are left out.
//  3. All nodes have the same view then, and tell their clients once, however many nodes have come or gone.
//
// Without quorum there is no new view.
package clm
