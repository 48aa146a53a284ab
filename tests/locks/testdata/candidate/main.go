// Candidate campaigns with its argument as the value. Without one, it observes. A second one names the election.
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
	name := "test"
	if len(os.Args) > 2 {
		name = os.Args[2]
	}
	e, err := election.New(name)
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
