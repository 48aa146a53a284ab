//go:build system

package capi

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/ring"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

const (
	ask   = -1
	again = int(syscall.EAGAIN)

	directWords = 1024 // a page: beyond it nobody may read
	directMax   = 1000

	directEventHead = 8 // of struct core_event
	replyHead       = 24

	bulk     = "request 1 0 40 %d 5 %d" // like a multicast of so many bytes, head included
	ordinary = "request 0 1 16 %d 0 %d"
)

// direct is the program of testdata/direct.c, and the daemon's side of its connection.
type direct struct {
	t         *testing.T
	in        io.Writer
	out       *bufio.Scanner
	cmd       *exec.Cmd
	hdr, data [3][]byte // request, reply, event
	coro      [4][]byte // instead of them, over coroipc
	bytes     int       // the daemon's end of the socket
	max       int       // bytes of a message
	daemon    daemonEnd
}

// daemonEnd is what a daemon does with the shared memory, in either protocol.
type daemonEnd interface {
	// request takes the oldest request and says how often it was told of it. nil: none.
	request() (msg []byte, told int)
	// reply and event put one there, and return it as it is then: its length may have to stand in it. nil: it cannot be put.
	reply(msg []byte) []byte
	event(msg []byte) []byte
	// dropReply and oldestEvent are what the core does with what was left to it.
	dropReply() error
	oldestEvent() (msg []byte, drop func())
}

// TestDirect is about the messages that C writes and reads without the core.
func TestDirect(t *testing.T) {
	harness.Require(t, "gcc")
	prog := filepath.Join(t.TempDir(), "direct")
	args := []string{"-O1", "-g", "-Wall", "-Wextra", "-std=gnu11", "-I../../include", "-o", prog, "testdata/direct.c",
		"../../libcorosync-go/shim/direct.c", "../../libcorosync-go/shim/memory.c",
		"../../libcorosync-go/shim/qbring.c", "../../libcorosync-go/shim/coroipc.c", "-lpthread"}
	checks := []string{"-fsanitize=address,undefined", "-fno-sanitize-recover=all"} // not every compiler has them
	if exec.Command("gcc", append(args, checks...)...).Run() != nil {
		harness.Run(t, append([]string{"gcc"}, args...)...)
	}
	for name, test := range map[string]func(*testing.T, *direct){
		"requests": directRequests, "each": directEach, "replies": directReplies, "refuses": directRefuses, "events": directEvents, "broken": directBroken,
		"patient": directPatient, "hostile": directHostile,
	} {
		t.Run(name, func(t *testing.T) { test(t, newDirect(t, prog)) })
	}
	for name, test := range map[string]func(*testing.T, *direct){
		"each": directEach, "replies": directReplies, "events": directEvents, "refuses": coroRefuses, "hostile": coroHostile,
	} {
		t.Run("coroipc/"+name, func(t *testing.T) { test(t, newDirectCoro(t, prog)) })
	}
}

func newDirect(t *testing.T, prog string) *direct {
	t.Helper()
	dir := t.TempDir()
	d := &direct{t: t, max: directMax}
	d.daemon = qbEnd{d}
	argv := []string{}
	for i := range d.hdr {
		for j, mem := range []*[]byte{&d.hdr[i], &d.data[i]} {
			p := filepath.Join(dir, fmt.Sprintf("ring%d-%d", i, j))
			*mem = mapFile(t, p, []int{12288, directWords * 4}[j])
			argv = append(argv, p)
		}
		role := ring.Writer
		if i == 0 {
			role = ring.Reader
		}
		r, err := ring.Create(d.hdr[i][:ring.HeaderBytes], d.data[i], directMax, role, "", "")
		if err != nil {
			t.Fatal(err)
		}
		r.SetRef(2)
	}
	d.start(prog, append(argv, fmt.Sprint(directWords), fmt.Sprint(directMax))...)
	return d
}

