// Command qdevice is a quorum device that votes once for each membership, and is otherwise silent.
package main

import (
	"context"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

func main() {
	const name = "test"
	ctx := context.Background()
	rings := make(chan votequorum.RingID, 16)
	c, err := votequorum.Dial(ctx, votequorum.Options{Callbacks: votequorum.Callbacks{
		NodeList: func(_ uint64, ring votequorum.RingID, _ []uint32) { rings <- ring },
	}})
	if err != nil {
		log.Fatal(err)
	}
	if err := c.QdeviceRegister(ctx, name); err != nil {
		log.Fatal(err)
	}
	if err := c.TrackStart(ctx, 0, votequorum.TrackChanges); err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(c.Run(ctx)) }()
	for ring := range rings {
		log.Printf("voted: %v", c.QdevicePoll(ctx, name, true, ring))
	}
}
