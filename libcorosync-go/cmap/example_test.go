package cmap_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func Example() {
	ctx := context.Background()
	client, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	name, err := cmap.Get[string](ctx, client, "totem.cluster_name")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("the cluster is", name)

	_, err = cmap.Get[uint32](ctx, client, "app.size")
	fmt.Println(err)
	fmt.Println("missing:", errors.Is(err, cserr.NotExist))
	// Output:
	// the cluster is one
	// cmap: get "app.size": no such key
	// missing: true
}

// A watch on a key. It need not exist yet.
func ExampleClient_Track() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	client, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	_, err = client.Track(ctx, "app.colour", cmap.Added|cmap.Modified|cmap.Deleted, func(n cmap.Notification) {
		if n.Event == cmap.Deleted {
			fmt.Println(n.Key, "is gone")
			cancel()
			return
		}
		colour, err := cmap.As[string](n.New)
		fmt.Println(n.Key, "is", colour, err)
	})
	if err != nil {
		log.Fatal(err)
	}

	// Another program changes it.
	for _, colour := range []string{"blue", "grey"} {
		if err := cmap.Set(ctx, client, "app.colour", colour); err != nil {
			log.Fatal(err)
		}
	}
	if err := client.Delete(ctx, "app.colour"); err != nil {
		log.Fatal(err)
	}

	client.Run(ctx)
	// Output:
	// app.colour is blue <nil>
	// app.colour is grey <nil>
	// app.colour is gone
}

func ExampleClient_All() {
	ctx := context.Background()
	client, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for key, err := range client.All(ctx, "nodelist.node.0.") {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(key.Key, key.Type)
	}
	// Output:
	// nodelist.node.0.name str
	// nodelist.node.0.nodeid u32
	// nodelist.node.0.ring0_addr str
}
