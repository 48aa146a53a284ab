//go:build !purego

package envelope

import (
	"crypto/sha256"
	"encoding/binary"

	"golang.org/x/sys/cpu"
)

const shaLanes = 8

// laneStates holds words A to H of the SHA-256 state of each lane.
type laneStates [8][shaLanes]uint32

// shaKernel is the SHA-256 compression function for one instruction set.
type shaKernel struct {
	name      string
	supported bool
	// compress adds at least one block to each lane.
	compress func(state *laneStates, at *[shaLanes]*byte, blocks int)
	// breakEven is the average number of busy lanes above which it beats the standard library.
	breakEven float64
}

// shaKernels has the fastest kernel first.
var shaKernels = []shaKernel{
	{"AVX-512", cpu.X86.HasAVX2 && cpu.X86.HasAVX512F && cpu.X86.HasAVX512VL, sha256AVX512, 1.5},
	{"AVX2", cpu.X86.HasAVX2, sha256AVX2, 2.5},
}

// sha256AVX512 uses only 256-bit registers, because wider ones lower the clock rate of the core.
//
//go:noescape
func sha256AVX512(state *laneStates, at *[shaLanes]*byte, blocks int)

//go:noescape
func sha256AVX2(state *laneStates, at *[shaLanes]*byte, blocks int)

// multiBuffer is HMAC-SHA-256 for CPUs without the SHA extensions, such as Xeons before Ice Lake.
// It hashes eight messages at once, one in each lane of the vector registers.
type multiBuffer struct {
	kernel       shaKernel
	serial       *stdMAC    // for groups that would leave most lanes idle
	inner, outer laneStates // after the blocks that depend on the key only

	state laneStates
	at    [shaLanes]*byte
	tail  [shaLanes][2 * shaBlock]byte
}

func newMultiBuffer(kernel shaKernel, key []byte) *multiBuffer {
	m := &multiBuffer{kernel: kernel, serial: newStdMAC(sha256.New, key)}
	m.inner.fill(m.serial.inner)
	m.outer.fill(m.serial.outer)
	return m
}

// fill sets all lanes to a marshalled state of crypto/sha256. The known-answer test would detect
// a change of that format.
func (s *laneStates) fill(marshalled []byte) {
	words := marshalled[len("sha\x03"):]
	for i := range s {
		for lane := range shaLanes {
			s[i][lane] = binary.BigEndian.Uint32(words[4*i:])
		}
	}
}

func (s *laneStates) put(digest *[maxHash]byte, lane int) {
	for i := range s {
		binary.BigEndian.PutUint32(digest[4*i:], s[i][lane])
	}
}

func (m *multiBuffer) sum(tags [][maxHash]byte, messages [][]byte) {
	for len(messages) > 0 {
		n := min(len(messages), shaLanes)
		if group := messages[:n]; busyLanes(group) > m.kernel.breakEven {
			m.hash(&m.inner, tags, group)
			var digests [shaLanes][]byte
			for i := range group {
				digests[i] = tags[i][:shaSize]
			}
			m.hash(&m.outer, tags, digests[:n])
		} else {
			m.serial.sum(tags, group)
		}
		tags, messages = tags[n:], messages[n:]
	}
}

// busyLanes estimates the average number of lanes in use until the longest message is finished.
func busyLanes(group [][]byte) float64 {
	var total, longest int
	for _, message := range group {
		blocks := len(message)/shaBlock + 2 // with the padding and the outer hash
		total, longest = total+blocks, max(longest, blocks)
	}
	return float64(total) / float64(longest)
}

// hash continues from the state start with each of at most shaLanes messages, and writes their digests.
func (m *multiBuffer) hash(start *laneStates, digests [][maxHash]byte, messages [][]byte) {
	// A lane reads the whole blocks of its message in place, and then the padded rest.
	var input, next [shaLanes][]byte
	for i, message := range messages {
		input[i] = shaPad(&m.tail[i], message)
		if whole := len(message) / shaBlock * shaBlock; whole > 0 {
			input[i], next[i] = message[:whole], input[i]
		}
	}
	m.state = *start
	for busy := len(messages); busy > 0; {
		n := m.advance(&input)
		for i := range messages {
			switch {
			case input[i] == nil:
			case len(input[i]) > n:
				input[i] = input[i][n:]
			case next[i] != nil:
				input[i], next[i] = next[i], nil
			default:
				m.state.put(&digests[i], i)
				input[i] = nil
				busy--
			}
		}
	}
}

// advance hashes up to the end of the shortest input, and returns its length. Idle lanes, which
// have no input, read that one too.
func (m *multiBuffer) advance(input *[shaLanes][]byte) int {
	var shortest []byte
	for _, in := range input {
		if in != nil && (shortest == nil || len(in) < len(shortest)) {
			shortest = in
		}
	}
	for i, in := range input {
		if in == nil {
			in = shortest
		}
		m.at[i] = &in[0]
	}
	m.kernel.compress(&m.state, &m.at, len(shortest)/shaBlock)
	return len(shortest)
}

func (m *multiBuffer) wipe() {
	m.serial.wipe()
	*m = multiBuffer{}
}
