// Package ckpt keeps data that all nodes of a cluster have: checkpoints. What one program has written, others read on any node.
// It outlives the program and its node. So another program can go on where the first one has died.
//
//	client, err := ckpt.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	state, err := client.Create(ctx, "backup", ckpt.Attributes{Retention: ckpt.Forever})
//	if err != nil {
//		return err
//	}
//	if err := state.Write(ctx, "last file", []byte("/var/log/messages")); err != nil {
//		return err
//	}
//
// A checkpoint has sections, each with a name and data. [Checkpoint.Swap] changes a section only if nobody else has changed it
// meanwhile. Directory example/counter has a program that does so: it gives out numbers, each once in the whole cluster.
//
// # What a program can rely on
//
//   - All nodes make all writes in one order. A read sees all writes whose calls have returned, on any node.
//   - A write is on all nodes when its call returns. If this node is cut off after that, the others have the write.
//   - Writes need quorum. Without it they fail with [cserr.TryAgain], and nothing was written.
//   - Data live as long as one node that has them. They are on disk only if the service is configured as durable.
//   - Every call returns within about 250 ms after its context has ended, also without quorum or when the service hangs. A cancelled
//     write may or may not take effect. A cancelled Open or Create leaves the checkpoint closed.
//   - [Checkpoint.Close] works with a context that has ended, and continues in the background until there is quorum or the Client
//     is closed.
//
// The service has to run on this node. "corosync-cfgtool --load openais_ckpt" starts it, corosync_saf(7) tells more.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning], [ErrChanged], and by the result codes of
// package cserr, which each method lists.
package ckpt
