//go:build !purego

package envelope

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

// eachKernel also covers the kernels that this CPU supports but would not select.
func eachKernel(t *testing.T, test func(*testing.T, shaKernel)) {
	if !shaKernels[len(shaKernels)-1].supported {
		t.Skip("needs a processor with AVX2")
	}
	for _, k := range shaKernels {
		if k.supported {
			t.Run(k.name, func(t *testing.T) { test(t, k) })
		}
	}
}

func requireHMACs(t *testing.T, m mac, key []byte, messages [][]byte) {
	t.Helper()
	tags := make([][maxHash]byte, len(messages))
	m.sum(tags, messages)
	for i, message := range messages {
		want := hmac.New(sha256.New, key)
		want.Write(message)
		if !bytes.Equal(tags[i][:shaSize], want.Sum(nil)) {
			t.Fatalf("wrong HMAC for message %d of %d, which has %d bytes", i, len(messages), len(message))
		}
	}
}

func FuzzMultiBuffer(f *testing.F) {
	for i, longest := range []uint16{0, 60, 130, 1500, 65535} {
		f.Add(uint8(i), longest)
	}
	f.Fuzz(func(t *testing.T, seed uint8, longest uint16) {
		eachKernel(t, func(t *testing.T, k shaKernel) {
			source := rand.NewChaCha8([32]byte{seed})
			random := func(limit int) []byte {
				b := make([]byte, rand.New(source).IntN(limit+1))
				_, _ = source.Read(b)
				return b
			}
			key := random(200)
			m := newMultiBuffer(k, key)
			messages := [][]byte{nil} // what OpenMany passes for a datagram of an invalid length
			for range 2 * shaLanes {
				messages = slices.Insert(messages, 0, random(int(longest)))
				requireHMACs(t, m, key, messages)
			}
		})
	})
}

// Each length of the padding occurs, and an inaccessible page follows the messages.
func TestMultiBufferReadsOnlyItsInput(t *testing.T) {
	page := os.Getpagesize()
	memory, err := unix.Mmap(-1, 0, 2*page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Munmap(memory) }()
	copy(memory, countingBytes(page))
	if err := unix.Mprotect(memory[page:], unix.PROT_NONE); err != nil {
		t.Fatal(err)
	}
	eachKernel(t, func(t *testing.T, k shaKernel) {
		k.breakEven = 0
		key := testKey(256)
		m := newMultiBuffer(k, key)
		for n := range 4 * shaBlock {
			requireHMACs(t, m, key, [][]byte{memory[page-n : page], memory[page-3*n : page]})
		}
	})
}

func TestMultiBufferLeavesSparseGroupsToTheLibrary(t *testing.T) {
	full, token := make([]byte, 1400), make([]byte, 100)
	eachKernel(t, func(t *testing.T, k shaKernel) {
		key, used := testKey(256), false
		m := newMultiBuffer(k, key)
		m.kernel.compress = func(state *laneStates, at *[shaLanes]*byte, blocks int) {
			used = true
			k.compress(state, at, blocks)
		}
		if requireHMACs(t, m, key, [][]byte{full, token}); used {
			t.Error("one frame and a token were hashed in parallel")
		}
		if requireHMACs(t, m, key, [][]byte{full, full, full, token}); !used {
			t.Error("three frames and a token were hashed serially")
		}
	})
}

// BenchmarkMultiBuffer shows where each kernel breaks even.
func BenchmarkMultiBuffer(b *testing.B) {
	run := func(name string, m mac, count int) {
		for _, size := range []int{112, 1424} {
			messages, tags := slices.Repeat([][]byte{make([]byte, size)}, count), make([][maxHash]byte, count)
			b.Run(fmt.Sprintf("%s/%dx%d", name, count, size), func(b *testing.B) {
				b.SetBytes(int64(count * size))
				b.ReportAllocs()
				for b.Loop() {
					m.sum(tags, messages)
				}
			})
		}
	}
	run("std", newStdMAC(sha256.New, testKey(256)), 1)
	for _, k := range shaKernels {
		if k.supported {
			run(k.name, newMultiBuffer(k, testKey(256)), shaLanes)
		}
	}
}
