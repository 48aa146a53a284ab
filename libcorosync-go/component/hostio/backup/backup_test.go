package backup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

func decode(file []byte) (Header, []byte, error) {
	h, r, err := Decode(bytes.NewReader(file))
	if err != nil {
		return h, nil, err
	}
	snapshot, err := io.ReadAll(r)
	return h, snapshot, err
}

// sample pins version 1. Never edit the file.
func sample(t *testing.T) []byte {
	file, err := os.ReadFile("testdata/v1.backup")
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestVersion1(t *testing.T) {
	const state = `{"Values":{"colour":"blue"},"Watchers":{}}`
	h, snapshot, err := decode(sample(t))
	if want := (Header{"kv", "1", "web", 2, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), 1<<60 + 1}); err != nil || h != want {
		t.Fatalf("%+v, %v", h, err)
	}
	want := Summary{1, 1, int64(len(state)), fmt.Sprintf("%x", sha256.Sum256([]byte(state)))}
	if s, err := Summarize(bytes.NewReader(snapshot)); err != nil || s != want {
		t.Errorf("%+v, %v", s, err)
	}
	if err := iotest.TestReader(Encode(h, bytes.NewReader(snapshot)), sample(t)); err != nil {
		t.Error(err)
	}
}

func TestEveryDamageIsRefused(t *testing.T) {
	file := sample(t)
	for i := range file {
		if _, _, err := decode(file[:i]); !errors.Is(err, ErrDamaged) {
			t.Errorf("the first %d bytes: %v", i, err)
		}
		for bit := range 8 {
			flipped := bytes.Clone(file)
			flipped[i] ^= 1 << bit
			if _, _, err := decode(flipped); err == nil {
				t.Errorf("bit %d of byte %d is not checked", bit, i)
			}
		}
	}
	if _, _, err := decode(append(file, 0)); !errors.Is(err, ErrDamaged) {
		t.Errorf("a trailing byte: %v", err)
	}
	file[len(magic)] = 2
	if _, _, err := decode(file); err == nil || !strings.Contains(err.Error(), "format version 2") {
		t.Errorf("a later version: %v", err)
	}
}

func TestBlocks(t *testing.T) {
	for _, size := range []int{2*maxBlock - 1, 2 * maxBlock, 2*maxBlock + 1} {
		file, _ := io.ReadAll(Encode(Header{}, bytes.NewReader(make([]byte, size))))
		if _, snapshot, err := decode(file); err != nil || !bytes.Equal(snapshot, make([]byte, size)) {
			t.Errorf("%d of %d bytes: %v", len(snapshot), size, err)
		}
		const first = len(magic) + 4 + len("{}") + 8
		if _, _, err := decode(slices.Delete(file, first, first+maxBlock+8)); !errors.Is(err, ErrDamaged) {
			t.Errorf("a missing block: %v", err)
		}
	}
	file, err := io.ReadAll(Encode(Header{}, iotest.ErrReader(io.ErrUnexpectedEOF)))
	if _, _, damage := decode(file); err == nil || damage == nil {
		t.Errorf("a snapshot that fails gives a complete backup: %v, %v", err, damage)
	}
}

func TestEnvelope(t *testing.T) {
	zero, two, mark := strings.Repeat("\x00", 8), "\x02"+strings.Repeat("\x00", 7), strings.Repeat("\xff", 8)
	if s, err := Summarize(strings.NewReader(mark + two + zero + "abc")); err != nil || s.SnapshotVersion != 2 || s.Bytes != 3 {
		t.Errorf("%+v, %v", s, err)
	}
	for _, bad := range []string{"", two, mark + zero + zero, strings.Repeat("text", 100)} {
		if _, err := Summarize(strings.NewReader(bad)); !errors.Is(err, errEnvelope) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestChanges(t *testing.T) {
	const first = "change 7 node 2 bytes 3\na\nb\n"
	changes, err := ReadChanges(strings.NewReader(first + "change 8 node 1 bytes 0\n\n"))
	if err != nil || !reflect.DeepEqual(changes, []Change{{7, 2, []byte("a\nb")}, {8, 1, []byte{}}}) {
		t.Errorf("%+v, %v", changes, err)
	}
	for i := range first {
		if _, err := ReadChanges(strings.NewReader(first[:i])); err == nil {
			t.Errorf("%q is accepted", first[:i])
		}
	}
}
