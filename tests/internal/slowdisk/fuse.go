//go:build linux

package slowdisk

import (
	"encoding/binary"
	"os"

	"golang.org/x/sys/unix"
)

// Operations and sizes of version 7.22 of the protocol in <linux/fuse.h>.
const (
	opGetattr = 3
	opOpen    = 14
	opRead    = 15
	opWrite   = 16
	opStatfs  = 17
	opFsync   = 20
	opInit    = 26

	major, minor   = 7, 22
	flagBigWrites  = 1 << 5
	maxWrite       = 128 << 10
	requestHeader  = 40
	responseHeader = 16
	writeHeader    = 40
)

var order = binary.NativeEndian

// serve implements a file system that consists of one file, until it is unmounted.
func (d *Disk) serve(device *os.File) {
	defer func() { _, _ = device.Close(), d.image.Close() }()
	request := make([]byte, 2*maxWrite)
	for {
		n, err := device.Read(request)
		if err != nil {
			return
		}
		body, errno := d.handle(order.Uint32(request[4:]), request[requestHeader:n])
		response := append(words(uint32(responseHeader+len(body)), -uint32(errno)), request[8:16]...)
		_, _ = device.Write(append(response, body...)) // fails for a request that expects no response
	}
}

func (d *Disk) handle(operation uint32, in []byte) (out []byte, errno unix.Errno) {
	var err error
	switch operation {
	case opInit:
		out = words(major, minor, 0, flagBigWrites, 0, maxWrite)
	case opGetattr:
		out = make([]byte, 104)
		order.PutUint64(out[24:], diskBytes)
		copy(out[76:], words(unix.S_IFREG|0o600, 1)) // mode and link count
	case opOpen:
		out = make([]byte, 16)
	case opStatfs:
		out = make([]byte, 80)
	case opRead:
		out = make([]byte, order.Uint32(in[16:]))
		_, err = d.image.ReadAt(out, int64(order.Uint64(in[8:])))
	case opWrite:
		out = words(order.Uint32(in[16:]), 0)
		_, err = d.image.WriteAt(in[writeHeader:], int64(order.Uint64(in[8:])))
	case opFsync:
		d.flush()
	default:
		return nil, unix.ENOSYS
	}
	if err != nil {
		return nil, unix.EIO
	}
	return out, 0
}

func words(values ...uint32) (b []byte) {
	for _, v := range values {
		b = order.AppendUint32(b, v)
	}
	return b
}
