package snapshot

import (
	"encoding"
	"encoding/json"
	"math"
	"reflect"
	"unicode/utf8"
)

// plainness finds the values that JSON certainly restores. That takes a fraction of the time and memory of decoding them. It
// caches whether a type has an encoding of its own.
type plainness map[reflect.Type]bool

func (p plainness) plain(v reflect.Value) bool {
	switch kind := v.Kind(); {
	case p.custom(v.Type()):
		return false
	case kind == reflect.String:
		return utf8.ValidString(v.String())
	case v.CanFloat():
		return v.Float() != 0 || !math.Signbit(v.Float())
	case kind == reflect.Pointer:
		return v.IsNil() || v.Elem().Kind() == reflect.Struct && p.plain(v.Elem())
	case isBytes(v.Type()):
		return !p.custom(v.Type().Elem())
	case isCollection(v), kind == reflect.Array:
		return p.plainElements(v)
	case kind == reflect.Struct:
		return p.plainFields(v)
	}
	return v.CanInt() || v.CanUint() || v.Kind() == reflect.Bool
}

func (p plainness) plainElements(v reflect.Value) bool {
	for key, element := range v.Seq2() {
		if !p.plain(key) || !p.plain(element) {
			return false
		}
	}
	return true
}

func (p plainness) plainFields(v reflect.Value) bool {
	for f, value := range v.Fields() {
		if isSaved(f) && !p.plain(value) {
			return false
		}
	}
	return true
}

func (p plainness) custom(t reflect.Type) bool {
	custom, known := p[t]
	if !known {
		switch reflect.New(t).Interface().(type) {
		case json.Marshaler, encoding.TextMarshaler, interface{ IsZero() bool }, *json.Number:
			custom = true
		default:
			custom = decodesItself(t)
		}
		p[t] = custom
	}
	return custom
}
