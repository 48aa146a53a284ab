package kv_test

import (
	"context"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// Service discovery: a process registers itself for as long as it runs, and follows the others.
func Example() {
	if err := discover(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func discover(ctx context.Context) error {
	client, err := kv.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	session, err := client.NewSession(ctx)
	if err != nil {
		return err
	}
	if _, err := session.Put(ctx, "web/node1", []byte("192.0.2.1:80")); err != nil {
		return err
	}
	servers, revision, err := client.List(ctx, kv.Prefix("web/"))
	if err != nil {
		return err
	}
	fmt.Println(len(servers), "servers")
	for change, err := range client.Watch(ctx, kv.Prefix("web/"), revision) {
		if err != nil {
			return err // after kv.ErrGap, list the keys again
		}
		fmt.Println(change.Key, "is up:", !change.Deleted)
	}
	return nil
}
