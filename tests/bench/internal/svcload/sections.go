package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
)

// forEachSection calls f with the name and the content of each section. The content is incompressible and depends on the name.
func forEachSection(ctx context.Context, f func(ctx context.Context, c *ckpt.Checkpoint, name string, content []byte) error) error {
	err := inParallel(func(client int) error {
		connecting.Lock()
		c, err := openCheckpoint(ctx, "state."+*prefix, ckpt.Attributes{Sections: *sections, SectionBytes: *size})
		connecting.Unlock()
		content := make([]byte, *size)
		for i := client; i < *sections && err == nil; i += *clients {
			var seed [32]byte
			binary.BigEndian.PutUint64(seed[:], uint64(i))
			_, _ = rand.NewChaCha8(seed).Read(content) // never fails
			err = f(ctx, c, strconv.Itoa(i), content)
		}
		return err
	})
	if err == nil {
		fmt.Printf("sections=%d\n", *sections)
	}
	return err
}

// fillSection uses Swap, which creates a section in one round trip.
func fillSection(ctx context.Context, c *ckpt.Checkpoint, name string, content []byte) error {
	return c.Swap(ctx, name, nil, content)
}

func verifySection(ctx context.Context, c *ckpt.Checkpoint, name string, content []byte) error {
	got, err := c.Read(ctx, name)
	if err == nil && !bytes.Equal(got, content) {
		return fmt.Errorf("section %s differs", name)
	}
	return err
}