// start runs the program with a socket as its last argument.
func (d *direct) start(prog string, argv ...string) {
	t := d.t
	t.Helper()
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	theirs := os.NewFile(uintptr(fds[1]), "socket")
	d.bytes = fds[0]
	d.cmd = exec.Command(prog, append(argv, "3")...)
	d.cmd.ExtraFiles = []*os.File{theirs}
	stderr := &bytes.Buffer{}
	d.cmd.Stderr = stderr
	in, err := d.cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := d.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	d.in, d.out = in, bufio.NewScanner(out)
	d.out.Buffer(nil, 1<<20)
	if err := d.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	theirs.Close()
	t.Cleanup(func() {
		in.Close()
		if err := d.cmd.Wait(); err != nil {
			t.Errorf("%v\n%s", err, stderr)
		}
		unix.Close(d.bytes)
	})
}

func mapFile(t *testing.T, path string, size int) []byte {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Truncate(int64(size)); err != nil {
		t.Fatal(err)
	}
	b, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { unix.Munmap(b) })
	return b
}

// line is the next line of the answer, in fields.
func (d *direct) line() []string {
	d.t.Helper()
	if !d.out.Scan() {
		d.t.Fatalf("the program has ended: %v", d.out.Err())
	}
	return strings.Fields(d.out.Text())
}

// do gives a command and returns the numbers of its answer.
func (d *direct) do(format string, args ...any) []int {
	d.t.Helper()
	fmt.Fprintf(d.in, format+"\n", args...)
	return ints(d.t, d.line())
}

func ints(t *testing.T, fields []string) []int {
	t.Helper()
	var list []int
	for _, f := range fields {
		if strings.HasPrefix(f, ".") {
			break
		}
		var n int
		if _, err := fmt.Sscan(f, &n); err != nil {
			t.Fatal(err)
		}
		list = append(list, n)
	}
	return list
}

func (d *direct) open(i int, role ring.Role) *ring.Ring {
	d.t.Helper()
	r, err := ring.Open(d.hdr[i][:ring.HeaderBytes], d.data[i], d.max, role)
	if err != nil {
		d.t.Fatal(err)
	}
	return r
}

// told is how many bytes have come since the last look.
func (d *direct) told() int {
	b := make([]byte, 4096)
	n, _ := unix.Read(d.bytes, b)
	return max(n, 0)
}

func word(b []byte, off int) uint32 {
	return uint32(b[off]) | uint32(b[off+1])<<8 | uint32(b[off+2])<<16 | uint32(b[off+3])<<24
}

func setWord(b []byte, off int, v uint32) {
	b[off], b[off+1], b[off+2], b[off+3] = byte(v), byte(v>>8), byte(v>>16), byte(v>>24)
}

func pattern(seed, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(seed + i*7)
	}
	return b
}

// directRequests: what C writes is what the Go client would have written, across the end of the ring and up to its
// brim, and each message comes with one byte.
func directRequests(t *testing.T, d *direct) {
	rnd := rand.New(rand.NewSource(1))
	r := d.open(0, ring.Reader)
	var model [][]byte
	split, wrapped, full := 0, 0, 0
	for i := range 12000 {
		if rnd.Intn(2) == 0 {
			at := word(d.hdr[0], 0)
			head := 16 + rnd.Intn(400)
			n := head + rnd.Intn(directMax-head+1)
			msg := withSize(pattern(i, n))
			rc := d.do("request %d %d %d %d %d %d", rnd.Intn(2), rnd.Intn(2), head, n, rnd.Intn(n-head+1), i)[0]
			fits := len(model) == 0
			if !fits {
				room, err := d.open(0, ring.Writer).Room()
				if err != nil {
					t.Fatal(err)
				}
				fits = rc == 0 || room >= len(msg)+12
			}
			switch {
			case rc == 0 && d.told() == 1:
				model = append(model, msg)
				if at == directWords-1 {
					split++
				}
				if word(d.hdr[0], 0) < at {
					wrapped++
				}
			case (rc == again || rc == ask) && !fits && d.told() == 0 && word(d.hdr[0], 0) == at:
				full++
			default:
				t.Fatalf("%d: %d, %d messages of the model", i, rc, len(model))
			}
			continue
		}
		head, tail, err := r.Peek()
		if len(model) == 0 {
			if err != ring.ErrEmpty {
				t.Fatal(i, err)
			}
			continue
		}
		if got := append(append([]byte{}, head...), tail...); err != nil || !bytes.Equal(got, model[0]) {
			t.Fatalf("%d: %v\n%x, want\n%x", i, err, got, model[0])
		}
		r.Consume()
		model = model[1:]
	}
	if split == 0 || wrapped == 0 || full == 0 {
		t.Error("not covered: split", split, "wrapped", wrapped, "full", full)
	}
}

