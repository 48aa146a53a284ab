// Package amf is the availability management framework of the SA Forum (AMF, B.01.01) as a state that all nodes keep equal: it
// decides which program does what, and who takes over when one fails.
//
//	group   units that stand in for each other        (safSg)
//	unit    components of one node                    (safSu)
//	item    work that one unit does and one is ready for (safSi), in parts (safCsi)
//
// # Who does what
//
//   - The agent of a node starts and ends the programs there. [State.Lives] tells it what is to be done.
//   - A program registers as a component, and is told its roles ([Event]).
//   - A part of the work is given to a component only when no other one can be active for it: the program of that one has been
//     ended, or its node has left.
//
// # Errors
//
// An error restarts the component, the unit, or has another unit take over, as it is recommended. What has been tried too often
// is followed by the next of these. A unit that fails over too often stays down.
//
// The state has no clock. The agent watches the time that programs may take, and reports them as failed.
package amf
