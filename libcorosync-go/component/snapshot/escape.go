package snapshot

import (
	"encoding/json"
	"errors"
	"reflect"
	"unicode"
	"unicode/utf8"
)

// escapedPrefix begins a snapshot whose strings have one code point for each byte, and whose raw messages are in base64. It
// is not JSON, so a release that does not know it refuses the snapshot.
const escapedPrefix = "latin1:"

var rawMessage = reflect.TypeFor[json.RawMessage]()

// escaper copies a value into the escaped form or, with undo, out of it.
type escaper struct {
	undo bool
	err  error
}

func (e *escaper) copy(v reflect.Value) reflect.Value {
	t, out := v.Type(), addressable(v)
	switch kind := t.Kind(); {
	case v.IsZero():
	case t == rawMessage:
		out.SetBytes(e.raw(v.Bytes()))
	case decodesItself(t), isBytes(t):
	case kind == reflect.String:
		out.SetString(e.text(v.String()))
	case kind == reflect.Pointer:
		out.Set(e.copy(v.Elem()).Addr())
	case kind == reflect.Slice:
		out.Set(reflect.MakeSlice(t, v.Len(), v.Len()))
		fallthrough
	case kind == reflect.Array:
		for i := range v.Len() {
			out.Index(i).Set(e.copy(v.Index(i)))
		}
	case kind == reflect.Map:
		out.Set(reflect.MakeMapWithSize(t, v.Len()))
		for key, value := range v.Seq2() {
			out.SetMapIndex(e.copy(key), e.copy(value))
		}
	case kind == reflect.Struct:
		for f, value := range out.Fields() {
			if isSaved(f) {
				value.Set(e.copy(value))
			}
		}
	}
	return out
}

func (e *escaper) text(s string) string {
	out := make([]byte, 0, len(s))
	if !e.undo {
		for _, b := range []byte(s) {
			out = utf8.AppendRune(out, rune(b))
		}
		return string(out)
	}
	for _, r := range s {
		if out = append(out, byte(r)); r > unicode.MaxLatin1 {
			e.err = errors.New("a string has a code point that is no byte")
		}
	}
	return string(out)
}

func (e *escaper) raw(message []byte) (out []byte) {
	if !e.undo {
		out, _ = json.Marshal(message) // it cannot fail for bytes
	} else if err := json.Unmarshal(message, &out); err != nil {
		e.err = err
	}
	return out
}

// addressable returns a shallow copy.
func addressable(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	return out
}
