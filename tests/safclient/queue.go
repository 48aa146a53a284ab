package main

import (
	"context"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/msg"
)

// useQueue sends a message to a queue, or prints and removes all its messages. The latter creates a persistent queue if there is none.
func useQueue(ctx context.Context, verb, name string, text []string) error {
	client, err := msg.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	if verb == "send" {
		return client.Send(ctx, name, msg.Message{Data: []byte(text[0])})
	}
	queue, err := client.Create(ctx, name, msg.Attributes{Persistent: true})
	if err != nil {
		return err
	}
	status, err := client.Status(ctx, name)
	if err != nil {
		return err
	}
	for range status.Messages {
		m, err := queue.Receive(ctx)
		if err != nil {
			return err
		}
		fmt.Printf("%s\n", m.Data)
	}
	return queue.Close(ctx)
}
