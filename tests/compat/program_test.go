package compat

import (
	"go/ast"
	"go/constant"
	"go/types"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/types/typeutil"
)

// program is the code of this module that is reachable from the main function of a corosync command.
// A flag or a metric that is still declared but no longer used is not part of it.
type program struct {
	name  string
	decls map[types.Object]declaration
}

// declaration is a package-level function, method, variable, constant or type.
type declaration struct {
	*types.Info
	object types.Object
	syntax ast.Node
}

func (tr *tree) declarations(t *testing.T) map[types.Object]declaration {
	all := map[types.Object]declaration{}
	for _, p := range tr.load(t) {
		if !inModule(p.PkgPath) {
			continue
		}
		for _, file := range p.Syntax {
			ast.Inspect(file, func(n ast.Node) bool {
				names := declaredNames(n)
				for _, name := range names {
					if obj := p.TypesInfo.Defs[name]; obj != nil {
						all[obj] = declaration{p.TypesInfo, obj, n}
					}
				}
				return names == nil
			})
		}
	}
	return all
}

func declaredNames(n ast.Node) []*ast.Ident {
	switch n := n.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{n.Name}
	case *ast.TypeSpec:
		return []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		return n.Names
	}
	return nil
}

func (tr *tree) programs(t *testing.T) []program {
	mains := map[string]types.Object{}
	for _, p := range tr.load(t) {
		if name := path.Base(p.PkgPath); p.Name == "main" && strings.HasPrefix(name, "corosync") {
			mains[name] = p.Types.Scope().Lookup("main")
		}
	}
	all := tr.declarations(t)
	var list []program
	for name, main := range mains {
		// A tool that calls another, as corosync-blackbox calls cmapctl, does not offer that tool's interface.
		own := maps.Clone(all)
		maps.DeleteFunc(own, func(obj types.Object, _ declaration) bool {
			_, tool, _ := strings.Cut(obj.Pkg().Path(), "/cmd/internal/")
			other := mains["corosync-"+tool]
			return other != nil && other != main
		})
		p := program{name, map[types.Object]declaration{}}
		p.reach(main, own)
		list = append(list, p)
	}
	return list
}

func (p program) reach(obj types.Object, all map[types.Object]declaration) {
	d, ok := all[obj]
	if _, seen := p.decls[obj]; seen || !ok {
		return
	}
	p.decls[obj] = d
	for id := range within[*ast.Ident](d.syntax) {
		p.reach(d.Uses[id], all)
	}
	if named, ok := obj.Type().(*types.Named); ok {
		for m := range named.Methods() { // may be called through an interface
			p.reach(m, all)
		}
	}
}

// within yields the nodes of type N under root.
func within[N ast.Node](root ast.Node) iter.Seq[N] {
	return func(yield func(N) bool) {
		for n := range ast.Preorder(root) {
			if n, ok := n.(N); ok && !yield(n) {
				return
			}
		}
	}
}

// find yields the nodes of type N in a program, with their declarations.
func find[N ast.Node](p program) iter.Seq2[declaration, N] {
	return func(yield func(declaration, N) bool) {
		for _, d := range p.decls {
			for n := range within[N](d.syntax) {
				if !yield(d, n) {
					return
				}
			}
		}
	}
}

// calls yields the calls of the functions whose full name ends in one of the suffixes.
func (p program) calls(suffixes ...string) iter.Seq2[declaration, *ast.CallExpr] {
	return func(yield func(declaration, *ast.CallExpr) bool) {
		for d, call := range find[*ast.CallExpr](p) {
			name := d.callee(call)
			if slices.ContainsFunc(suffixes, func(s string) bool { return strings.HasSuffix(name, s) }) && !yield(d, call) {
				return
			}
		}
	}
}

// callers yields the calls of a function.
func (p program) callers(f declaration) iter.Seq2[declaration, *ast.CallExpr] {
	return p.calls(f.object.(*types.Func).FullName())
}

// callee returns a name such as "(*net/http.ServeMux).Handle", or "" for a dynamic call.
func (d declaration) callee(call *ast.CallExpr) string {
	if f := typeutil.StaticCallee(d.Info, call); f != nil {
		return f.FullName()
	}
	return ""
}

// parameter returns the position of e among the parameters of the declared function, or -1.
func (d declaration) parameter(e ast.Expr) int {
	id, _ := e.(*ast.Ident)
	v, _ := d.Uses[id].(*types.Var)
	if f, ok := d.object.(*types.Func); ok {
		return slices.Index(slices.Collect(f.Signature().Params().Variables()), v)
	}
	return -1
}

// constants returns the values of the outermost constant string expressions under the given expressions.
func (d declaration) constants(exprs ...ast.Expr) []string {
	var values []string
	for _, root := range exprs {
		if root == nil {
			continue
		}
		ast.Inspect(root, func(n ast.Node) bool {
			e, _ := n.(ast.Expr)
			if s := d.text(e); s != "" {
				values = append(values, s)
			}
			return d.Types[e].Value == nil
		})
	}
	return values
}

// text returns the value of a constant string expression, or "".
func (d declaration) text(e ast.Expr) string {
	if v := d.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return ""
}

// field returns the value of a keyed field of a struct literal, or nil.
func field(lit *ast.CompositeLit, name string) ast.Expr {
	for _, e := range lit.Elts {
		if kv, ok := e.(*ast.KeyValueExpr); ok && types.ExprString(kv.Key) == name {
			return kv.Value
		}
	}
	return nil
}

// perProgram applies an extractor to every program and prefixes its entries with the program's name.
func perProgram(t *testing.T, tr *tree, extract func(program) []string) []string {
	var entries []string
	for _, p := range tr.programs(t) {
		for _, entry := range extract(p) {
			entries = append(entries, strings.TrimSpace(p.name+" "+entry))
		}
	}
	return entries
}
