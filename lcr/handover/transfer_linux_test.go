package handover

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func bothSockets(t *testing.T, test func(t *testing.T, sender, receiver *Socket)) {
	for name, kind := range map[string]int{"packet": unix.SOCK_SEQPACKET, "stream": unix.SOCK_STREAM} {
		t.Run(name, func(t *testing.T) {
			pair, err := unix.Socketpair(unix.AF_UNIX, kind|unix.SOCK_CLOEXEC, 0)
			if err != nil {
				t.Fatal(err)
			}
			open := PacketSocket
			if kind == unix.SOCK_STREAM {
				open = StreamSocket
			}
			sender, receiver := open(pair[0]), open(pair[1])
			defer sender.Close()
			defer receiver.Close()
			test(t, sender, receiver)
		})
	}
}

// withDescriptors returns a state with count descriptors, which alternate between two files.
func withDescriptors(t *testing.T, count int) *State {
	var files [2]int
	if err := unix.Pipe2(files[:], unix.O_CLOEXEC); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeAll(files[:]) })
	state := Save()
	for i := range count {
		state.File(fmt.Sprint(i), &files[i%2])
	}
	return state
}

func openDescriptors(t *testing.T) int {
	list, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	return len(list)
}

func TestTransfer(t *testing.T) {
	bothSockets(t, func(t *testing.T, sender, receiver *Socket) {
		const count = 2*batchSize + 1
		sent, large := withDescriptors(t, count), bytes.Repeat([]byte("state"), 1<<20) // more than a socket buffer
		sent.Value("large", &large)
		done := make(chan error)
		go func() { done <- errors.Join(sender.SendState(sent), sender.Send('G', "")) }()
		state, err := receiver.ReceiveState()
		if err != nil {
			t.Fatal(err)
		}
		defer closeAll(state.Files())
		for i := range count {
			var fd int
			state.File(fmt.Sprint(i), &fd)
			if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0); err != nil || flags&unix.O_ACCMODE != []int{unix.O_RDONLY, unix.O_WRONLY}[i%2] {
				t.Fatalf("descriptor %d has flags %#x: %v", i, flags, err)
			}
		}
		var got []byte
		if state.Value("large", &got); state.Finish() != nil || !bytes.Equal(got, large) {
			t.Errorf("received %d of %d bytes: %v", len(got), len(large), state.Err())
		}
		if kind, _, err := receiver.Receive(); kind != 'G' || errors.Join(err, <-done) != nil {
			t.Errorf("the next message is %q: %v", kind, err)
		}
	})
}

// A peer that refuses and exits with unread data resets the connection.
func TestReasonSurvivesReset(t *testing.T) {
	bothSockets(t, func(t *testing.T, sender, receiver *Socket) {
		if err := errors.Join(sender.SendState(Save()), receiver.Send('E', "reason")); err != nil {
			t.Fatal(err)
		}
		receiver.Close()
		kind, text, err := sender.Receive()
		if text += sender.ReceiveRest(); kind != 'E' || text != "reason" || err != nil {
			t.Errorf("got %q %q: %v", kind, text, err)
		}
		if _, _, err := sender.Receive(); err != io.EOF {
			t.Errorf("after the last message: %v", err)
		}
	})
}

func TestDeadline(t *testing.T) {
	bothSockets(t, func(t *testing.T, sender, _ *Socket) {
		sender.SetDeadline(time.Now().Add(10 * time.Millisecond))
		if _, _, err := sender.Receive(); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("receive: %v", err)
		}
		var err error
		for err == nil {
			err = sender.Send('X', "")
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("send to a peer that does not read: %v", err)
		}
	})
}

func TestFailedTransferLeaksNothing(t *testing.T) {
	bothSockets(t, func(t *testing.T, sender, receiver *Socket) {
		if err := sender.SendState(withDescriptors(t, batchSize+100)); err != nil {
			t.Fatal(err)
		}
		before := openDescriptors(t)
		var limit unix.Rlimit
		if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
			t.Fatal(err)
		}
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: uint64(before + batchSize + 50), Max: limit.Max}); err != nil {
			t.Fatal(err)
		}
		_, err := receiver.ReceiveState()
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
			t.Fatal(err)
		}
		if after := openDescriptors(t); !errors.Is(err, ErrDescriptors) || after != before {
			t.Errorf("%d descriptors before, %d after: %v", before, after, err)
		}
	})
}
