package compress

import (
	"bytes"
	"testing"
)

// A truncated or altered message must neither crash the decompressor nor affect the next message.
func TestDamagedMessages(t *testing.T) {
	msg := append(bytes.Repeat([]byte("some words "), 30), "and others"...)
	for _, m := range models {
		t.Run(m.String(), func(t *testing.T) {
			packed, _ := newCompressor(t, m, 1).Compress(nil, msg)
			var d Decompressor
			room := make([]byte, 0, MaxSize)
			try := func(damaged []byte) (accepted bool) {
				_, err := d.Decompress(room, m, damaged)
				if got, err := d.Decompress(room, m, packed); err != nil || !bytes.Equal(got, msg) {
					t.Fatalf("after %x: got %q, %v", damaged, got, err)
				}
				return err == nil
			}
			for i := range packed {
				// An LZ4 block has neither a length nor an end marker.
				if try(packed[:i:i]) && m != LZ4 && m != LZ4HC {
					t.Errorf("accepted the first %d of %d bytes", i, len(packed))
				}
				for bit := range 8 {
					altered := bytes.Clone(packed)
					altered[i] ^= 1 << bit
					try(altered)
				}
			}
		})
	}
}
