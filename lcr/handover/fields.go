package handover

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// optionalMark ends the wire name of an optional field or part. It lets an earlier release skip a name that it does not know.
const optionalMark = "?"

// The options of a struct tag.
const (
	optionOptional = "optional"
	optionRetired  = "retired"
	optionInline   = "inline"
)

// tag is a parsed `handover:"name,option"`.
type tag struct{ name, option string }

func parseTag(raw reflect.StructTag) (tag, error) {
	name, option, _ := strings.Cut(raw.Get("handover"), ",")
	switch {
	case !slices.Contains([]string{"", optionOptional, optionRetired, optionInline}, option):
		return tag{}, fmt.Errorf("unknown tag option %q", option)
	case strings.HasSuffix(name, optionalMark):
		return tag{}, fmt.Errorf("wire name %q ends in %q", name, optionalMark)
	case option == optionInline && name != "":
		return tag{}, fmt.Errorf("an inline struct cannot have the wire name %q", name)
	}
	return tag{name, option}, nil
}

func (t tag) wireName() string {
	if t.option == optionOptional {
		return t.name + optionalMark
	}
	return t.name
}

// field is a transferred field of a struct, or of a struct that is inlined in it.
type field struct {
	tag
	index []int
}

func (f *field) of(record reflect.Value) reflect.Value { return open(record.FieldByIndex(f.index)) }

// layout maps a struct type to a record.
type layout struct {
	fields  []*field
	written []*field // all but the retired ones
	byName  map[string]*field
	err     error
}

var layouts sync.Map // of reflect.Type to *layout

func layoutOf(t reflect.Type) *layout {
	if l, ok := layouts.Load(t); ok {
		return l.(*layout)
	}
	l := &layout{byName: make(map[string]*field, t.NumField())}
	l.err = l.add(t, nil)
	layouts.Store(t, l)
	return l
}

func (l *layout) add(t reflect.Type, outer []int) error {
	for i := range t.NumField() {
		if err := l.addField(t.Field(i), append(slices.Clip(outer), i)); err != nil {
			return fmt.Errorf("field %s: %w", t.Field(i).Name, err)
		}
	}
	return nil
}

func (l *layout) addField(x reflect.StructField, index []int) error {
	t, err := parseTag(x.Tag)
	switch {
	case err != nil:
		return err
	case t.name == "-", t == tag{} && stays(x.Type):
		return nil
	case t.option == optionInline && x.Type.Kind() != reflect.Struct:
		return fmt.Errorf("%v is not a struct and cannot be inline", x.Type)
	case t.option == optionInline:
		return l.add(x.Type, index)
	case t.name == "":
		t.name = x.Name
	}
	if l.byName[t.name] != nil && t.name != "_" {
		return fmt.Errorf("wire name %q is used twice", t.name)
	}
	f := &field{t, index}
	l.byName[t.name] = f
	l.fields = append(l.fields, f)
	if t.option != optionRetired {
		l.written = append(l.written, f)
	}
	return nil
}

// match returns the field for each name of a received record, or nil where there is none. The error lists the required fields that
// only one side has.
func (l *layout) match(names []string) ([]*field, error) {
	own := make([]*field, len(names))
	var problems []string
	for i, wireName := range names {
		name, optional := strings.CutSuffix(wireName, optionalMark)
		if own[i] = l.byName[name]; own[i] == nil && !optional {
			problems = append(problems, fmt.Sprintf("unknown field %q", name))
		}
	}
	for _, f := range l.fields {
		if f.option == "" && !slices.Contains(own, l.byName[f.name]) {
			problems = append(problems, fmt.Sprintf("missing field %q", f.name))
		}
	}
	if problems != nil {
		return own, fmt.Errorf("%w: %s", ErrSchema, strings.Join(problems, ", "))
	}
	return own, nil
}
