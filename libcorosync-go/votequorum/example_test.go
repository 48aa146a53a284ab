package votequorum_test

import (
	"context"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

func Example() {
	ctx := context.Background()
	client, err := votequorum.Dial(ctx, votequorum.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	info, err := client.Info(ctx, 0)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%d of %d votes, %d needed\n", info.TotalVotes, info.ExpectedVotes, info.Quorum)
	_, err = client.Info(ctx, 9)
	fmt.Println(err)
	// Output:
	// 1 of 1 votes, 1 needed
	// votequorum: get votes of node 9: no such node
}
