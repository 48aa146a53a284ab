// Package transaction changes corosync.conf and the key on all members as one transaction, and brings nodes that missed a
// change up to date. docs/config-transactions.md describes the protocol.
//
//	request.go    requests of corosyncctl
//	rounds.go     the rounds of a transaction, in the total order of one ring
//	member.go     what each member does in them; trial.go is the trial of the network settings
//	decide.go     the coordinator's decision
//	catchup.go    revisions and files exchanged outside the ring; adopt.go installs them
//	steps.go      splits a change of votes, so that old and new majorities overlap
//	veto.go       denies quorum to a node or ring whose votes are out of date
//	notice.go     tells a node outside the ring that its revision is superseded
//	isolate.go    keeps a node with an old nodelist from displacing members
//	witness.go    runs a task for the witness on all members; finds changes that rest on its vote
//	transport.go  the settings and keys that the transport uses; seal.go transfers a new key
//
// A [Sync] runs on the event loop, and leaves all file access and name resolution to Env.Offload.
package transaction
