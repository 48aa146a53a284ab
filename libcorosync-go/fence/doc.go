// Package fence is the client of the fencing service, which powers off failed nodes. Only root may use it.
//
//	client, err := fence.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	if _, err := client.Fence(ctx, node); err != nil {
//		return err
//	}
//	// The node has stopped, so its resources can be recovered.
//
// A service that is built on package component needs none of this: it waits for fencing by itself.
// docs/fencing.md describes the configuration and the guarantees.
package fence
