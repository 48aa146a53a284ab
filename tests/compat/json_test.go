package compat

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// jsonFields lists the path and JSON type of every field that a program encodes. Go type names do not appear, so they
// can change. Where several documents of a program have the same field, the occurrences are numbered.
func jsonFields(t *testing.T, tr *tree) []string {
	return perProgram(t, tr, func(p program) []string {
		if p.name == "corosync-lab" {
			return nil // uses JSON only between its own processes
		}
		documents := map[string]types.Type{}
		for d, call := range p.calls("encoding/json.Marshal", "encoding/json.MarshalIndent", "encoding/json.Encoder).Encode") {
			p.encodedTypes(d, call.Args[0], documents)
		}
		for d, lit := range find[*ast.CompositeLit](p) { // values for fields of type any
			f, ok := d.object.Type().(*types.Signature)
			if typ := d.TypeOf(lit); ok && f.Results().String() == "(any)" && strings.Contains(typ.Underlying().String(), "json:") {
				documents[typ.String()] = typ
			}
		}
		var entries []string
		count := map[string]int{}
		for _, typ := range documents {
			for _, entry := range jsonPaths("$", typ, nil) {
				if count[entry]++; count[entry] > 1 {
					entry += fmt.Sprintf(" (%d)", count[entry])
				}
				entries = append(entries, entry)
			}
		}
		return entries
	})
}

// encodedTypes collects the concrete types of e. It follows an interface parameter to the function's callers.
func (p program) encodedTypes(d declaration, e ast.Expr, found map[string]types.Type) {
	if typ := d.TypeOf(e); !types.IsInterface(typ) {
		found[strings.TrimPrefix(typ.String(), "*")] = typ
	} else if i := d.parameter(e); i >= 0 {
		for caller, call := range p.callers(d) {
			if caller != d {
				p.encodedTypes(caller, call.Args[i], found)
			}
		}
	}
}

func jsonPaths(path string, typ types.Type, parents []types.Type) []string {
	if slices.Contains(parents, typ) {
		return []string{path + " recursive"}
	}
	parents = append(parents, typ)
	if m, _, _ := types.LookupFieldOrMethod(typ, true, nil, "MarshalText"); m != nil {
		return []string{path + " string"}
	}
	switch typ := typ.Underlying().(type) {
	case *types.Struct:
		return jsonObject(path, typ, parents)
	case *types.Pointer:
		return jsonPaths(path, typ.Elem(), parents)
	case *types.Map:
		return jsonPaths(path+".*", typ.Elem(), parents)
	case *types.Array:
		return jsonPaths(path+"[]", typ.Elem(), parents)
	case *types.Slice:
		if types.Identical(typ.Elem(), types.Typ[types.Byte]) {
			return []string{path + " base64"}
		}
		return jsonPaths(path+"[]", typ.Elem(), parents)
	case *types.Basic:
		if typ.Info()&types.IsNumeric != 0 {
			return []string{path + " number"}
		}
		return []string{path + " " + typ.Name()}
	}
	return []string{path + " any"}
}

func jsonObject(path string, s *types.Struct, parents []types.Type) []string {
	var entries []string
	for i := range s.NumFields() {
		f := s.Field(i)
		name, options, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		switch {
		case f.Embedded() && name == "":
			entries = append(entries, jsonPaths(path, f.Type(), parents)...)
		case f.Exported() && name != "-":
			member, typ := path+"."+cmp.Or(name, f.Name()), f.Type()
			if strings.Contains(options, "string") {
				typ = types.Typ[types.String]
			}
			entries = append(entries, jsonPaths(member, typ, parents)...)
			if !strings.Contains(options, "omit") {
				entries = append(entries, member+" required")
			}
		}
	}
	return entries
}
