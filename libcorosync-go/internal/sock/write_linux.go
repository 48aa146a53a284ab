package sock

import "net"

// TryWrite writes as much as the connection takes without blocking, and returns the count. An error counts as 0, and is left
// to the next Write.
func TryWrite(conn *net.UnixConn, b []byte) (written int) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return 0
	}
	_ = raw.Control(func(fd uintptr) {
		if n, errno := Send(int(fd), b); errno == 0 {
			written = n
		}
	})
	return written
}
