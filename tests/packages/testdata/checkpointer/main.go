// Command checkpointer increments the checkpoint NAME over one connection until SIGTERM, and then prints its value.
// It fails if an update is lost or applied twice, or if the connection breaks.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
)

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	ctx := context.Background()
	client, err := ckpt.Dial(ctx)
	if err != nil {
		log.Fatal(err)
	}
	checkpoint, err := client.Create(ctx, os.Args[1], ckpt.Attributes{Sections: 1, Retention: ckpt.Forever})
	if err != nil {
		log.Fatal(err)
	}
	value, err := checkpoint.Read(ctx, "")
	if err != nil {
		log.Fatal(err)
	}
	last, _ := strconv.Atoi(string(value)) // empty at first
	for n := last + 1; len(stop) == 0; n++ {
		next := []byte(strconv.Itoa(n))
		if err := checkpoint.Swap(ctx, "", value, next); err != nil {
			log.Fatalf("update %d: %v", n, err)
		}
		value = next
		time.Sleep(20 * time.Millisecond)
	}
	fmt.Printf("%s\n", value)
}
