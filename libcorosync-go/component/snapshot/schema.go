package snapshot

import (
	"encoding"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Schema describes the format of v's type, one sorted line for each value. It contains no Go identifiers.
func Schema(v any) (string, error) {
	if v == nil {
		return "", &json.InvalidUnmarshalError{}
	}
	s := schema{enclosing: map[reflect.Type]string{}}
	err := s.describe(reflect.TypeOf(v), root, "")
	return s.text.String(), err
}

// root begins each path in schemas and errors.
const root = "snapshot"

type schema struct {
	text      strings.Builder
	enclosing map[reflect.Type]string // paths, to end recursive types
}

func (s *schema) describe(t reflect.Type, path, options string) error {
	line := func(kind string) { fmt.Fprintf(&s.text, "%s %s%s\n", path, kind, options) }
	if outer, ok := s.enclosing[t]; ok {
		line("like " + outer)
		return nil
	}
	s.enclosing[t] = path
	defer delete(s.enclosing, t)
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return s.describe(t.Elem(), path, options)
	case decodesItself(t):
		line("custom")
	case isBytes(t):
		line("bytes")
	case kind == reflect.Slice:
		line("list")
		return s.describe(t.Elem(), path+"[]", "")
	case kind == reflect.Array:
		line(fmt.Sprint("list of ", t.Len()))
		return s.describe(t.Elem(), path+"[]", "")
	case kind == reflect.Map:
		line("map by " + t.Key().Kind().String())
		return s.describe(t.Elem(), path+"[]", "")
	case kind == reflect.Struct:
		line("object")
		return s.describeFields(t, path)
	case kind == reflect.Interface:
		return fmt.Errorf("%s: an interface has no fixed format", path)
	default:
		line(kind.String())
	}
	return nil
}

func (s *schema) describeFields(t reflect.Type, path string) error {
	fields, err := fieldsOf(t)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		f, options := fields[name], ""
		if f.optional {
			options += " optional"
		}
		if f.quoted {
			options += " quoted"
		}
		if err := s.describe(f.typ, path+"."+name, options); err != nil {
			return err
		}
	}
	return nil
}

type field struct {
	typ              reflect.Type
	optional, quoted bool
}

// fieldsOf returns the fields of a struct by their names in the snapshot.
func fieldsOf(t reflect.Type) (map[string]field, error) {
	fields := map[string]field{}
	for f := range t.Fields() {
		tag := f.Tag.Get("json")
		if tag == "-" {
			continue
		}
		words := strings.Split(tag, ",")
		name, options := words[0], words[1:]
		if _, duplicate := fields[name]; duplicate || name == "" || !f.IsExported() {
			return nil, fmt.Errorf(`field %s of %v must be exported and have a unique name in a json tag, or have json:"-"`, f.Name, t)
		}
		fields[name] = field{
			typ:      f.Type,
			optional: slices.Contains(options, "omitzero") || slices.Contains(options, "omitempty"),
			quoted:   slices.Contains(options, "string"),
		}
	}
	return fields, nil
}

func isSaved(f reflect.StructField) bool { return f.IsExported() && f.Tag.Get("json") != "-" }

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func decodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Unmarshaler]()) || p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
