package handover

import (
	"encoding/binary"
	"io"
	"math"
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// A state is sent as a header, followed by its descriptors in 'F' messages. The released format fixes where its bytes go:
//
//	packet socket   'S', the number of descriptors as text, and a memfd with the bytes;  descriptors
//	stream socket   the number of bytes and of descriptors, 8 bytes each;                descriptors;  the bytes
const (
	kindState = 'S'
	kindFiles = 'F'
	// batchSize is the most descriptors that every release accepts in one message.
	batchSize        = 200
	streamHeaderSize = 16
)

// SendState sends a saved state with its descriptors, which stay open in this process.
func (s *Socket) SendState(state *State) error {
	if err := s.sendHeader(state); err != nil {
		return err
	}
	for batch := range slices.Chunk(state.files, batchSize) {
		if err := s.write([]byte{kindFiles}, batch...); err != nil {
			return err
		}
	}
	if s.stream {
		return s.write(state.data)
	}
	return nil
}

func (s *Socket) sendHeader(state *State) error {
	if s.stream {
		header := binary.LittleEndian.AppendUint64(nil, uint64(len(state.data)))
		return s.write(binary.LittleEndian.AppendUint64(header, uint64(len(state.files))))
	}
	fd, err := unix.MemfdCreate("corosync-handover", unix.MFD_CLOEXEC)
	if err != nil {
		return os.NewSyscallError("create a memfd", err)
	}
	file := os.NewFile(uintptr(fd), "handover")
	defer func() { _ = file.Close() }()
	if _, err := file.Write(state.data); err != nil {
		return err
	}
	return s.write(strconv.AppendInt([]byte{kindState}, int64(len(state.files)), 10), fd)
}

// ReceiveState waits for a state and opens it. The caller owns [State.Files]. After an error, no received descriptor remains open.
func (s *Socket) ReceiveState() (state *State, err error) {
	data, size, count, err := s.receiveHeader()
	if err != nil {
		return nil, err
	}
	var files []int
	defer func() {
		if err != nil {
			closeAll(files)
		}
	}()
	for len(files) < count {
		kind, _, batch, err := s.receive()
		if files = append(files, batch...); err != nil {
			return nil, err
		}
		if len(batch) == 0 || kind != kindFiles && !s.stream { // release 06049e7 sends a zero byte on a stream
			return nil, ErrUnexpected
		}
	}
	if s.stream {
		if data, err = s.receiveBytes(size); err != nil {
			return nil, err
		}
	}
	return Open(data, files)
}

// receiveBytes allocates in proportion to the bytes that have arrived, because the announced size may be wrong.
func (s *Socket) receiveBytes(size int) (data []byte, err error) {
	const initial, growth = 64 << 10, 7
	for len(data) < size && err == nil {
		have := len(data)
		data = append(data, make([]byte, min(size-have, max(initial, growth*have)))...)
		_, err = io.ReadFull(bytesOf{s}, data[have:])
	}
	return data, err
}

// receiveHeader returns the bytes of the state, or on a stream their number, and the number of descriptors that follow.
func (s *Socket) receiveHeader() (data []byte, size, count int, err error) {
	if s.stream {
		var header [streamHeaderSize]byte
		if _, err := io.ReadFull(bytesOf{s}, header[:]); err != nil {
			return nil, 0, 0, err
		}
		size, count := binary.LittleEndian.Uint64(header[:]), binary.LittleEndian.Uint64(header[8:])
		if size > math.MaxInt || count > math.MaxInt {
			return nil, 0, 0, ErrUnexpected
		}
		return nil, int(size), int(count), nil
	}
	kind, text, fds, err := s.receive()
	if err != nil {
		return nil, 0, 0, err
	}
	if count, err = strconv.Atoi(text); err != nil || kind != kindState || len(fds) != 1 {
		closeAll(fds)
		return nil, 0, 0, ErrUnexpected
	}
	file := os.NewFile(uintptr(fds[0]), "handover")
	defer func() { _ = file.Close() }()
	data, err = io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64)) // the file offset is the sender's, at the end
	return data, 0, count, err
}
