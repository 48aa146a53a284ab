package cpg

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/fdlimit"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// maxZeroCopyBytes bounds one shared buffer. The largest message that can be sent from it has 1 MiB.
const maxZeroCopyBytes = 64 << 20

// zeroCopyPrefix begins the name of the files that client libraries share, in one of zeroCopyDirs.
const zeroCopyPrefix = "corosync_zerocopy-"

var zeroCopyDirs = []string{"/dev/shm", "/var/run", "/run"}

var (
	errZeroCopyPath  = errors.New("the zero-copy file does not belong to this client")
	errZeroCopySize  = errors.New("zero-copy buffer size out of range")
	errZeroCopyCount = errors.New("too many zero-copy buffers")
	errZeroCopyGone  = errors.New("zero-copy buffer is no longer accessible")
)

// zeroCopy is memory shared with a client:
//
//	 0  map_size i32, written by the client
//	 8  token u64, written by the daemon
//	16  a MCAST request of 40 bytes: msglen u32 @48
//	56  data
type zeroCopy struct {
	mem []byte
	fd  int // of the unlinked file, for a live upgrade; -1 beyond fdlimit.ZeroCopy
}

// openZeroCopy opens and unlinks a file that a client has made. The daemon may do more than the client, so it does not trust
// the path. The name must be one that libraries choose, and the file must belong to the client.
func openZeroCopy(path string, uid int) (fd int, err error) {
	dir, base := filepath.Split(path)
	ours := false
	for _, d := range zeroCopyDirs {
		ours = ours || dir == d+"/"
	}
	if !ours || !strings.HasPrefix(base, zeroCopyPrefix) {
		return -1, fmt.Errorf("%w: %q", errZeroCopyPath, path)
	}
	fd, err = unix.Open(path, unix.O_RDWR|unix.O_NOFOLLOW|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return -1, fmt.Errorf("open %q: %w", path, err)
	}
	var st unix.Stat_t
	if err = unix.Fstat(fd, &st); err != nil {
		err = fmt.Errorf("stat %q: %w", path, err)
	} else if st.Mode&unix.S_IFMT != unix.S_IFREG || int(st.Uid) != uid || st.Nlink != 1 {
		err = fmt.Errorf("%w: %q", errZeroCopyPath, path)
	} else if err = unix.Unlink(path); err != nil {
		err = fmt.Errorf("unlink %q: %w", path, err)
	}
	if err != nil {
		unix.Close(fd)
		return -1, err
	}
	return fd, nil
}

// mapZeroCopy maps the file of a client. there is how many such maps this client has already, all how many there are in
// total. The file is removed even if its size or number is refused: nobody else would do it.
func mapZeroCopy(path string, size uint64, uid, there, all int) (z *zeroCopy, err error) {
	fd, err := openZeroCopy(path, uid)
	if err != nil {
		return nil, err
	}
	defer func() {
		if z == nil || z.fd < 0 {
			unix.Close(fd)
		}
	}()
	if size < ipcmsg.CPGZCOverhead || size > maxZeroCopyBytes {
		return nil, fmt.Errorf("%w: %d bytes, not %d to %d", errZeroCopySize, size, ipcmsg.CPGZCOverhead, maxZeroCopyBytes)
	}
	if there >= maxZeroCopy || all >= maxZeroCopyAll {
		return nil, fmt.Errorf("%w: %d of this client, %d in all; the limits are %d and %d", errZeroCopyCount, there, all, maxZeroCopy, maxZeroCopyAll)
	}
	if err := unix.Ftruncate(fd, int64(size)); err != nil {
		return nil, fmt.Errorf("truncate %q: %w", path, err)
	}
	mem, err := shm.Map(fd, int(size))
	if err != nil {
		return nil, fmt.Errorf("map %q: %w", path, err)
	}
	if all >= fdlimit.ZeroCopy() {
		return &zeroCopy{mem: mem, fd: -1}, nil
	}
	return &zeroCopy{mem: mem, fd: fd}, nil
}

func (z *zeroCopy) free() {
	if z.fd >= 0 {
		unix.Close(z.fd)
	}
	shm.Unmap(z.mem)
	z.mem, z.fd = nil, -1
}

