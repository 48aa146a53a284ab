package pack

import (
	"bytes"
	"testing"
)

func FuzzReader(f *testing.F) {
	var w Writer
	w.Uint(1, 300, 1<<63)
	w.Bytes([]byte("abc"))
	w.Bool(true)
	f.Add([]byte(w))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := Read(b)
		x, y, z, s, v := r.Uint(), r.Uint(), r.Uint(), r.Bytes(), r.Bool()
		if r.Err() != nil {
			return
		}
		var w Writer
		w.Uint(x, y, z)
		w.Bytes(s)
		w.Bool(v)
		r = Read(w)
		if x != r.Uint() || y != r.Uint() || z != r.Uint() || !bytes.Equal(s, r.Bytes()) || v != r.Bool() || r.Err() != nil {
			t.Errorf("%x is not %x", w, b)
		}
	})
}

func TestShorter(t *testing.T) {
	var w Writer
	w.Uint(5, 70000)
	w.Bytes([]byte("section"))
	for n := range w {
		r := Read(w[:n])
		if r.Uint(); r.Uint() > 70000 || len(r.Bytes()) > 0 || r.Err() == nil {
			t.Errorf("%d of %d bytes are read", n, len(w))
		}
	}
}
