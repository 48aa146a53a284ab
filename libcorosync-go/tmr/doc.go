// Package tmr has the timers of the SA Forum. They run in a service of this node, and tell how often they have expired.
//
// Most Go programs need package time instead. This package is for those that have to do the same as a program in C does.
//
//	client, err := tmr.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	_, err = client.Start(ctx, time.Second, time.Minute, func(count uint64) { fmt.Println("expired", count, "times") })
//	if err != nil {
//		return err
//	}
//	return client.Run(ctx) // calls back until ctx ends
//
// Every call returns within about 250 ms after its context has ended, also when the service hangs. A cancelled Start leaves no timer,
// and [Timer.Stop] works with a context that has ended.
//
// "corosync-cfgtool --load openais_tmr" starts the service, corosync_saf(7) tells more.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning] and by the result codes of package cserr, which
// each method lists.
package tmr
