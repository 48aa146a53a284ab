// Package evt sends events to all programs of a cluster that want them. Programs publish on channels, and subscribe to those events
// that match their filters.
//
//	client, err := evt.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	alarms, err := client.Open(ctx, "alarms")
//	if err != nil {
//		return err
//	}
//	_, err = alarms.Subscribe(ctx, func(e evt.Event) { fmt.Printf("%s: %s\n", e.Patterns[1], e.Data) }, evt.Exact("disk"))
//	if err != nil {
//		return err
//	}
//	return client.Run(ctx) // calls back until ctx ends
//
// An event with a retention is kept for those who subscribe later.
//
// # Delivery
//
// A subscription gets each event once, or an event with the ID [Lost] in place of those that it may have missed. Events of one priority
// come in the order in which they were published. There are two causes of a gap:
//
//   - The client does not read. It has 1000 events waiting for it, and then loses those of low priority first.
//   - Its node was cut off. After Lost it gets the missed events that are still kept. Lost comes even if nothing was published.
//
// If a subscribed channel has ceased to exist while the node was cut off, the connection ends and [Client.Run] fails.
//
// # Contexts
//
// Every call returns within about 250 ms after its context has ended, also without quorum or when the service hangs. A cancelled Publish
// may or may not take effect. A cancelled Open or Subscribe is undone. The Close methods work with a context that has ended, and
// continue in the background until there is quorum or the Client is closed.
//
// The service has to run on this node. "corosync-cfgtool --load openais_evt" starts it, corosync_saf(7) tells more.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning] and by the result codes of package cserr, which
// each method lists.
package evt