// directEach: the daemon finds each request as it was sent, and is told of it once.
func directEach(t *testing.T, d *direct) {
	rnd := rand.New(rand.NewSource(5))
	for i := range 1000 {
		head := 16 + rnd.Intn(400)
		n := head + rnd.Intn(d.max-head+1)
		if rc := d.do("request 0 1 %d %d %d %d", head, n, rnd.Intn(n-head+1), i)[0]; rc != 0 {
			t.Fatalf("%d bytes: %d", n, rc)
		}
		if got, told := d.daemon.request(); told != 1 || !bytes.Equal(got, withSize(pattern(i, n))) {
			t.Fatalf("%d bytes: told %d times\n%x", n, told, got)
		}
	}
}

// directRefuses: what is not plainly good is left to the core, with the ring as it was.
func directRefuses(t *testing.T, d *direct) {
	one, get := fmt.Sprintf(bulk, 50, 1), fmt.Sprintf(ordinary, 288, 1)
	for _, c := range []struct {
		name    string
		off     int // of the header of requests
		value   uint32
		command string
		want    int
	}{
		{"flow 1", 8240, 1, one, again},
		{"flow 2", 8240, 2, one, again},
		{"flow 3", 8240, 3, one, 0},
		{"flow negative", 8240, 1 << 31, one, 0},
		{"flow 1, ordinary", 8240, 1, get, again},
		{"flow 2, ordinary", 8240, 2, get, 0},
		{"closed", 8204, 0, one, ask},
		{"closed by force", 8204, 1<<32 - 1, get, ask},
		{"write cursor", 0, directWords, one, ask},
		{"write cursor, far", 0, 1<<32 - 1, one, ask},
		{"read cursor", 4, directWords, one, ask},
		{"word size", 8, 1 << 30, one, 0},
		{"too long", 8, directWords, fmt.Sprintf(bulk, directMax+1, 1), ask},
		{"just not too long", 8, directWords, fmt.Sprintf(bulk, directMax, 1), 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			old := word(d.hdr[0], c.off)
			setWord(d.hdr[0], c.off, c.value)
			before, data := slices.Clone(d.hdr[0]), slices.Clone(d.data[0])
			got := d.do("%s", c.command)[0]
			unchanged := bytes.Equal(before, d.hdr[0]) && bytes.Equal(data, d.data[0])
			setWord(d.hdr[0], c.off, old)
			told := d.told()
			if got != c.want || (got == 0) == unchanged || (got == 0) != (told == 1) {
				t.Errorf("%d, want %d; unchanged %v; %d bytes", got, c.want, unchanged, told)
			}
			if r := d.open(0, ring.Reader); got == 0 {
				if _, _, err := r.Peek(); err != nil {
					t.Error(err)
				}
				r.Consume()
			}
		})
	}
	// A ring that is full of what the daemon has taken and has not made room of: a request waits a little, in vain here.
	for r := d.open(0, ring.Reader); d.do(bulk, 940, 1)[0] == 0; r.Sem().Try() {
		d.told()
	}
	for _, command := range []string{fmt.Sprintf(bulk, 940, 1), fmt.Sprintf(ordinary, 528, 1)} {
		if got := d.do("%s", command)[0]; got != again {
			t.Errorf("%d for %q without room", got, command)
		}
	}
	unix.Shutdown(d.bytes, unix.SHUT_RDWR)
	if got := d.do("%s", one)[0]; got != int(syscall.ENOTCONN) {
		t.Errorf("%d after the end", got)
	}
}

