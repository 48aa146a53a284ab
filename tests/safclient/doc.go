// Command safclient uses the SA Forum services of its node, for tests.
//
//	safclient lock NAME           says "locked" once it has the exclusive lock, "wanted" when somebody waits for it, and ends
//	                              when it is lost
//	safclient block NAME          waits for the lock as the library for C does, says "locked", and ends
//	safclient write NAME TEXT     writes the only section of a checkpoint
//	safclient read NAME
//	safclient count NAME          adds one to the number in it, again and again
//	safclient use                 uses all services, and says how far it has come with each. It ends if anything is lost, or comes twice
//	safclient watch               says a line for each view: its nodes with = (was there), + (came) or - (left)
//	safclient send QUEUE TEXT
//	safclient drain QUEUE         prints and removes all messages; creates a persistent queue if there is none
//	safclient status SERVICE      prints the status lines of a replicated service
//	safclient agent               performs the requests of a linearizability test; see tests/internal/register
package main
