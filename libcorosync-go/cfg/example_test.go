package cfg_test

import (
	"context"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
)

func Example() {
	ctx := context.Background()
	client, err := cfg.Dial(ctx, cfg.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	node, err := client.LocalNode(ctx)
	if err != nil {
		log.Fatal(err)
	}
	addrs, err := client.NodeAddrs(ctx, node)
	fmt.Println("node", node, "has", addrs, err)
	_, err = client.NodeAddrs(ctx, 9)
	fmt.Println(err)
	// Output:
	// node 1 has [127.0.0.1] <nil>
	// cfg: get addresses of node 9: no such node
}
