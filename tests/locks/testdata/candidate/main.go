// Candidate campaigns with its argument as the value. Without one, it observes.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/corosync-go/corosync/libcorosync-go/election"
)

func main() {
	ctx := context.Background()
	e, err := election.New("test")
	if err != nil {
		log.Fatal(err)
	}
	if len(os.Args) == 1 {
		for leader, err := range e.Observe(ctx) {
			fmt.Println(leader.NodeID, leader.Value, err)
		}
		return
	}
	term, err := e.Campaign(ctx, os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("elected")
	<-term.Done()
	fmt.Println("deposed")
}
