//go:build cluster || system

package replication

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
)

const (
	sectionsCommand = "sections"
	sectionBytes    = 250_000
)

// useSections fills or checks a number of checkpoint sections, or counts in one more until SIGTERM.
func useSections(verb, number string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	count, _ := strconv.Atoi(number)
	client, err := ckpt.Dial(ctx)
	if err != nil {
		return err
	}
	c, err := client.Create(ctx, "bulk", ckpt.Attributes{Retention: ckpt.Forever, Sections: count + 2, SectionBytes: sectionBytes})
	if err != nil {
		return err
	}
	if verb == "count" {
		return countInSection(ctx, c)
	}
	random, data := rand.NewChaCha8([32]byte{}), make([]byte, sectionBytes)
	for i := range count {
		_, _ = random.Read(data) // never fails
		got := data
		if verb == "fill" {
			err = c.Write(ctx, fmt.Sprint(i), data)
		} else {
			got, err = c.Read(ctx, fmt.Sprint(i))
		}
		if err != nil || !bytes.Equal(got, data) {
			return errors.Join(fmt.Errorf("section %d is wrong", i), err)
		}
	}
	return nil
}

func countInSection(ctx context.Context, c *ckpt.Checkpoint) error {
	var longest time.Duration
	writes := 0
	for ; ctx.Err() == nil; writes++ {
		begin := time.Now()
		if err := c.Write(context.WithoutCancel(ctx), "counter", fmt.Append(nil, writes)); err != nil {
			return err
		}
		if longest = max(longest, time.Since(begin)); writes == 0 {
			fmt.Println("counting")
		}
	}
	fmt.Println(writes, "writes, of which the longest took", longest)
	return nil
}
