package replica

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"math"
)

// Streamer is a [State] that is too large to copy. Its streams have the same bytes as Save and Load.
type Streamer interface {
	// Snapshot quickly returns the state as it is now. The reader is used later, on any goroutine, while changes go on.
	Snapshot() (io.Reader, error)
	// Restore is Load from a stream.
	Restore(r io.Reader) error
}

// stream is snapshot as a stream.
func (a *application) stream() (io.Reader, error) {
	if s, ok := a.state.(Streamer); ok {
		state, err := s.Snapshot()
		return io.MultiReader(bytes.NewReader(a.envelope()), state), err
	}
	state, err := a.state.Save()
	return io.MultiReader(bytes.NewReader(a.envelope()), bytes.NewReader(state)), err
}

// restoreStream is restore from a stream.
func (m *Machine) restoreStream(r io.Reader) error {
	in := bufio.NewReader(loading{r, m})
	head, err := readEnvelope(in)
	if err != nil {
		return err
	}
	version, _, err := m.openEnvelope(head)
	if err != nil {
		return err
	}
	if s, ok := m.state.(Streamer); ok && version == snapshotVersion(m.state) {
		return s.Restore(in)
	}
	state, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	return m.loadState(version, state)
}

// readEnvelope takes the bytes in front of the service's data. It leaves it to openEnvelope to refuse too few.
func readEnvelope(in *bufio.Reader) ([]byte, error) {
	const clientSize = 3 * 8
	head, _ := in.Peek(3 * 8)
	size := uint64(8)
	if len(head) == 3*8 && binary.LittleEndian.Uint64(head) == versionMark {
		size, head = 3*8, head[2*8:]
	}
	if len(head) >= 8 {
		size += clientSize * min(binary.LittleEndian.Uint64(head), math.MaxInt32)
	}
	return io.ReadAll(io.LimitReader(in, int64(size)))
}
