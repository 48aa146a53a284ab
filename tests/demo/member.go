package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// group is the process group of the demonstration.
var group = []byte("demo")

// memberTimeout bounds the life of a member that nobody stops.
const memberTimeout = 2 * time.Minute

// pace is the time between two messages of a member.
const pace = 2 * time.Millisecond

// lastWord is the last message of a member.
const lastWord = "end"

// runMember joins the group and sends for a while when all members are there. It prints when that begins, the order in
// which it saw all messages, and each node that leaves the group.
func runMember(args []string) int {
	if err := member(args); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		fmt.Fprintln(os.Stderr, "member:", err)
		return 1
	}
	return 0
}

func member(args []string) error {
	if len(args) != 2 {
		return errors.New("want the number of members and the send duration")
	}
	members, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	length, err := time.ParseDuration(args[1])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), memberTimeout)
	defer cancel()
	complete := make(chan struct{})
	r := recorder{members: members}
	seen := 0
	client, err := cpg.Dial(ctx, cpg.Options{Callbacks: cpg.Callbacks{
		Deliver: func(_ []byte, node, _ uint32, payload []byte) { r.deliver(node, payload) },
		Confchg: func(_ []byte, list, left, _ []cpg.Address) {
			if seen < members && len(list) == members {
				fmt.Println("complete")
				close(complete)
			}
			seen = max(seen, len(list))
			for _, a := range left {
				fmt.Printf("left node %d has left the group, %d members remain\n", a.NodeID, len(list))
			}
		},
	}})
	if err != nil {
		return err
	}
	defer client.Close(ctx)
	if err := client.Join(ctx, group); err != nil {
		return fmt.Errorf("joining: %w", err)
	}
	sent := make(chan error, 1)
	go func() {
		select {
		case <-complete:
			sent <- send(ctx, client, length)
		case <-ctx.Done():
			sent <- ctx.Err()
		}
	}()
	if err := client.Dispatch(ctx, conn.Blocking); err != nil {
		return fmt.Errorf("dispatching: %w", err)
	}
	return <-sent
}

// send multicasts numbers, one each pace, and a last word.
func send(ctx context.Context, c *cpg.Client, length time.Duration) error {
	ticks := time.NewTicker(pace)
	defer ticks.Stop()
	end := time.Now().Add(length)
	for i := 1; ; {
		text := strconv.Itoa(i)
		last := time.Now().After(end)
		if last {
			text = lastWord
		}
		switch err := c.Mcast(ctx, cpg.Agreed, []byte(text)); {
		case err == nil && last:
			return nil
		case err == nil:
			i++
		case !errors.Is(err, cserr.TryAgain): // a full queue, or a change of the membership
			return err
		}
		select {
		case <-ticks.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// recorder remembers the order of messages by its digest and its beginning, and the longest time without one.
type recorder struct {
	members int
	got     int
	ended   int
	head    []string
	all     []byte
	last    time.Time
	pause   time.Duration
}

const headLen = 6

func (r *recorder) deliver(node uint32, payload []byte) {
	now := time.Now()
	if r.got > 0 {
		r.pause = max(r.pause, now.Sub(r.last))
	}
	r.last = now
	r.got++
	m := fmt.Sprintf("%d:%s", node, payload)
	if len(r.head) < headLen {
		r.head = append(r.head, m)
	}
	r.all = append(append(r.all, m...), ' ')
	if string(payload) != lastWord {
		return
	}
	if r.ended++; r.ended == r.members {
		fmt.Printf("order %s ... %s (node:number), %d messages, digest %.8x\n", strings.Join(r.head, " "), m, r.got, sha256.Sum256(r.all))
		fmt.Printf("pause %v\n", r.pause.Round(time.Millisecond))
	}
}
