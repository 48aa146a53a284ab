package compat

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// The Go API is stored as declarations, one per line, because export data is binary and tied to the toolchain.
//
// All packages are merged into one: libcorosync-go/cpg.Dial becomes Lib_cpg__Dial. apidiff follows aliases only within a
// package, and would otherwise reject a type that moves to another package and leaves an alias. A type that users can
// reach but not name gets an unexported identifier.

func goAPI(t *testing.T, tr *tree) []string {
	w := apiWriter{packages: tr.load(t), declared: map[types.Object]bool{}}
	for _, p := range w.packages {
		for _, name := range p.Types.Scope().Names() {
			if obj := p.Types.Scope().Lookup(name); public(obj) {
				w.declare(obj)
			}
		}
	}
	return w.lines
}

func public(obj types.Object) bool {
	path := obj.Pkg().Path()
	if path == modulePrefix+"tests/release" && obj.Name() == "Latest" {
		return false // changes with every release
	}
	return obj.Exported() && inModule(path) && obj.Pkg().Name() != "main" && !strings.Contains(path+"/", "/internal/")
}

var (
	pathToIdentifier = strings.NewReplacer(modulePrefix, "", "libcorosync-go", "lib", "/", "_", ".", "_", "-", "_")
	identifierToPath = strings.NewReplacer("lib_", "libcorosync-go/", "__", ".", "_", "/")
	mergedPrefix     = regexp.MustCompile(`\b\w+?__`)
	qualifiedName    = regexp.MustCompile(`«([^»]+)»\.(\w+)`)
)

type apiWriter struct {
	packages map[string]*packages.Package
	declared map[types.Object]bool
	lines    []string
}

func (w *apiWriter) add(format string, args ...any) {
	w.lines = append(w.lines, fmt.Sprintf(format, args...))
}

// declare writes an object and the types that it refers to, and returns its identifier.
func (w *apiWriter) declare(obj types.Object) string {
	name := pathToIdentifier.Replace(obj.Pkg().Path()) + "__" + obj.Name()
	if public(obj) {
		name = strings.ToUpper(name[:1]) + name[1:]
	}
	if w.declared[obj] {
		return name
	}
	w.declared[obj] = true
	switch obj := obj.(type) {
	case *types.Const:
		w.declareConst(name, obj)
	case *types.Var:
		w.add("var %s %s", name, w.typeString(obj.Type()))
	case *types.Func:
		w.add("func %s%s {}", name, w.signature(obj))
	case *types.TypeName:
		w.declareType(name, obj.Type())
	}
	return name
}

func (w *apiWriter) declareConst(name string, c *types.Const) {
	basic, value := c.Type().Underlying().(*types.Basic), c.Val().ExactString()
	switch {
	case basic.Info()&types.IsFloat != 0:
		value = "1.0 * " + value // an integer or a fraction
	case basic.Kind() == types.UntypedRune:
		value = `'\x00' + ` + value
	}
	if basic.Info()&types.IsUntyped == 0 {
		name += " " + w.typeString(c.Type())
	}
	w.add("const %s = %s", name, value)
}

func (w *apiWriter) declareType(name string, typ types.Type) {
	switch typ := typ.(type) {
	case *types.Alias:
		w.add("type %s%s = %s", name, w.typeParams(typ.TypeParams()), w.typeString(typ.Rhs()))
	case *types.Named:
		w.add("type %s%s %s", name, w.typeParams(typ.TypeParams()), w.typeString(withoutPrivateFields(typ.Underlying())))
		for m := range typ.Methods() {
			if m.Exported() {
				w.add("func (%s) %s%s {}", w.typeString(m.Signature().Recv().Type()), m.Name(), w.signature(m))
			}
		}
	}
}

// withoutPrivateFields keeps what users of a struct can observe: exported and promoted fields, and comparability.
func withoutPrivateFields(typ types.Type) types.Type {
	s, ok := typ.(*types.Struct)
	if !ok {
		return typ
	}
	fields := slices.DeleteFunc(slices.Collect(s.Fields()), func(f *types.Var) bool { return !f.Exported() && !f.Embedded() })
	if !types.Comparable(s) && types.Comparable(types.NewStruct(fields, nil)) {
		fields = append(fields, types.NewField(token.NoPos, nil, "_", types.NewSlice(types.Typ[types.Int]), false))
	}
	return types.NewStruct(fields, nil)
}

func (w *apiWriter) signature(f *types.Func) string {
	return strings.TrimPrefix(w.typeString(f.Type()), "func")
}

func (w *apiWriter) typeParams(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	var params string
	for p := range list.TypeParams() {
		params += p.Obj().Name() + " " + w.typeString(p.Constraint()) + ","
	}
	return "[" + params + "]"
}

func (w *apiWriter) typeString(typ types.Type) string {
	text := types.TypeString(typ, func(p *types.Package) string { return "«" + p.Path() + "»" })
	return qualifiedName.ReplaceAllStringFunc(text, func(match string) string {
		parts := qualifiedName.FindStringSubmatch(match)
		path, name := parts[1], parts[2]
		if inModule(path) {
			return w.declare(w.packages[path].Types.Scope().Lookup(name))
		}
		w.add("import %s %q", pathToIdentifier.Replace(path), path)
		return pathToIdentifier.Replace(path) + "." + name
	})
}

type importer map[string]*packages.Package

func (i importer) Import(path string) (*types.Package, error) {
	if p := i[path]; p != nil {
		return p.Types, nil
	}
	return nil, fmt.Errorf("the released API uses %s, which the module no longer imports", path)
}

func parseAPI(t *testing.T, tr *tree, lines []string) *types.Package {
	imports := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.HasPrefix(line, "import ") })
	source := strings.Join(slices.Concat([]string{"package api"}, imports, without(lines, imports)), "\n")
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "go-api", source, parser.SkipObjectResolution)
	check(t, err)
	config := types.Config{Importer: importer(tr.load(t)), IgnoreFuncBodies: true}
	api, err := config.Check("api", fset, []*ast.File{file}, nil)
	check(t, err)
	return api
}

func incompatibleAPI(t *testing.T, tr *tree, before, after []string) []string {
	var changes []string
	for _, change := range apidiff.Changes(parseAPI(t, tr, before), parseAPI(t, tr, after)).Changes {
		if !change.Compatible {
			changes = append(changes, mergedPrefix.ReplaceAllStringFunc(change.Message, func(prefix string) string {
				return identifierToPath.Replace(strings.ToLower(prefix))
			}))
		}
	}
	return changes
}
