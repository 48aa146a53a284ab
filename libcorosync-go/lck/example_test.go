package lck_test

import (
	"context"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

// One program works, the others stand by. When it ends, or its node dies, the next one works.
func Example() {
	ctx := context.Background()
	first, second := lck.New(), lck.New() // on two nodes
	defer second.Close()
	lock, err := first.Lock(ctx, "backup", lck.Exclusive)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("the first one works")

	_, err = second.TryLock(ctx, "backup", lck.Exclusive)
	fmt.Println(err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if _, err := second.Lock(ctx, "backup", lck.Exclusive); err != nil {
			log.Fatal(err)
		}
		fmt.Println("the second one works")
	}()
	<-lock.Wanted()
	fmt.Println("the first one ends")
	first.Close()
	<-done
	// Output:
	// the first one works
	// lck: lock "backup": held by another client
	// the first one ends
	// the second one works
}