// access calls fn, and turns the fault of memory that the client has cut off into an error.
func (z *zeroCopy) access(fn func(mem []byte)) (err error) {
	old := debug.SetPanicOnFault(true)
	defer func() {
		debug.SetPanicOnFault(old)
		r := recover()
		if r == nil {
			return
		}
		if f, ok := r.(interface{ Addr() uintptr }); !ok || !shm.Contains(f.Addr(), z.mem) {
			panic(r)
		}
		err = errZeroCopyGone
	}()
	fn(z.mem)
	return nil
}

// setToken tells the client how to name the memory.
func (z *zeroCopy) setToken(token uint64) error {
	return z.access(func(mem []byte) { binary.NativeEndian.PutUint64(mem[ipcmsg.CPGZCTokenOffset:], token) })
}

// message copies the message that the client has prepared to dst: the client may go on writing.
func (z *zeroCopy) message(dst []byte) (msg []byte, guarantee uint32, err error) {
	bad := false
	err = z.access(func(mem []byte) {
		guarantee = binary.NativeEndian.Uint32(mem[ipcmsg.CPGZCMcastOffset+24:])
		n := binary.NativeEndian.Uint32(mem[ipcmsg.CPGZCMcastOffset+32:])
		data := mem[ipcmsg.CPGZCOverhead:]
		if bad = uint64(n) > uint64(len(data)); !bad {
			msg = append(dst, data[:n]...)
		}
	})
	if bad {
		err = errZeroCopySize
	}
	return msg, guarantee, err
}

func (e *Engine) libZeroCopyAlloc(c service.Conn, req []byte) {
	cl := clientOf(c)
	r, err := ipcmsg.ParseCPGZCAllocRequest(req)
	var z *zeroCopy
	if err == nil {
		z, err = mapZeroCopy(string(r.Path), r.MapSize, c.UID(), len(cl.maps), e.maps)
	}
	if err == nil {
		e.nextHandle++
		if err = z.setToken(e.nextHandle); err != nil {
			z.free()
		}
	}
	// The library does not look at the error. Without a token it fails when it sends.
	if err != nil {
		if e.mapsRefused++; e.mapsRefused&(e.mapsRefused-1) == 0 {
			e.api.Log().Warningf("zero-copy request of pid %d refused: %v (%d so far)", c.PID(), err, e.mapsRefused)
		}
		e.replyError(c, ipcmsg.CPGResJoin, cserr.InvalidParam)
		return
	}
	if cl.maps == nil {
		cl.maps = make(map[uint64]*zeroCopy)
	}
	cl.maps[e.nextHandle] = z
	e.maps++
	e.replyError(c, ipcmsg.CPGResJoin, cserr.OK)
}

func (e *Engine) libZeroCopyFree(c service.Conn, req []byte) {
	cl := clientOf(c)
	res := cserr.OK
	if r, err := ipcmsg.ParseCPGZCFreeRequest(req); err != nil {
		res = parseError(err)
	} else if z := cl.maps[r.Token]; z == nil {
		res = cserr.NotExist
	} else {
		z.free()
		delete(cl.maps, r.Token)
		e.maps--
	}
	e.replyError(c, ipcmsg.CPGResJoin, res)
}

func (e *Engine) libZeroCopyExecute(c service.Conn, req []byte) {
	cl := clientOf(c)
	r, err := ipcmsg.ParseCPGHandleRequest(req)
	if err != nil {
		e.replyError(c, ipcmsg.CPGResZCExecute, parseError(err))
		return
	}
	z := cl.maps[r.Handle]
	if z == nil || !cl.inGroup() {
		e.replyError(c, ipcmsg.CPGResZCExecute, cserr.NotExist)
		return
	}
	msg, guarantee, err := z.message(e.zeroBuf[:0])
	if err != nil {
		e.replyError(c, ipcmsg.CPGResZCExecute, cserr.InvalidParam)
		return
	}
	e.zeroBuf = msg
	e.replyError(c, ipcmsg.CPGResZCExecute, mcastError(e.mcast(cl, guarantee, msg)))
}
