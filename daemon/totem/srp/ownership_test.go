package srp

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// parts lists the types of which each part of Machine consists.
var parts = [][]string{
	{"ordering", "sortQueue", "item", "safety"},
	{"membership"},
	{"recoveryState", "recoverySource"},
	{"flowState", "flowControl", "window", "budget", "tokenFirst", "milestone"},
	{"sliceState", "partialFrame"},
	{"backoff"},
	{"capability"}, {"forecast"}, {"bufferPool"}, {"tokenStats"}, {"warnings"}, {"retransmitLog"},
}

// importedReaders are the methods of imported types that are known to change nothing. Loading the imports would take seconds.
var importedReaders = []string{"Add", "Sub", "Next", "Prev", "LT", "LTE"}

// ownership finds the code that may change a part from outside. It does not follow a slice that is copied to a variable or
// passed to a function.
type ownership struct {
	info   types.Info
	partOf map[types.Object]string // of types and their fields
	inside string                  // the part to which the current declaration belongs
}

func (o *ownership) foreign(obj types.Object) bool {
	return o.partOf[obj] != "" && o.partOf[obj] != o.inside
}

// typeName returns the named type of an expression, or the one to which it points.
func (o *ownership) typeName(e ast.Expr) types.Object {
	t := o.info.TypeOf(e)
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if named, ok := t.(*types.Named); ok {
		return named.Obj()
	}
	return nil
}

// foreignField reports whether e is a field of another part, or lies within one.
func (o *ownership) foreignField(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return o.foreign(o.info.Uses[e.Sel]) || o.foreignField(e.X)
	case *ast.IndexExpr:
		return o.foreignField(e.X)
	case *ast.SliceExpr:
		return o.foreignField(e.X)
	case *ast.StarExpr:
		return o.foreignField(e.X)
	}
	return false
}

// foreignTarget reports whether an assignment to e changes or replaces another part.
func (o *ownership) foreignTarget(e ast.Expr) bool {
	_, variable := e.(*ast.Ident)
	_, pointer := o.info.TypeOf(e).(*types.Pointer)
	return o.foreignField(e) || !variable && !pointer && o.inside != "New" && o.foreign(o.typeName(e))
}

func (o *ownership) mayChangeReceiver(method *ast.Ident) bool {
	f, ok := o.info.Uses[method].(*types.Func)
	if !ok {
		return !slices.Contains(importedReaders, method.Name)
	}
	_, pointer := f.Signature().Recv().Type().(*types.Pointer)
	return pointer
}

func (o *ownership) violates(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Ident:
		return n.Name == "Machine" && o.inside != "" && o.inside != "New"
	case *ast.AssignStmt:
		return slices.ContainsFunc(n.Lhs, o.foreignTarget)
	case *ast.RangeStmt:
		return o.foreignField(n.Key) || o.foreignField(n.Value)
	case *ast.IncDecStmt:
		return o.foreignField(n.X)
	case *ast.UnaryExpr:
		return n.Op == token.AND && o.foreignField(n.X)
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.SelectorExpr); ok {
			receiver := o.typeName(f.X)
			return o.foreignField(f.X) && o.mayChangeReceiver(f.Sel) || o.foreign(receiver) && receiver.Name() == "sortQueue"
		}
		return slices.Contains([]string{"append", "clear", "copy"}, types.ExprString(n.Fun)) && o.foreignField(n.Args[0])
	}
	return false
}

// enter notes the part to which a type, method or constructor belongs. New alone may assign whole parts.
func (o *ownership) enter(n ast.Node) {
	switch n := n.(type) {
	case *ast.TypeSpec:
		o.inside = o.partOf[o.info.Defs[n.Name]]
	case *ast.FuncDecl:
		switch {
		case n.Recv != nil:
			o.inside = o.partOf[o.typeName(n.Recv.List[0].Type)]
		case n.Name.Name == "New":
			o.inside = "New"
		case strings.HasPrefix(n.Name.Name, "new") && n.Type.Results != nil:
			o.inside = o.partOf[o.typeName(n.Type.Results.List[0].Type)]
		}
	}
}

// ownershipViolations returns their positions in the package, to which extra is added as extra.go.
func ownershipViolations(t *testing.T, extra string) (found []string) {
	t.Helper()
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	fset, sources := token.NewFileSet(), map[string]any{"extra.go": "package srp;" + extra}
	var files []*ast.File
	for _, name := range append(names, "extra.go") {
		file, err := parser.ParseFile(fset, name, sources[name], parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	o := ownership{partOf: map[types.Object]string{}, info: types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
	}}
	pkg, _ := (&types.Config{Error: func(error) {}}).Check("srp", fset, files, &o.info) // the imports are missing
	for _, part := range parts {
		for _, name := range part {
			obj := pkg.Scope().Lookup(name)
			if obj == nil {
				t.Fatalf("no type %s", name)
			}
			o.partOf[obj] = part[0]
			for field := range obj.Type().Underlying().(*types.Struct).Fields() {
				o.partOf[field] = part[0]
			}
		}
	}
	for _, file := range files {
		for _, decl := range file.Decls {
			o.inside = ""
			for n := range ast.Preorder(decl) {
				if o.enter(n); o.violates(n) {
					at := fset.Position(n.Pos())
					found = append(found, fmt.Sprintf("%s:%d", at.Filename, at.Line))
				}
			}
		}
	}
	return found
}

func TestPartsOwnTheirState(t *testing.T) {
	for _, at := range ownershipViolations(t, "") {
		t.Errorf("%s: a part is changed outside its methods, or refers to Machine", at)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Machine]()) {
		if field.Anonymous {
			t.Errorf("Machine embeds %s", field.Name)
		}
	}
}

func TestOwnershipViolationsAreFound(t *testing.T) {
	lines := []string{
		"func (m *Machine) _() { m.order.aru = m.order.high }",
		"func (m *Machine) _() { m.flow.window.duplicates++ }",
		"func (m *Machine) _() { _ = &m.recovery.commit }",
		"func (m *Machine) _() { m.members.ring.Seq += 4 }",
		"func (m *Machine) _() { m.members.proc[0] = 1 }",
		"func (m *Machine) _() { m.members.proc.add(1) }",
		"func (m *Machine) _() { m.recovery.commit.Parse(nil) }",
		"func (m *Machine) _() { clear(m.order.saved[1:]) }",
		"func (m *Machine) _() { m.flow = flowState{} }",
		"func (m *Machine) _() { o := &m.order; o.tokenHeld = true }",
		"func (m *Machine) _() { q := m.order.regular; q.release(m.order.aru) }",
		"func (m *Machine) _() { m.order.message(Gather, m.order.aru).resent = true }",
		"func (m *Machine) _() { for m.order.aruCount = range 2 {} }",
		"func (r *recoveryState) _(o *ordering) { o.aru = r.oldARU }",
		"func (o *ordering) _(m *Machine) {}",
	}
	found := ownershipViolations(t, strings.Join(lines, "\n"))
	for i, line := range lines {
		if !slices.Contains(found, fmt.Sprintf("extra.go:%d", i+1)) {
			t.Errorf("not found: %s", line)
		}
	}
}
