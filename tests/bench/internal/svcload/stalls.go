package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func stalls(ctx context.Context) error {
	stop, cancel := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer cancel()
	write, err := checkpointWriter(ctx, *prefix)
	if err != nil {
		return err
	}
	multicast, err := cpgRoundTrip(ctx, *prefix)
	if err != nil {
		return err
	}
	fmt.Println("started=1")
	results := make(chan error)
	go func() { results <- reportLongestGap(stop, "write", write) }()
	go func() { results <- reportLongestGap(stop, "cpg", multicast) }()
	return errors.Join(<-results, <-results)
}

// reportLongestGap prints the longest time between two successful operations, in milliseconds. Refusals count towards it.
func reportLongestGap(stop context.Context, name string, operation func() error) error {
	var longest time.Duration
	for last := time.Now(); ; time.Sleep(2 * time.Millisecond) {
		if err := operation(); errors.Is(err, cserr.TryAgain) {
			continue
		} else if err != nil {
			return err
		}
		longest, last = max(longest, time.Since(last)), time.Now()
		if stop.Err() != nil {
			fmt.Printf("%s=%f\n", name, longest.Seconds()*1000)
			return nil
		}
	}
}

// cpgRoundTrip returns an operation that multicasts a message and waits for its delivery. The group must have no other member.
func cpgRoundTrip(ctx context.Context, group string) (func() error, error) {
	results := make(chan error, 2)
	client, err := cpg.Dial(ctx, cpg.Options{Callbacks: cpg.Callbacks{Deliver: func([]byte, uint32, uint32, []byte) { results <- nil }}})
	if err != nil {
		return nil, err
	}
	go func() { results <- client.Run(ctx) }()
	message := randomValue()
	return func() error {
		if err := client.Send(ctx, message); err != nil {
			return err
		}
		return <-results
	}, client.Join(ctx, []byte(group))
}
