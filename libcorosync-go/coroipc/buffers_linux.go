package coroipc

import "golang.org/x/sys/unix"

// Buffers are the sizes of a connection's shared memory, in bytes. Each is rounded up to whole pages, and a
// server accepts at most BufferMax.
type Buffers struct{ Request, Response, Events int }

// StartAt is Start with another socket in the abstract namespace, and with the caller's buffer sizes
// (coroipcc_service_connect).
func StartAt(name string, service int, b Buffers) (*Client, error) {
	page := unix.Getpagesize()
	pages := func(n int) int { return (max(n, 1) + page - 1) / page * page }
	return start(name, service, [fileCount]int{controlBytes, pages(b.Request), pages(b.Response), pages(b.Events)})
}
