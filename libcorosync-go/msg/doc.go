// Package msg has message queues that outlive programs and nodes. Any program of the cluster sends to a queue by its name. One program
// at a time has it open and takes the messages.
//
//	client, err := msg.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	jobs, err := client.Create(ctx, "jobs", msg.Attributes{Persistent: true})
//	if err != nil {
//		return err
//	}
//	job, err := jobs.Receive(ctx) // waits for a message
//
// Elsewhere:
//
//	err := client.Send(ctx, "jobs", msg.Message{Data: []byte("print page 7")})
//
// A message is on all nodes when Send returns. Messages that are still in the queue stay when their receiver dies: the next one gets
// them. Several queues can form a group, which distributes messages among them.
//
// # Delivery
//
// [Queue.Receive] delivers at most once: it removes the message, which is lost if the receiver fails before it has processed it.
// [Queue.Peek] and [Queue.Acknowledge] deliver at least once:
//
//	job, err := jobs.Peek(ctx) // waits for a message, and leaves it in the queue
//	if err != nil {
//		return err
//	}
//	process(job) // may be repeated by the next owner after a failure
//	return jobs.Acknowledge(ctx, job)
//
// A queue stays open while its node is cut off, unless another client opens it or it is removed meanwhile. Receive, Peek and
// Acknowledge then fail with [cserr.BadHandle].
//
// # Contexts
//
// Every call returns within about 250 ms after its context has ended, also without quorum or when the service hangs. A cancelled Send may
// or may not take effect. A cancelled Open or Create leaves the queue closed, and a cancelled Receive takes no message. Close and
// Acknowledge work with a context that has ended, and continue in the background until there is quorum or the Client is closed.
//
// The service has to run on this node. "corosync-cfgtool --load openais_msg" starts it, corosync_saf(7) tells more.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning] and by the result codes of package cserr, which
// each method lists.
package msg
