package cpg

import (
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/handover"
)

// A buffer is transferred by the descriptor that was kept, and is released completely afterwards.
func TestZeroCopyHandOver(t *testing.T) {
	const size, handle = 4096, 1
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	path, mem, _ := zeroCopyFile(t, size)
	z, err := mapZeroCopy(path, size, os.Getuid(), 0, 0)
	must(err)
	for generation := range byte(2) {
		saved, next := handover.Save(), &client{}
		new(Engine).handMap(saved, &client{maps: map[uint64]*zeroCopy{handle: z}}, handle, size)
		if !slices.Equal(saved.Files(), []int{z.fd}) {
			t.Fatalf("descriptors %v, want %d: %v", saved.Files(), z.fd, saved.Err())
		}
		fd, err := unix.Dup(z.fd)
		must(err)
		z.free()
		restored, err := handover.Open(saved.Bytes(), []int{fd})
		must(err)
		new(Engine).handMap(restored, next, handle, size)
		must(restored.Finish())
		if z, mem[0] = next.maps[handle], generation+1; z.mem[0] != mem[0] {
			t.Fatal("the buffer is no longer shared")
		}
	}
	z.free()
	mappings, err := os.ReadFile("/proc/self/maps")
	must(err)
	if n := strings.Count(string(mappings), path); n != 1 {
		t.Errorf("%d mappings are left, want only the client's", n)
	}
}
