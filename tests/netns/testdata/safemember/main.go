// Command safemember joins a process group and prints its events. It sends an agreed message on SIGUSR1, and a safe one on SIGUSR2.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/corosync-go/corosync/libcorosync-go/cpg"
)

func main() {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGUSR1, syscall.SIGUSR2)
	ctx := context.Background()
	client, err := cpg.Dial(ctx, cpg.Options{Callbacks: cpg.Callbacks{
		Deliver:      func(_ []byte, _, _ uint32, msg []byte) { fmt.Printf("%s\n", bytes.TrimRight(msg, "\x00")) },
		Confchg:      func(_ []byte, members, _, _ []cpg.Address) { fmt.Println("members", len(members)) },
		Transitional: func(_ cpg.RingID, members []uint32) { fmt.Println("members", len(members)) },
	}})
	if err == nil {
		err = client.Join(ctx, []byte("safe-go"))
	}
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(client.Run(ctx)) }()
	padding := make([]byte, 1000)
	for s := range signals {
		if s == syscall.SIGUSR1 {
			err = client.Send(ctx, []byte("agreed"), padding)
		} else {
			err = client.SendSafe(ctx, []byte("safe"), padding)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
