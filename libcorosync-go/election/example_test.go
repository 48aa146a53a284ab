package election_test

import (
	"context"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/election"
)

func Example() {
	ctx := context.Background()
	scheduler, err := election.New("scheduler")
	if err != nil {
		log.Fatal(err)
	}
	term, err := scheduler.Campaign(ctx, "192.0.2.1:8080")
	if err != nil {
		log.Fatal(err)
	}
	leader, err := scheduler.Leader(ctx) // on any node
	fmt.Println(leader.Value, err)

	if err := term.Resign(ctx); err != nil {
		log.Fatal(err)
	}
	_, err = scheduler.Leader(ctx)
	fmt.Println(err)
	// Output:
	// 192.0.2.1:8080 <nil>
	// election "scheduler": there is no leader
}
