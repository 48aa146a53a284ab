// Package ctl implements the commands of corosyncctl(8).
//
// A command derives a new corosync.conf with package editor, and asks the local daemon for a transaction through
// package api. Only init and join write the configuration themselves, while the daemon is stopped.
//
// A node has no vote while it enters or leaves the membership, so join and remove take two transactions each. In between,
// its entry has the key "pending", which lets a repeated command resume, and makes other joins wait.
//
//	join.go                            admit.go
//	                  --- hello -->    refuses a second machine once one has the key
//	                  <-- offer ---    the file without a key, and the members
//	selects its entry --- entry -->    adds the entry without a vote
//	probes the links  <-- grant ---    the file and the key
//	                  -- starting ->
//	starts its daemon -- started -->   waits for the membership, and grants the vote
//	                  <--- done ---
//
// After a failure on either side, the new node restores its files and sends abort. The inviter withdraws the entry then,
// or when the connection ends.
//
// A witness gets a signing request, but neither the file nor a key. The daemons run witnesstask.go on each member.
//
//	witnessjoin.go                         witnessadmit.go
//	                      --- hello -->
//	                      <- cluster --    the name, the UUID and the addresses
//	checks the name       --- host --->    the members check their packages and the port
//	starts corosync-qnetd <- request --    from here on, hosts change
//	                      -- signed -->    names the witness without a vote, installs the certificate, grants the vote
//	                      <- serving --
package ctl
