package emulator

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"golang.org/x/sys/unix"
)

// socketBuffer holds several windows of the largest frames while the emulator waits for a CPU.
const socketBuffer = 32 << 20

// socket is a packet socket on one port.
type socket struct {
	fd   int
	last time.Duration // when the latest frame was sent
}

// openSocket returns a socket that receives nothing until accept is called.
func openSocket(index int) (*socket, error) {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open a packet socket: %w", err)
	}
	for forced, limited := range map[int]int{unix.SO_RCVBUFFORCE: unix.SO_RCVBUF, unix.SO_SNDBUFFORCE: unix.SO_SNDBUF} {
		if unix.SetsockoptInt(fd, unix.SOL_SOCKET, forced, socketBuffer) != nil { // in a user namespace
			err = errors.Join(err, unix.SetsockoptInt(fd, unix.SOL_SOCKET, limited, socketBuffer))
		}
	}
	s, all := &socket{fd: fd}, binary.NativeEndian.Uint16([]byte{0, unix.ETH_P_ALL})
	err = errors.Join(err, s.accept(nil),
		unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1),
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1),
		unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: all, Ifindex: index}))
	if err != nil {
		return nil, fmt.Errorf("configure a packet socket: %w", errors.Join(err, unix.Close(fd)))
	}
	return s, nil
}

// accept selects the frames of the port's node that may be for the given receivers.
func (s *socket) accept(receivers [][6]byte) error {
	const packetType, none, whole = 0xfffff004, 0, math.MaxInt32 // the first is SKF_AD_OFF + SKF_AD_PKTTYPE
	var program []unix.SockFilter
	load := func(size uint16, offset uint32) {
		program = append(program, unix.SockFilter{Code: unix.BPF_LD | unix.BPF_ABS | size, K: offset})
	}
	returnIf := func(test uint16, value, length uint32) {
		program = append(program, unix.SockFilter{Code: unix.BPF_JMP | test, K: value, Jf: 1}, unix.SockFilter{Code: unix.BPF_RET, K: length})
	}
	if len(receivers) > 0 {
		load(unix.BPF_W, packetType)
		returnIf(unix.BPF_JEQ, unix.PACKET_OUTGOING, none)
		load(unix.BPF_B, 0)
		returnIf(unix.BPF_JSET, 1, whole) // multicast
		load(unix.BPF_W, 2)
	}
	for _, mac := range receivers {
		returnIf(unix.BPF_JEQ, binary.BigEndian.Uint32(mac[2:]), whole)
	}
	program = append(program, unix.SockFilter{Code: unix.BPF_RET, K: none})
	return unix.SetsockoptSockFprog(s.fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})
}

// receive reads a frame, and returns when it was sent, as the time since epoch.
func (s *socket) receive(buf, control []byte, epoch time.Time) (size int, sent time.Duration, err error) {
	size, controlSize, _, _, err := unix.Recvmsg(s.fd, buf, control, 0)
	if err != nil {
		return 0, 0, err
	}
	now, native := time.Now(), binary.NativeEndian
	stamp := now
	switch timespec := control[unix.CmsgLen(0):]; controlSize - unix.CmsgLen(0) {
	case 16:
		stamp = time.Unix(int64(native.Uint64(timespec)), int64(native.Uint64(timespec[8:])))
	case 8:
		stamp = time.Unix(int64(native.Uint32(timespec)), int64(native.Uint32(timespec[4:])))
	}
	// The timestamp is of the wall clock, whose steps must neither hold frames back nor reorder them.
	s.last = max(s.last, now.Sub(epoch)-max(now.Sub(stamp), 0))
	return size, s.last, nil
}

// overruns returns how many frames found the socket full since the last call.
func (s *socket) overruns() (int, error) {
	stats, err := unix.GetsockoptTpacketStats(s.fd, unix.SOL_PACKET, unix.PACKET_STATISTICS)
	if err != nil {
		return 0, err
	}
	return int(stats.Drops), nil
}
