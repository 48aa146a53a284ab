// Package sim runs whole daemons in one process: every node is a composition
// root with its loop, srp, pg, sync engine and services, on virtual time and on
// a network in memory. No sockets, no clock, no goroutine: one seed decides
// everything and gives the same run each time, on any machine.
//
//	seed -> options -> Plan -> Cluster of hosts -> processes (node.Node) <- clients
//	                             |                       |
//	                             faults               histories -> checkers
//
// A run has four parts:
//
//  1. The seed draws a [Plan]: one option of each dimension, and then their details. A [Filter] restricts the options.
//  2. Clients and services run while the faults occur.
//  3. The faults stop, and all nodes are up. They must form one ring within [Plan.Bound].
//  4. The checkers examine what the clients saw, and record whether they could judge the run.
//
// docs/simulation.md lists the options, and docs/checkers.md the properties.
//
//	options.go, generator.go                the dimensions and their conflicts; the choice of options
//	details.go                              the cluster and its load
//	draw.go, partial.go, scenario.go        random, partial, and lasting or passing faults
//	text.go                                 the text form, which make sim PLAN=file replays
//	judge.go, availability.go, twin.go      the checkers of the ring, and the comparison with C's rules
//	coverage.go                             the share of seeds that each checker judges
//
// A new dimension is one row of the table in options.go. It leaves the random numbers of the others as they are.
//
// # Replicated services
//
// A plan can add the processes of a replicated service, with the real cores of packages
// member and fencecore. The files service_*.go have:
//
//	plan, scenario, race, run             what a seed decides, and the phases of a run
//	node, process, host, link, storage    what the supervisor and component.Server do
//	disk, fencer, arbiter                 the disk, the power switch and the quorum device
//	faults, tamper, blackout, admin       the faults, which a trigger can defer
//	state, ledger, locks, kv, expect      the workload and the checkers
//
// # Peers of other kinds
//
// Nodes in Plan.Foreign write control frames and the outer header of recovered
// messages in the other byte order, unless they have a trailer.
// Messages themselves stay in this machine's:
// each service would have to convert its own, and 3.1's synchronisation messages
// cannot be converted, so that a ring of real machines of both orders never
// synchronises, with C nodes or ours. Decoding is tested in wire and ipcmsg.
//
// Nodes in Plan.CRules follow the C daemon where its rules decide otherwise, in
// srp, pg, cpg and votequorum (their CRules). Simulation shows which promises that breaks; excuse.go
// excuses a violation only where such a node can have caused it:
//
//   - What is in the transitional queue when a synchronisation ends stays there
//     until the next change (TestWhatSynchronisationLeaves; in random plans about
//     one run in a hundred). Ours sends it at once, to nodes of both kinds.
//   - A late frame of that queue destroys the beginning of a longer message, and
//     the rest is dropped: a hole in a sender's messages (seed 300286 of the first
//     plans with such nodes), or a join that is never seen (300482). Ours keeps the
//     beginning.
//   - A message that a ring change cuts in two is lost to those from another ring:
//     a process that has left stays in their lists. Ours is sent again as a whole,
//     which cures C receivers too (testdata/cut-procleave.plan).
//   - A node that others keep from ending its recovery brings up old failures in each
//     GATHER, and two parts of a cluster form rings without each other forever
//     (testdata/old-failures.plan; seeds 26546, 33016, 34979). Ours forgets them.
//   - A JOIN that is not believed is answered, and so is the answer: there are ever
//     more (seeds 50791, 92292). Ours answers only what is new.
//   - A node that stops while it is synchronised announces its processes ahead of
//     the joins and messages in its queue (testdata/leaves-overtake-joins.plan).
//     Ours leaves that to the end of the node.
//   - A ring id that a node has forgotten is used again: with its old disk it comes
//     back into a ring that others are still in, unnoticed. So do ours, for the id is
//     all that is on the wire; only a disk that keeps it helps.
//   - A synchronisation that tells that a node has left, and is cut short by a ring to
//     which that node comes along, is forgotten: messages of that node are missing,
//     without a change of the membership. Ours keeps the list.
//   - last_man_standing counts the members when its window ends, also in the middle of a
//     synchronisation, when some have not told their votes; a node that is cut off then
//     is quorate all alone (testdata/last-man-alone.plan; seed 16891). Ours counts when
//     all have told.
//
// One promise ours does not keep either: a message of several frames whose first
// ones a synchronisation's end leaves behind it, and whose last the sender had
// sent by then, is lost to all, as in 3.1 (history.LifeAcross; seeds 10216, 11287).
// Only the simulation's own service sends such long ones at that time.
//
// # Broken daemons
//
// make sim-mutants builds daemons that are broken in one way each, in the source (mutants_*_test.go) or at the seams
// (mutant_test.go), and each must be found within the seeds of its entry, or by the scenario that it names. These changes were
// tried too and cannot be seen in a ring, because something else keeps the promise as well. The tests of their packages find
// all but the first and the last.
//
//   - Downlists are ignored: so they are, in 3.1 too. Each node goes by its own computation of who left; without that
//     ("processes of nodes that left stay") or without what it remembers of a ring cut short, there are violations.
//   - Recovery ends after one rotation with the aru instead of two: install_seq is set after two visits without anything to
//     send again, and looked at one visit later. Since then everybody that lacks something has lowered the aru.
//   - One set of partial messages for both queues: what a switch has cut is sent again from its beginning, which
//     clears what was there; frames that come late are told by their fragment numbers, or hold whole messages. Only messages of C
//     nodes need both.
//   - Barriers of old rings count: a node queues its barrier of the old ring ahead of its service list of the new one, and
//     until all service lists are there no barrier counts.
//   - Service lists of old rings count: they come in one order to all, and a node's services do not change between
//     two rings.
//   - Zombies stay (processes that their own node does not list): a node announces a leave after its synchronisation, in one
//     order with everything else. Who was not there to hear it sees the node leave and come. C nodes that stop in a
//     synchronisation leave zombies.
//   - A joinlist undoes a leave: no leave is sent between a joinlist and the end of its synchronisation. C nodes that stop
//     there do.
//   - The commit token is sent before the ring id is stored: who dies between the two is missed in that ring, gives its next
//     one a number that it hears of the others, and counts on by one from its disk. No ring is formed under one id
//     twice, but the disk is looked at when a commit token leaves (proc.stored), which finds it.
//
// A run belongs to the goroutine that makes it; several may run side by side.
// The models are FoundationDB's simulation and TigerBeetle's VOPR.
package sim
