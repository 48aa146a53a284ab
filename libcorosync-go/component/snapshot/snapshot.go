package snapshot

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// Marshal encodes v. It fails if a struct field has no explicit name, or if [Unmarshal] would not restore v.
func Marshal(v any) ([]byte, error) {
	if _, err := Schema(v); err != nil {
		return nil, err
	}
	live := reflect.ValueOf(v)
	data, err := json.Marshal(v) // it refuses cycles, which the other steps would follow
	if err != nil || make(plainness).plain(live) || verify(live, data) == nil {
		return data, err
	}
	if data, err = json.Marshal(new(escaper).copy(live).Interface()); err == nil {
		data = append([]byte(escapedPrefix), data...)
		err = verify(live, data)
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}

func verify(live reflect.Value, data []byte) error {
	restored := reflect.New(live.Type())
	if err := decode(data, restored); err != nil {
		return fmt.Errorf("%s cannot be restored: %w", root, err)
	}
	if path, same := compare(live, restored.Elem()); !same {
		return fmt.Errorf("%s%s cannot be restored exactly", root, path)
	}
	return nil
}

func decode(data []byte, pointer reflect.Value) error {
	data, escaped := bytes.CutPrefix(data, []byte(escapedPrefix))
	if err := json.Unmarshal(data, pointer.Interface()); err != nil || !escaped {
		return err
	}
	e := escaper{undo: true}
	pointer.Elem().Set(e.copy(pointer.Elem()))
	return e.err
}

// Unmarshal replaces *v with the snapshot. It refuses unknown fields, missing fields that are not optional, values of
// another type and trailing data. *v is unchanged after an error.
func Unmarshal[T any](data []byte, v *T) error {
	if _, err := Schema(v); err != nil {
		return err
	}
	var decoded T
	var tree any
	untyped := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(data, []byte(escapedPrefix))))
	untyped.UseNumber() // a number may exceed float64
	if err := cmp.Or(decode(data, reflect.ValueOf(&decoded)), untyped.Decode(&tree)); err != nil {
		return fmt.Errorf("%s: %w", root, err)
	}
	if err := match(reflect.TypeFor[T](), tree, root); err != nil {
		return err
	}
	*v = decoded
	return nil
}

// match finds the differences that encoding/json has tolerated when it decoded value into a t.
func match(t reflect.Type, value any, path string) error {
	kind := t.Kind()
	if kind == reflect.Pointer && value != nil {
		return match(t.Elem(), value, path)
	}
	if decodesItself(t) {
		return nil
	}
	switch value := value.(type) {
	case nil:
		if kind != reflect.Pointer && kind != reflect.Slice && kind != reflect.Map {
			return fmt.Errorf("%s is null", path)
		}
	case []any:
		if kind == reflect.Array && len(value) != t.Len() {
			return fmt.Errorf("%s has %d elements, want %d", path, len(value), t.Len())
		}
		return matchAll(t.Elem(), value, path+"[]")
	case map[string]any:
		if kind == reflect.Struct {
			return matchFields(t, value, path)
		}
		return matchAll(t.Elem(), slices.Collect(maps.Values(value)), path+"[]")
	}
	return nil
}

func matchAll(t reflect.Type, values []any, path string) error {
	for _, value := range values {
		if err := match(t, value, path); err != nil {
			return err
		}
	}
	return nil
}

func matchFields(t reflect.Type, object map[string]any, path string) error {
	fields, err := fieldsOf(t)
	if err != nil {
		return err
	}
	for name, value := range object {
		f, known := fields[name]
		if !known {
			return fmt.Errorf("%s has the unknown field %q", path, name)
		}
		if err := match(f.typ, value, path+"."+name); err != nil {
			return err
		}
	}
	for name, f := range fields {
		if _, present := object[name]; !present && !f.optional {
			return fmt.Errorf("%s lacks the field %q", path, name)
		}
	}
	return nil
}
