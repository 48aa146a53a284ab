package component

import (
	"os"

	"golang.org/x/sys/unix"
)

// helloSize is an upper bound for the description of one coroipc client.
const helloSize = 20 << 10

// clientSockets returns the pair through which a service gets its clients. The first socket buffers maxParked of them,
// because a client that does not fit is refused. Without CAP_NET_ADMIN, net.core.wmem_max is the limit.
func clientSockets() ([2]int, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return pair, os.NewSyscallError("socketpair", err)
	}
	if unix.SetsockoptInt(pair[0], unix.SOL_SOCKET, unix.SO_SNDBUFFORCE, maxParked*helloSize) != nil {
		_ = unix.SetsockoptInt(pair[0], unix.SOL_SOCKET, unix.SO_SNDBUF, maxParked*helloSize) // the default size works too
	}
	return pair, nil
}