// directEvents: C takes every event as it is, as many as there is room for.
func directEvents(t *testing.T, d *direct) {
	rnd := rand.New(rand.NewSource(2))
	var model [][]byte
	var taken, small, several int
	for i := range 8000 {
		if rnd.Intn(3) > 0 {
			if msg := d.daemon.event(pattern(i, 1+rnd.Intn(900))); msg != nil {
				model = append(model, msg)
			}
			continue
		}
		most, size := 1+rnd.Intn(4), rnd.Intn(3000)&^15
		got := d.do("events %d %d", most, size)
		if len(model) == 0 {
			if got[0] != again || got[1] != 0 {
				t.Fatal(i, got)
			}
			continue
		}
		count, used, need := 0, 0, 0
		for _, msg := range model[:min(most, len(model))] {
			n := (directEventHead + len(msg) + 1 + 15) &^ 15
			if n > size-used {
				need = n
				break
			}
			count++
			used += n
			if line := d.line(); !slices.Equal(line, strings.Fields(fmt.Sprintf("%d %d .%x00", n, len(msg), msg))) {
				t.Fatalf("%d: %v, not %d bytes: %x", i, line, len(msg), msg)
			}
		}
		if !slices.Equal(got, []int{0, count, used, need}) {
			t.Fatalf("%d: %v, want %d %d %d", i, got, count, used, need)
		}
		model = model[count:]
		taken += count
		if need > 0 {
			small++
		}
		if count > 1 {
			several++
		}
	}
	if taken == 0 || small == 0 || several == 0 {
		t.Error("not covered: taken", taken, "small", small, "several", several)
	}
}

// directReplies: C copies what there is room for, and leaves what is no reply to the core, in its place.
func directReplies(t *testing.T, d *direct) {
	rnd := rand.New(rand.NewSource(6))
	short, limited := 0, 0
	for i := range 6000 {
		msg := pattern(i, 1+rnd.Intn(400))
		restAt := []int{0, 24}[rnd.Intn(2)]
		if len(msg) >= 32 {
			binary.NativeEndian.PutUint64(msg[24:], []uint64{0, uint64(rnd.Intn(400)), 1 << 63}[rnd.Intn(3)])
		}
		if msg = d.daemon.reply(msg); msg == nil {
			t.Fatal("no room for a reply")
		}
		if rnd.Intn(10) == 0 {
			want := 0
			if d.coro[0] != nil && len(msg) < replyHead { // none that can be one
				want = ask
			}
			if got := d.do("discard")[0]; got != want {
				t.Fatalf("%d: %d when thrown away, want %d", i, got, want)
			}
			continue
		}
		room := [2]int{rnd.Intn(300), rnd.Intn(300)}
		fmt.Fprintf(d.in, "reply %d %d %d\n", room[0], room[1], restAt)
		fields := d.line()
		if len(msg) < replyHead {
			if fields[0] != fmt.Sprint(ask) {
				t.Fatalf("%d: %v for %d bytes, which are for the core", i, fields, len(msg))
			}
			if err := d.daemon.dropReply(); err != nil {
				t.Fatal(i, err)
			}
			short++
			continue
		}
		out := [2][]byte{bytes.Repeat([]byte{0xee}, room[0]), bytes.Repeat([]byte{0xee}, room[1])}
		n := copy(out[0], msg)
		rest := msg[n:]
		if restAt != 0 && n >= restAt+8 {
			if most := binary.NativeEndian.Uint64(msg[restAt:]); most < uint64(len(rest)) {
				rest = rest[:most]
				limited++
			}
		}
		copy(out[1], rest)
		want := strings.Fields(fmt.Sprintf("0 %d %d .%x .%x", word(msg, 16), len(msg), out[0], out[1]))
		if !slices.Equal(fields, want) {
			t.Fatalf("%d:\n%v, want\n%v", i, fields, want)
		}
	}
	if short == 0 || limited == 0 {
		t.Error("not covered: short", short, "limited", limited)
	}
	if got := d.do("discard")[0]; got != -2 {
		t.Error("more than was sent", got)
	}
}

