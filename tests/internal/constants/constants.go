package constants

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"time"
)

// File is the table, relative to the root of the source tree.
const File = "daemon/internal/tuning/tuning.go"

// Constant is one row of the table.
type Constant struct {
	Group, Name, Unit, Reason string
	Value                     int64
}

// String returns the value with its unit.
func (c Constant) String() string {
	if c.Unit == "time.Duration" {
		return strings.Replace(time.Duration(c.Value).String(), "m0s", "min", 1)
	}
	return fmt.Sprint(c.Value, " ", strings.ToLower(strings.Replace(c.Unit, "PerSecond", "per second", 1)))
}

// Read parses the table. A constant without a unit or a reason is an error.
func Read(path string) (table []Constant, err error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, path, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	pkg, err := (&types.Config{Importer: timePackage{}}).Check("tuning", fset, []*ast.File{file}, nil)
	if err != nil {
		return nil, err
	}
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			v := spec.(*ast.ValueSpec)
			name, unit := v.Names[0].Name, types.ExprString(v.Type)
			if v.Type == nil || unit == "int" || len(v.Names) > 1 || !strings.HasPrefix(v.Doc.Text(), name) || group.Doc == nil {
				return nil, fmt.Errorf("%v: %s needs a line of its own, a unit and a comment, in a group with a title", fset.Position(v.Pos()), name)
			}
			value, _ := constant.Int64Val(pkg.Scope().Lookup(name).(*types.Const).Val())
			table = append(table, Constant{strings.TrimSpace(group.Doc.Text()), name, unit, strings.Join(strings.Fields(v.Doc.Text()), " "), value})
		}
	}
	return table, nil
}

// timePackage imports what the table needs of package time, which works without the sources of the standard library.
type timePackage struct{}

func (timePackage) Import(path string) (*types.Package, error) {
	const source = `package time
type Duration int64
const Microsecond, Millisecond, Second, Minute Duration = 1e3, 1e6, 1e9, 60e9`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", source, 0)
	if err != nil {
		return nil, err
	}
	return new(types.Config).Check(path, fset, []*ast.File{file}, nil)
}
