package handover

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

const (
	module        = "github.com/corosync-go/corosync"
	codec         = module + "/lcr/handover"
	releasedCodec = module + "/daemon/handover" // in 06049e7
)

// owner names a package in the schema. Code that moves to another package keeps its entries.
func owner(pkg *packages.Package) string {
	if strings.HasPrefix(pkg.PkgPath, module+"/daemon/") && strings.HasSuffix(pkg.PkgPath, "/internal/server") {
		return "main"
	}
	return pkg.Name
}

// extractor derives the schema from the source: the calls of State's methods, and the types of their arguments. Unlike a sample of a
// running daemon, that covers every transport, engine and kind of client.
type extractor struct {
	t        *testing.T
	parts    []string            // each with all of its lines
	untagged map[*types.Var]bool // transferred fields without a wire name
}

// product matches the packages that can have transferred state.
var product = []string{"./daemon/...", "./libcorosync-go/...", "./lcr/..."}

// extract returns the schema of some packages, and the fields that lack a wire name.
func extract(t *testing.T, root string, patterns ...string) (schema string, untagged []string) {
	t.Helper()
	pkgs, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedImports | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo,
		Dir:  root, Env: append(os.Environ(), "CGO_ENABLED=0"), BuildFlags: []string{"-buildvcs=false"},
	}, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	x := &extractor{t: t, untagged: map[*types.Var]bool{}}
	for _, pkg := range pkgs {
		if pkg.Imports[codec] == nil && pkg.Imports[releasedCodec] == nil {
			continue
		}
		if len(pkg.Errors) > 0 {
			t.Fatal(pkg.Errors[0])
		}
		for _, file := range pkg.Syntax {
			ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
				if call, ok := n.(*ast.CallExpr); ok {
					x.call(pkg, call, stack)
				}
				return true
			})
		}
	}
	for f := range x.untagged {
		untagged = append(untagged, fmt.Sprintf("%v: %s", pkgs[0].Fset.Position(f.Pos()), f.Name()))
	}
	slices.Sort(untagged)
	slices.Sort(x.parts)
	return strings.Join(slices.Compact(x.parts), ""), untagged
}

func (x *extractor) call(pkg *packages.Package, call *ast.CallExpr, stack []ast.Node) {
	fn := typeutil.StaticCallee(pkg.TypesInfo, call)
	if fn == nil {
		return
	}
	switch strings.TrimPrefix(strings.Replace(fn.FullName(), releasedCodec, codec, 1), "(*"+codec+".State).") {
	case "In":
		x.parts = append(x.parts, partName(pkg, call.Args[0])+"/\tscope\n")
	case "File":
		x.parts = append(x.parts, partName(pkg, call.Args[0])+"\tdescriptor\n")
	case "OptionalFile":
		x.parts = append(x.parts, partName(pkg, call.Args[0])+optionalMark+"\tdescriptor\n")
	case "Optional":
		x.part(pkg, partName(pkg, call.Args[0])+optionalMark, call.Args[1], stack)
	case "Value":
		x.part(pkg, partName(pkg, call.Args[0]), call.Args[1], stack)
	}
}

// partName writes * for what is only known at run time, such as a connection id.
func partName(pkg *packages.Package, e ast.Expr) string {
	if v := pkg.TypesInfo.Types[e].Value; v != nil && v.Kind() == constant.String {
		return owner(pkg) + ":" + constant.StringVal(v)
	}
	if call, ok := e.(*ast.CallExpr); ok && len(call.Args) > 1 {
		return strings.TrimSuffix(partName(pkg, call.Args[0]), "%d") + "*"
	}
	return owner(pkg) + ":*"
}

func (x *extractor) part(pkg *packages.Package, name string, arg ast.Expr, stack []ast.Node) {
	before := len(x.parts)
	switch t := pkg.TypesInfo.TypeOf(arg).Underlying().(type) {
	case *types.Pointer:
		x.parts = append(x.parts, x.describe(name, "", t.Elem()))
	case *types.Interface:
		if t.Empty() {
			x.table(pkg, stack)
			break
		}
		for _, id := range pkg.Types.Scope().Names() {
			if o, ok := pkg.Types.Scope().Lookup(id).(*types.TypeName); ok && types.Implements(types.NewPointer(o.Type()), t) {
				x.parts = append(x.parts, x.describe(name, "", o.Type()))
			}
		}
	}
	if len(x.parts) == before {
		x.t.Fatalf("%v: cannot tell the type of part %s: pass a pointer", pkg.Fset.Position(arg.Pos()), name)
	}
}

