package machine

import (
	"encoding/binary"
	"math"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// maxMessages is the kernel's limit of one sendmmsg (UIO_MAXIOV).
const maxMessages = 1024

// stallWait is how long, in milliseconds, one batch waits for a full socket buffer. A lost token costs hundreds of
// milliseconds, so a short wait is worth it. A longer one would hold up the daemon.
const stallWait = 2

// ctrlSize is at least CMSG_SPACE of an int on every architecture.
const ctrlSize = 24

// mmsghdr is struct mmsghdr.
type mmsghdr struct {
	hdr unix.Msghdr
	len uint32
}

// group is a list of frames that go out as one message.
type group struct {
	first, count int // in iovs
	bytes        int
	segment      int // size of the frames but the last; 0 when the group is one frame
}

// message is one entry of sendmmsg: a group on its way to a destination.
type message struct {
	group int
	to    *net.Addr
}

// sender turns a batch into the arrays of sendmmsg. They refer to the frames of the last batch until the
// next one: clearing them would cost more than the memory is worth.
type sender struct {
	iovs   []unix.Iovec
	groups []group
	ends   []int // of each run: the group behind its last one
	ctrls  [][ctrlSize]byte
	hdrs   []mmsghdr
	msgs   []message // one for each of hdrs

	single [1]mmsghdr
	pollFD [1]unix.PollFd
}

// build fills the arrays. Frames of limit bytes and more are not segmented; 0 means no limit.
func (x *sender) build(b *net.Batch, limit int) {
	x.iovs, x.groups, x.ends = x.iovs[:0], x.groups[:0], x.ends[:0]
	x.hdrs, x.msgs = x.hdrs[:0], x.msgs[:0]
	for i := range b.Runs() {
		first := len(x.groups)
		for _, f := range b.Runs()[i].Frames {
			x.frame(f, first, limit)
		}
		x.ends = append(x.ends, len(x.groups))
	}
	// Only now these arrays have stopped growing and may be pointed into.
	for len(x.ctrls) < len(x.groups) {
		x.ctrls = append(x.ctrls, [ctrlSize]byte{})
	}
	for i := range x.groups {
		if s := x.groups[i].segment; s != 0 {
			setSegment(&x.ctrls[i], s)
		}
	}
	for _, d := range b.Deliveries() {
		first := 0
		if d.Run > 0 {
			first = x.ends[d.Run-1]
		}
		if d.To.CacheLen == 0 {
			prepare(d.To)
		}
		for i := first; i < x.ends[d.Run]; i++ {
			x.add(i, d.To)
		}
	}
}

// frame adds a frame to the groups from first on. Frames of equal size that follow each other share a
// message; a shorter one may end it.
func (x *sender) frame(frame []byte, first, limit int) {
	n := len(frame)
	iov := unix.Iovec{Base: unsafe.SliceData(frame)}
	iov.SetLen(n)
	x.iovs = append(x.iovs, iov)
	if len(x.groups) > first {
		g := &x.groups[len(x.groups)-1]
		size := g.segment
		if size == 0 {
			size = g.bytes
		}
		full := g.bytes == size*g.count // no shorter frame has ended the group
		if full && n <= size && g.count < net.MaxSegments && g.bytes+n <= net.MaxSegmentsBytes &&
			(limit == 0 || size < limit) && size <= math.MaxUint16 {
			g.segment = size
			g.count++
			g.bytes += n
			return
		}
	}
	x.groups = append(x.groups, group{first: len(x.iovs) - 1, count: 1, bytes: n})
}

// add appends the message of a group to a destination.
func (x *sender) add(i int, to *net.Addr) {
	g := &x.groups[i]
	x.hdrs = append(x.hdrs, mmsghdr{})
	h := &x.hdrs[len(x.hdrs)-1].hdr
	h.Name, h.Namelen = &to.Cache[0], to.CacheLen
	h.Iov = &x.iovs[g.first]
	h.SetIovlen(g.count)
	if g.segment != 0 {
		h.Control = &x.ctrls[i][0]
		h.SetControllen(unix.CmsgSpace(2))
	}
	x.msgs = append(x.msgs, message{i, to})
}

// setSegment writes a control message that asks for segments of the given size.
func setSegment(c *[ctrlSize]byte, size int) {
	h := (*unix.Cmsghdr)(unsafe.Pointer(c))
	h.Level = unix.SOL_UDP
	h.Type = unix.UDP_SEGMENT
	h.SetLen(unix.CmsgLen(2))
	binary.NativeEndian.PutUint16(c[unix.CmsgLen(0):], uint16(size))
}

func sendmmsg(fd int, hdrs []mmsghdr) (int, unix.Errno) {
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDMMSG, uintptr(fd), uintptr(unsafe.Pointer(&hdrs[0])),
		uintptr(len(hdrs)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	return int(n), errno
}

// Send sends a batch.
func (s *Socket) Send(b *net.Batch) {
	if s.fd >= 0 && !b.Empty() {
		if s.changes != s.net.changes {
			s.changes, s.noSegment = s.net.changes, 0
		}
		limit := s.noSegment
		if b.Unsegmented || !s.canSegment {
			limit = 1
		}
		s.net.tx.build(b, limit)
		s.flush(&b.Stats)
	}
	b.Reset()
}

// flush gives the datagrams to the kernel. Those that it refuses are lost.
func (s *Socket) flush(stats *net.SendStats) {
	x := &s.net.tx
	s.tries = 0
	waited := false
	for i := 0; i < len(x.hdrs); {
		stats.Calls++
		n, errno := sendmmsg(s.fd, x.hdrs[i:min(len(x.hdrs), i+maxMessages)])
		if errno == 0 {
			for range n {
				g := &x.groups[x.msgs[i].group]
				stats.Datagrams += uint64(g.count)
				stats.Bytes += uint64(g.bytes)
				i++
			}
			continue
		}
		switch {
		case errno == unix.EINTR:
		case errno == unix.EAGAIN && !waited:
			waited = true
			x.waitWritable(s.fd)
		case errno == unix.EAGAIN:
			stats.Errors += uint64(len(x.hdrs) - i)
			return
		case s.late(errno):
		case x.groups[x.msgs[i].group].segment != 0 && segmentationRefused(errno):
			s.sendSingly(i, errno, stats)
			i++
		default:
			stats.Errors++
			s.refused(x.msgs[i].to, errno)
			i++
		}
	}
}

// supportsSegmentation reports whether the kernel knows UDP_SEGMENT. A send cannot find that out: kernels before 4.18 ignore
// the control message, and transmit all segments as one datagram.
func supportsSegmentation(fd int) bool {
	_, err := unix.GetsockoptInt(fd, unix.SOL_UDP, unix.UDP_SEGMENT)
	return err == nil
}

// segmentationRefused recognises the kernel's answers when it cannot segment:
//
//   - EIO: no checksum offload on the way out
//   - EINVAL, EMSGSIZE: segments larger than the MTU
func segmentationRefused(errno unix.Errno) bool {
	switch errno {
	case unix.EIO, unix.EINVAL, unix.EMSGSIZE, unix.EOPNOTSUPP, unix.ENOPROTOOPT:
		return true
	}
	return false
}

// sendSingly sends the frames of message i one by one. If that succeeds it was the segmentation that was
// refused, and it is not tried again for frames of this size. The rest of this batch, built before,
// comes here too.
func (s *Socket) sendSingly(i int, why unix.Errno, stats *net.SendStats) {
	x := &s.net.tx
	g := &x.groups[x.msgs[i].group]
	sent := 0
	for k := range g.count {
		m := &x.single[0]
		*m = mmsghdr{}
		m.hdr.Name, m.hdr.Namelen = x.hdrs[i].hdr.Name, x.hdrs[i].hdr.Namelen
		m.hdr.Iov = &x.iovs[g.first+k]
		m.hdr.SetIovlen(1)
		stats.Calls++
		_, errno := sendmmsg(s.fd, x.single[:])
		for errno != 0 && s.late(errno) {
			stats.Calls++
			_, errno = sendmmsg(s.fd, x.single[:])
		}
		if errno != 0 {
			stats.Errors++
			s.refused(x.msgs[i].to, errno)
			continue
		}
		sent++
		stats.Datagrams++
		stats.Bytes += uint64(x.iovs[g.first+k].Len)
	}
	x.single[0] = mmsghdr{}
	switch {
	case sent == 0:
	case why == unix.EIO:
		s.noSegment = 1
	case s.noSegment == 0 || g.segment < s.noSegment:
		s.noSegment = g.segment
	}
}

func (x *sender) waitWritable(fd int) {
	x.pollFD[0] = unix.PollFd{Fd: int32(fd), Events: unix.POLLOUT}
	_, _ = unix.Poll(x.pollFD[:], stallWait)
}
