package guardian

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// memory is a file without a name that both processes have open. The daemon may be killed at any moment, so it writes to the slot
// that is not in use, and then the number of that slot.
//
//	0      u32  slot in use, 1 or 2; 0: nothing is sent
//	4 KiB       slot 1: u32 length, content
//	1 MiB       slot 2
//
// Pages that were never written take no memory. The others are locked, as all that a daemon has mapped: to write never waits for
// the swap.
type memory struct {
	file *os.File
	used uint32
	// mapped is the daemon's view of the file. The number is written with a system call, so that it comes last.
	mapped []byte
}

const (
	slotOne, slotTwo = 4 << 10, 1 << 20
	memorySize       = 2 << 20
	// maxContent fits into each slot. 128 nodes with 8 links take 60 KB.
	maxContent = slotTwo - slotOne - 4
)

var errContent = errors.New("the shared memory of the crash notifier is corrupt")

func newMemory() (*memory, error) {
	fd, err := unix.MemfdCreate("totem-guardian", unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	if err != nil {
		return nil, fmt.Errorf("create a memfd: %w", err)
	}
	m := &memory{file: os.NewFile(uintptr(fd), "memfd")}
	if err := m.file.Truncate(memorySize); err != nil {
		m.close()
		return nil, fmt.Errorf("resize the memfd: %w", err)
	}
	if _, err := unix.FcntlInt(uintptr(fd), unix.F_ADD_SEALS, unix.F_SEAL_SHRINK|unix.F_SEAL_GROW|unix.F_SEAL_SEAL); err != nil {
		m.close()
		return nil, fmt.Errorf("seal the memfd: %w", err)
	}
	if m.mapped, err = unix.Mmap(fd, 0, memorySize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED); err != nil {
		m.close()
		return nil, fmt.Errorf("map the memfd: %w", err)
	}
	m.mapped[0] = 0 // brings the page of the number into memory
	return m, nil
}

func (m *memory) close() {
	if m.mapped != nil {
		_ = unix.Munmap(m.mapped)
	}
	m.file.Close()
}

func slotAt(slot uint32) int64 {
	if slot == 1 {
		return slotOne
	}
	return slotTwo
}

// write replaces the content; nil is none.
func (m *memory) write(content []byte) error {
	if len(content) > maxContent {
		return fmt.Errorf("%d bytes exceed the limit of %d", len(content), maxContent)
	}
	next := uint32(0)
	if content != nil {
		next = 1
		if m.used == 1 {
			next = 2
		}
		slot := m.mapped[slotAt(next):]
		binary.NativeEndian.PutUint32(slot, uint32(len(content)))
		copy(slot[4:], content)
	}
	if _, err := m.file.WriteAt(binary.NativeEndian.AppendUint32(nil, next), 0); err != nil {
		return err
	}
	m.used = next
	return nil
}

// read returns the content; nil is none.
func (m *memory) read() ([]byte, error) {
	var b [4]byte
	if _, err := m.file.ReadAt(b[:], 0); err != nil {
		return nil, err
	}
	slot := binary.NativeEndian.Uint32(b[:])
	switch slot {
	case 0:
		return nil, nil
	case 1, 2:
	default:
		return nil, errContent
	}
	if _, err := m.file.ReadAt(b[:], slotAt(slot)); err != nil {
		return nil, err
	}
	n := binary.NativeEndian.Uint32(b[:])
	if n > maxContent {
		return nil, errContent
	}
	content := make([]byte, n)
	_, err := m.file.ReadAt(content, slotAt(slot)+4)
	return content, err
}

// encode writes what Keep has got:
//
//	u32 datagrams, each u32 length and bytes; then ways until the end, each wayLen bytes
func encode(datagrams [][]byte, ways []net.Way) []byte {
	order := binary.NativeEndian
	b := order.AppendUint32(nil, uint32(len(datagrams)))
	for _, d := range datagrams {
		b = append(order.AppendUint32(b, uint32(len(d))), d...)
	}
	for i := range ways {
		w := &ways[i]
		from, to := w.From.As16(), w.To.Addr().As16()
		b = append(append(b, from[:]...), to[:]...)
		b = order.AppendUint16(b, w.To.Port())
		b = append(b, w.TTL, w.TOS)
		b = order.AppendUint32(b, w.Scope)
	}
	return b
}

const wayLen = 16 + 16 + 2 + 1 + 1 + 4

func decode(b []byte) (datagrams [][]byte, ways []net.Way, err error) {
	order := binary.NativeEndian
	if len(b) < 4 {
		return nil, nil, errContent
	}
	n := order.Uint32(b)
	for b = b[4:]; n > 0; n-- {
		if len(b) < 4 || uint64(len(b)-4) < uint64(order.Uint32(b)) {
			return nil, nil, errContent
		}
		size := 4 + int(order.Uint32(b))
		datagrams = append(datagrams, b[4:size])
		b = b[size:]
	}
	if len(b)%wayLen != 0 {
		return nil, nil, errContent
	}
	for ; len(b) > 0; b = b[wayLen:] {
		ways = append(ways, net.Way{
			From: netip.AddrFrom16([16]byte(b)).Unmap(),
			To:   netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[16:])).Unmap(), order.Uint16(b[32:])),
			TTL:  b[34], TOS: b[35], Scope: order.Uint32(b[36:]),
		})
	}
	return datagrams, ways, nil
}
