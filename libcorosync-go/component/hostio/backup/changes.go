package backup

import (
	"bufio"
	"fmt"
	"io"
)

// Change is an entry of a file diverged-*.changes.
type Change struct {
	Position uint64 `json:"position"`
	Node     uint32 `json:"nodeid"`
	Data     []byte `json:"data"`
}

// ReadChanges parses such a file, which has at least one entry.
func ReadChanges(r io.Reader) (changes []Change, err error) {
	for in := bufio.NewReader(r); ; {
		line, err := in.ReadSlice('\n')
		if err == io.EOF && len(line) == 0 && len(changes) > 0 {
			return changes, nil
		}
		var c Change
		var size uint32
		if err == nil {
			_, err = fmt.Sscanf(string(line), "change %d node %d bytes %d\n", &c.Position, &c.Node, &size)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d has no valid header: %w", len(changes)+1, err)
		}
		if c.Data, err = io.ReadAll(io.LimitReader(in, int64(size))); err != nil {
			return nil, err
		}
		if end, _ := in.ReadByte(); end != '\n' {
			return nil, fmt.Errorf("entry %d does not end after its %d bytes", len(changes)+1, size)
		}
		changes = append(changes, c)
	}
}
