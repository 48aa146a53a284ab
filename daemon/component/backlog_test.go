package component

import (
	"testing"

	"golang.org/x/sys/unix"
)

// Clients that connect at once wait for the service to accept them.
func TestBurstOfClients(t *testing.T) {
	pair, err := clientSockets()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = unix.Close(pair[0]), unix.Close(pair[1]) })
	if unix.SetsockoptInt(pair[1], unix.SOL_SOCKET, unix.SO_SNDBUFFORCE, helloSize) != nil {
		t.Skip("skip: needs CAP_NET_ADMIN")
	}
	p := &process{clients: pair[0]}
	for i := range maxParked {
		if !p.pass(make([]byte, helloSize), 0) {
			t.Fatalf("client %d is refused", i)
		}
	}
}
