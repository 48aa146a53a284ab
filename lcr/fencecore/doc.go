// Package fencecore has the state and the decisions of the fencing service. It takes the time and events, and returns
// actions, so the service and the simulator run the same code. It is a low-level package; applications use package fence.
//
//  1. A client requests fencing, which creates a pending record. Further requests find that record (state.go).
//  2. Each process with quorum claims it, and the first claim wins (executor.go). The claim ends with its process.
//  3. The winner runs the agents (attempt.go). If the absent nodes may have quorum too, it keeps to its turns (race.go).
//  4. It submits the result. After a failure the other processes claim the record at once, and this one after a pause.
//
// Losing the state is safe: clients request again, and the node is fenced once more.
package fencecore
