// Package knet speaks the protocol of kronosnet: messages between the nodes of a cluster, over up to eight
// links between each two, encrypted.
//
//	Send ---> policy ---> fragments ---> envelope ---> Batch of each link ~~ network
//	Receive <--- reassembly <--- packet <--- envelope <--- Inbox ~~ network
//	                 tick: liveness and pathmtu of each link
//
// A [Handle] joins the pure parts in the owner loop. It is wire compatible with libknet 1.25 to 1.35.
//
// Better than libknet:
//   - A link is down at once when the interface is gone, the peer's port is closed or there is no route.
//   - A link that seems to lose messages is left at once, and taken again when it answers a ping. So clients
//     wait for a retransmission, and not for the timeout of the pings.
//   - A link that works again is up within half a second, whatever the ping interval.
//   - A host without a working link is reached through a third node; see [Handle.SetRelay].
//   - The search for the path MTU never stops a link that answers pings.
//   - A path that begins to drop large packets is noticed within a second or two.
//   - Bad packets are counted and told once a minute.
//
// The package knows nothing of what is in the messages.
package knet