// directBroken: an event whose place in the ring is not as it should be is not taken.
func directBroken(t *testing.T, d *direct) {
	msg := ipcmsg.CPGDeliverEvent{Group: []byte("g"), Payload: make([]byte, 800)}.Append(nil)
	if _, err := d.open(2, ring.Writer).Write(msg); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name  string
		mem   []byte
		off   int
		value uint32
	}{
		{"length", d.data[2], 0, directMax + 1},
		{"length, far", d.data[2], 0, 1<<32 - 1},
		{"not committed", d.data[2], 4, 0xA110CED0},
		{"taken before", d.data[2], 4, 0xD0D0D0D0},
		{"cursor", d.hdr[2], 4, directWords},
		{"cursor, far", d.hdr[2], 4, 1<<32 - 1},
	} {
		old := word(c.mem, c.off)
		setWord(c.mem, c.off, c.value)
		if got := d.do("events 1 4096"); got[0] != ask || got[1] != 0 {
			t.Errorf("%s: %v", c.name, got)
		}
		setWord(c.mem, c.off, old)
	}
	if got := d.do("events 1 4096"); got[0] != 0 || got[1] != 1 {
		t.Errorf("repaired: %v", got)
	} else {
		d.line()
	}
}

// directPatient: where the socket has no room for the byte that belongs to a request, C waits for it.
func directPatient(t *testing.T, d *direct) {
	r := d.open(0, ring.Reader)
	told, waited := 0, false
	for i := 0; !waited; i++ {
		if i == 100000 {
			t.Fatal("the socket is never full")
		}
		answer := make(chan int, 1)
		go func() { answer <- d.do(bulk, 50, i)[0] }()
		select {
		case rc := <-answer:
			if rc != 0 {
				t.Fatal(i, rc)
			}
		case <-time.After(time.Second): // or a busy machine: then all is as it was
			told += d.told()
			rc := <-answer
			waited = told < i+1 // the last byte came after room was made
			told += d.told()
			if rc != 0 || told != i+1 {
				t.Fatalf("%d, %d bytes for %d messages", rc, told, i+1)
			}
		}
		if _, _, err := r.Peek(); err != nil {
			t.Fatal(i, err)
		}
		r.Consume()
	}
}

// directHostile: a daemon that scribbles over everything all the time leads C nowhere outside its mappings.
func directHostile(t *testing.T, d *direct) {
	rnd := rand.New(rand.NewSource(4))
	w := d.open(2, ring.Writer)
	offsets := []int{0, 4, 8, 8204, 8208, 8212, 8240}
	good := 0
	for range 10000 {
		switch rnd.Intn(6) {
		case 0:
			h := d.hdr[rnd.Intn(3)]
			setWord(h, offsets[rnd.Intn(len(offsets))], []uint32{0, 1, 2, directWords - 1, directWords, 1 << 31, rnd.Uint32()}[rnd.Intn(7)])
		case 1:
			data := d.data[1+rnd.Intn(2)]
			setWord(data, 4*rnd.Intn(directWords), []uint32{0, 0xA1A1A1A1, 5, 200, directMax, directMax + 1, rnd.Uint32()}[rnd.Intn(7)])
		case 2: // all as it was, so that good messages come too
			for j := range d.hdr {
				setWord(d.hdr[j], 0, 0)
				setWord(d.hdr[j], 4, 0)
				setWord(d.hdr[j], 8, directWords)
				setWord(d.hdr[j], 8204, 2)
				setWord(d.hdr[j], 8208, 0)
				setWord(d.hdr[j], 8212, 0)
				setWord(d.hdr[j], 8240, 0)
			}
			w = d.open(2, ring.Writer)
			_, _ = w.Write(pattern(1, 200))
		default:
			good += d.anything(rnd)
			d.told()
		}
	}
	if good == 0 {
		t.Error("nothing was ever good")
	}
}

// anything makes the client do something, and returns 1 if it has seen nothing wrong.
func (d *direct) anything(rnd *rand.Rand) int {
	d.t.Helper()
	switch rnd.Intn(3) {
	case 0:
		if d.do(bulk, 540, 1)[0] == 0 {
			return 1
		}
	case 1:
		got := d.do("events 3 4096")
		if got[0] != 0 {
			return 0
		}
		for range got[1] {
			d.line()
		}
		return 1
	case 2:
		fmt.Fprintln(d.in, "reply 40 64 24")
		d.line()
	}
	return 0
}
