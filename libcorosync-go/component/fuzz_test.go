package component

import (
	"bytes"
	"testing"
)

// FuzzFrames checks that a stream divides into frames that are written back unchanged, and that a refusal keeps its meaning.
func FuzzFrames(f *testing.F) {
	f.Add(append(frame(kindHello, 0, []byte(protocol)), frame(kindChange, 1, nil)...))
	f.Add(frame(kindRefused, 2, refusal(ErrAccess)))
	f.Add(frame(kindRefused, 3, refusal(waitingError("node 2"))))
	f.Fuzz(func(t *testing.T, stream []byte) {
		for in := bytes.NewBuffer(stream); ; {
			rest := in.Bytes()
			k, number, body, err := readFrame(in)
			if cap(body) > MaxMessage {
				t.Fatalf("%d bytes were allocated", cap(body))
			}
			if err != nil {
				return
			}
			if again := frame(k, number, body); !bytes.Equal(again, rest[:len(rest)-in.Len()]) {
				t.Fatalf("the frame is written as %x", again)
			}
			if err := refused(body); err == nil || len(body) > 0 && codes[body[0]] != nil && refused(refusal(err)) != err {
				t.Fatalf("the refusal %x is read as %v", body, err)
			}
		}
	})
}
