package snapshot

import (
	"bytes"
	"encoding"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strings"
)

// compare reports whether a value has been restored. If not, path leads from it to a difference.
func compare(live, restored reflect.Value) (path string, same bool) {
	if !live.IsValid() || !restored.IsValid() {
		return "", live.IsValid() == restored.IsValid()
	}
	switch t, kind := live.Type(), live.Kind(); {
	case kind == reflect.Pointer:
		return compare(live.Elem(), restored.Elem())
	case t != rawMessage && decodesItself(t):
		return "", bytes.Equal(customForm(live), customForm(restored))
	case isCollection(live) && (live.Len() != restored.Len() || live.IsNil() != restored.IsNil()):
		return "", false
	case isBytes(t):
		return "", bytes.Equal(live.Bytes(), restored.Bytes())
	case isCollection(live), kind == reflect.Array:
		return compareElements(live, restored)
	case kind == reflect.Struct:
		return compareFields(live, restored)
	case live.CanFloat():
		return "", math.Float64bits(live.Float()) == math.Float64bits(restored.Float())
	}
	return "", live.IsZero() && restored.IsZero() || live.Comparable() && live.Equal(restored)
}

func isCollection(v reflect.Value) bool { return v.Kind() == reflect.Slice || v.Kind() == reflect.Map }

func compareElements(live, restored reflect.Value) (path string, same bool) {
	element := restored.MapIndex
	if live.Kind() != reflect.Map {
		element = func(i reflect.Value) reflect.Value { return restored.Index(int(i.Int())) }
	}
	for key, value := range live.Seq2() {
		if path, same := compare(value, element(key)); !same {
			return "[]" + path, false
		}
	}
	return "", true
}

func compareFields(live, restored reflect.Value) (path string, same bool) {
	for f, value := range live.Fields() {
		if !isSaved(f) {
			continue
		}
		if path, same := compare(value, restored.FieldByIndex(f.Index)); !same {
			tag := strings.Split(f.Tag.Get("json"), ",")
			// With omitempty, the component declares that empty and nil are the same.
			if omitted := isCollection(value) && value.Len() == 0 && slices.Contains(tag[1:], "omitempty"); !omitted {
				return "." + tag[0] + path, false
			}
		}
	}
	return "", true
}

// customForm is the encoding of a type that has its own. Only the type knows which of its fields are state.
func customForm(v reflect.Value) (form []byte) {
	p := addressable(v).Addr().Interface()
	if text, ok := p.(encoding.TextMarshaler); ok {
		form, _ = text.MarshalText() // JSON would hide invalid UTF-8
	}
	encoded, _ := json.Marshal(p) // the live value has passed, so an error shows as a difference
	return slices.Concat(form, encoded)
}
