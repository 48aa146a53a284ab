package ckpt_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// A program writes how far it has come. Another one goes on there.
func Example() {
	ctx := context.Background()
	client, err := ckpt.Dial(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	state, err := client.Create(ctx, "backup", ckpt.Attributes{Retention: ckpt.Forever})
	if err != nil {
		log.Fatal(err)
	}
	if err := state.Write(ctx, "last file", []byte("/var/log/messages")); err != nil {
		log.Fatal(err)
	}

	// On another node:
	other, err := ckpt.Dial(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer other.Close()
	state, err = other.Open(ctx, "backup")
	if err != nil {
		log.Fatal(err)
	}
	file, err := state.Read(ctx, "last file")
	fmt.Println(string(file), err)
	_, err = state.Read(ctx, "next file")
	fmt.Println(err)
	fmt.Println("missing:", errors.Is(err, cserr.NotExist))
	// Output:
	// /var/log/messages <nil>
	// ckpt: read "next file" of "backup": does not exist
	// missing: true
}

// Two programs want to be the first.
func ExampleCheckpoint_Swap() {
	ctx := context.Background()
	client, err := ckpt.Dial(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	race, err := client.Create(ctx, "race", ckpt.Attributes{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(race.Swap(ctx, "winner", nil, []byte("Anna")))
	fmt.Println(race.Swap(ctx, "winner", nil, []byte("Otto")))
	// Output:
	// <nil>
	// ckpt: change "winner" of "race": modified by another client
}

func ExampleCheckpoint_Sections() {
	ctx := context.Background()
	client, err := ckpt.Dial(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	users, err := client.Create(ctx, "users", ckpt.Attributes{})
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"otto", "anna"} {
		if err := users.Write(ctx, name, []byte("here")); err != nil {
			log.Fatal(err)
		}
	}
	for s, err := range users.Sections(ctx) {
		fmt.Println(s.Name, s.Bytes, err)
	}
	// Output:
	// anna 4 <nil>
	// otto 4 <nil>
}
