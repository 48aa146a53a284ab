package pack

import (
	"bytes"
	"errors"
	"fmt"
)

// Verify completes the loading of a snapshot from r. All of it must have been read, the state must satisfy its
// invariants, and saving the state must reproduce the snapshot. The last condition fails for whatever was dropped on
// the way: duplicate keys, dangling references and values out of range.
func (r *Reader) Verify(snapshot []byte, invariants func() error, save func() ([]byte, error)) error {
	if r.bad {
		return fmt.Errorf("the snapshot is truncated or has another layout: %w", ErrMalformed)
	}
	if len(r.b) > 0 {
		return fmt.Errorf("the snapshot has %d trailing bytes: %w", len(r.b), ErrMalformed)
	}
	if err := invariants(); err != nil {
		return fmt.Errorf("the snapshot is inconsistent: %w", err)
	}
	again, err := save()
	if err == nil && !bytes.Equal(again, snapshot) {
		return errors.New("the snapshot has duplicate or unknown values")
	}
	return err
}
