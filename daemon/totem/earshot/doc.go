// Package earshot finds out which nodes hear each other, and which of them should form a ring together.
//
// In a partial network two nodes do not hear each other while a third one hears both. The membership protocol has no answer to that:
// the third node brings the two together again and again, and each time the ring falls apart.
//
//  1. Nodes without a ring call: they send a JOIN every 50 ms. A node that hears none of another for a [Table.Window] is deaf to it.
//  2. Each node tells all others to whom it is deaf, and passes on what it was told (wire.Hearing).
//     One that has just started misses the nodes of the nodelist, too: they may hear it, and would invite it without end.
//  3. So all of them know who hears whom. Each computes the largest set in which all hear all, then the largest of the rest, and so on.
//     Of equal ones that counts which comes from one ring, so that a ring does not give way to another one of its size. If there is
//     none, or more than one, the lowest numbers count.
//  4. Each forms a ring with its own set and refuses the others (package detector).
//  5. They go on calling. When all hear each other again the sets become one.
//
// Nothing is decided on what is not known for a whole window: two parts of a cluster that find each other again merge at once. A node
// that is silent to all is not a matter for this package: it may be dead, or pause.
package earshot
