package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"strings"
)

// concurrentPackages returns the packages that use goroutines, in their code or in their tests.
func concurrentPackages(patterns []string) ([]string, error) {
	out, err := exec.Command("go", append([]string{"list", "-f", "{{.ImportPath}} {{.Dir}}"}, patterns...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []string
	for line := range strings.Lines(string(out)) {
		path, dir, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		names, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			if usesGoroutines(file) {
				packages = append(packages, path)
				break
			}
		}
	}
	if len(packages) == 0 {
		return nil, fmt.Errorf("no package of %v uses goroutines", patterns)
	}
	return packages, nil
}

// usesGoroutines reports whether a file starts goroutines, synchronizes with them, or runs a daemon in its own process.
func usesGoroutines(file *ast.File) bool {
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.GoStmt, *ast.ChanType:
			return true
		case *ast.SelectorExpr:
			if pkg, ok := node.X.(*ast.Ident); ok && node.Sel.Name == "AfterFunc" && (pkg.Name == "time" || pkg.Name == "context") {
				return true
			}
		case *ast.ImportSpec:
			if path := strings.Trim(node.Path.Value, `"`); path == "sync" || path == "sync/atomic" || strings.HasSuffix(path, "/tests/onenode") {
				return true
			}
		}
	}
	return false
}
