//go:build system

package compress

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
)

// The C libraries read what we write, and we read what they write.
func TestPeer(t *testing.T) {
	gcc, err := exec.LookPath("gcc")
	if err != nil {
		t.Skip("needs gcc")
	}
	peer := filepath.Join(t.TempDir(), "peer")
	if out, err := exec.Command(gcc, "-Wall", "-o", peer, "testdata/peer.c", "-ldl").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	names, all := []string{}, [][]byte{}
	for name, msg := range messages() {
		names, all = append(names, name), append(all, msg)
	}
	for _, m := range models {
		for _, level := range []int{1, 9, 999} {
			if level == 999 && m != LZO2 {
				continue
			}
			t.Run(fmt.Sprint(m, " ", level), func(t *testing.T) {
				c := newCompressor(t, m, level)
				var d Decompressor
				ours, theirs := make([][]byte, len(all)), runPeer(t, peer, "c", m, level, all)
				sum, sumC := 0, 0
				for i, msg := range all {
					if got, err := d.Decompress(nil, m, theirs[i]); err != nil || !bytes.Equal(got, msg) {
						t.Errorf("%s: %d bytes from the C library became %d of %d, %v", names[i], len(theirs[i]), len(got), len(msg), err)
					}
					if packed, ok := c.Compress(nil, msg); ok {
						ours[i] = packed
						sum += len(packed)
						sumC += len(theirs[i])
					}
				}
				for i, got := range runPeer(t, peer, "d", m, level, ours) {
					if ours[i] != nil && !bytes.Equal(got, all[i]) {
						t.Errorf("%s: the C library makes %d bytes of our %d, not %d", names[i], len(got), len(ours[i]), len(all[i]))
					}
				}
				t.Logf("%d bytes, the C library %d", sum, sumC)
			})
		}
	}
}

func runPeer(t *testing.T, peer, way string, m Model, level int, messages [][]byte) (results [][]byte) {
	var in, out, stderr bytes.Buffer
	for _, msg := range messages {
		binary.Write(&in, binary.NativeEndian, uint32(len(msg)))
		in.Write(msg)
	}
	cmd := exec.Command(peer, way, m.String(), fmt.Sprint(level))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = &in, &out, &stderr
	var exit *exec.ExitError
	if err := cmd.Run(); errors.As(err, &exit) && exit.ExitCode() == 3 {
		t.Skipf("needs the C library of %s", m)
	} else if err != nil {
		t.Fatalf("%v %s", err, stderr.Bytes())
	}
	for range messages {
		var n uint32
		if err := binary.Read(&out, binary.NativeEndian, &n); err != nil {
			t.Fatal(err)
		}
		results = append(results, bytes.Clone(out.Next(int(n))))
	}
	return results
}