// table handles a call in a loop over a literal of names and pointers.
func (x *extractor) table(pkg *packages.Package, stack []ast.Node) {
	for _, n := range stack {
		loop, ok := n.(*ast.RangeStmt)
		if !ok {
			continue
		}
		rows, ok := loop.X.(*ast.CompositeLit)
		if !ok {
			continue
		}
		for _, row := range rows.Elts {
			switch row := row.(type) {
			case *ast.KeyValueExpr:
				x.part(pkg, partName(pkg, row.Key), row.Value, nil)
			case *ast.CompositeLit:
				x.part(pkg, partName(pkg, row.Elts[0]), row.Elts[1], nil)
			}
		}
	}
}

// describe returns a line for each leaf of a type. note precedes the kind of each.
func (x *extractor) describe(path, note string, t types.Type) string {
	if strings.Count(path, ".") > maxDepth {
		x.t.Fatalf("%s: recursive type", path)
	}
	leaf := func(kind string) string { return path + "\t" + note + kind + "\n" }
	if types.NewMethodSet(t).Lookup(nil, "MarshalBinary") != nil {
		return leaf(types.TypeString(t, (*types.Package).Name))
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if types.Unalias(t).String() == "time.Duration" {
			return leaf("duration")
		}
		x.constants(t)
		if types.Unalias(t).String() == module+"/daemon/clock.Instant" {
			return leaf("instant")
		}
		return leaf(types.Typ[u.Kind()].Name())
	case *types.Pointer:
		return x.describe(path+"^", note, u.Elem())
	case *types.Slice:
		if types.Identical(u.Elem(), types.Typ[types.Byte]) {
			return leaf("bytes")
		}
		return x.describe(path+"[]", note, u.Elem())
	case *types.Array:
		return x.describe(fmt.Sprintf("%s[%d]", path, u.Len()), note, u.Elem())
	case *types.Map:
		return x.describe(path+"{key}", note, u.Key()) + x.describe(path+"{}", note, u.Elem())
	case *types.Struct:
		lines := x.fields(path, note, u)
		if len(lines) == 0 {
			return leaf("empty")
		}
		slices.Sort(lines)
		return strings.Join(lines, "")
	}
	x.t.Fatalf("%s: type %v cannot be transferred", path, t)
	return ""
}

func (x *extractor) fields(path, note string, s *types.Struct) (lines []string) {
	for i := range s.NumFields() {
		f := s.Field(i)
		t, err := parseTag(reflect.StructTag(s.Tag(i)))
		inner, isStruct := f.Type().Underlying().(*types.Struct)
		switch {
		case err != nil:
			x.t.Fatalf("%s.%s: %v", path, f.Name(), err)
		case t.name == "-", t == tag{} && processLocal(f.Type()):
		case t.option == optionInline && isStruct:
			lines = append(lines, x.fields(path, note, inner)...)
		case t.name == "":
			x.untagged[f.Origin()] = true
			lines = append(lines, x.describe(path+"."+f.Name(), note, f.Type()))
		case t.option == optionRetired:
			lines = append(lines, x.describe(path+"."+t.name, retired, f.Type()))
		default:
			lines = append(lines, x.describe(path+"."+t.wireName(), note, f.Type()))
		}
	}
	return lines
}

const retired = "retired "

// processLocal is stays for go/types.
func processLocal(t types.Type) bool {
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan, *types.Interface:
		return true
	case *types.Basic:
		return u.Kind() == types.Uintptr || u.Kind() == types.UnsafePointer
	case *types.Pointer:
		return false
	case interface{ Elem() types.Type }:
		return processLocal(u.Elem())
	}
	return false
}

// constants records the values of an enumeration, because its numbers are what is transferred.
func (x *extractor) constants(t types.Type) {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return
	}
	pkg := named.Obj().Pkg()
	for _, id := range pkg.Scope().Names() {
		if c, ok := pkg.Scope().Lookup(id).(*types.Const); ok && types.Identical(c.Type(), t) {
			x.parts = append(x.parts, fmt.Sprintf("const %s.%s\t%s\n", pkg.Name(), id, c.Val().ExactString()))
		}
	}
}
