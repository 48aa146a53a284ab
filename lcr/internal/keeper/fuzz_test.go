package keeper

import (
	"bytes"
	"testing"

	"golang.org/x/sys/unix"
)

// FuzzMessage checks that only packets of the right size are accepted, that they are written back unchanged, and that no
// descriptor stays open besides the one in the message.
func FuzzMessage(f *testing.F) {
	f.Add([]byte{msgDeadline, 1, 2, 3, 4, 5, 6, 7, 8}, uint8(0))
	f.Add([]byte{msgAdopt, 9, 0, 0, 0, 0, 0, 0, 0}, uint8(1))
	f.Add([]byte{msgAdopt, 9, 0, 0, 0, 0, 0, 0, 0}, uint8(2))
	f.Add([]byte{msgAdopt}, uint8(1))
	f.Add([]byte("D123456789"), uint8(0))
	f.Fuzz(func(t *testing.T, packet []byte, descriptors uint8) {
		packet = packet[:min(len(packet), 100)]
		control, probe := packetPair(t), packetPair(t)
		defer closeEach(control[0], control[1], probe[0])
		var rights []byte
		for range descriptors % 4 {
			rights = append(rights, unix.UnixRights(probe[1])...)
		}
		err := unix.Sendmsg(control[0], packet, rights, nil, 0)
		if closeEach(probe[1]); err != nil {
			t.Fatal(err)
		}
		m, err := receive(control[1])
		if (err == nil) != (len(packet) == messageSize) {
			t.Fatalf("%d bytes: %v", len(packet), err)
		}
		echo := make([]byte, 100)
		if err == nil {
			err = m.send(control[1])
			closeEach(m.fd)
			if n, _ := unix.Read(control[0], echo); err != nil || !bytes.Equal(echo[:n], packet) || (m.fd >= 0) != (descriptors%4 == 1) {
				t.Fatalf("%+v is written as %x: %v", m, echo, err)
			}
		}
		if _, err := unix.Read(probe[0], echo); err != nil {
			t.Errorf("a received descriptor is still open: %v", err)
		}
	})
}

func packetPair(t *testing.T) [2]int {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	return fds
}

func closeEach(fds ...int) {
	for _, fd := range fds {
		_ = unix.Close(fd)
	}
}
