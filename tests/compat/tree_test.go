package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

const modulePrefix = "github.com/corosync-go/corosync/"

// tree is a source tree of this module.
type tree struct {
	dir      string
	released bool
	loaded   map[string]*packages.Package
}

func workingTree(t *testing.T) *tree {
	check(t, harness.DependOnSources())
	return &tree{dir: harness.Top}
}

var check = harness.Must

// glob returns the matching paths, relative to dir.
func glob(t *testing.T, dir string, patterns ...string) []string {
	var paths []string
	for _, pattern := range patterns {
		matches, err := fs.Glob(os.DirFS(dir), pattern)
		check(t, err)
		paths = append(paths, matches...)
	}
	return paths
}

// run runs a command in the tree and returns its standard output.
func (tr *tree) run(t *testing.T, argv ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Stderr = tr.dir, &stderr
	cmd.Env = append(cmd.Environ(), release.BuildEnv...)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return string(out)
}

func inModule(path string) bool { return strings.HasPrefix(path, modulePrefix) }

// load returns the packages of the tree and their dependencies by import path. It type-checks the source, which is much
// faster than compiling a release. The architecture is fixed because constants may depend on it.
func (tr *tree) load(t *testing.T) map[string]*packages.Package {
	t.Helper()
	if tr.loaded != nil {
		return tr.loaded
	}
	roots, err := packages.Load(&packages.Config{
		Mode:      packages.LoadAllSyntax,
		Dir:       tr.dir,
		Env:       append(append(os.Environ(), release.BuildEnv...), "GOOS=linux", "GOARCH=amd64"),
		ParseFile: tr.parse,
	}, "./...")
	check(t, err)
	all := map[string]*packages.Package{}
	for p := range packages.Postorder(roots) {
		for _, err := range p.Errors {
			if inModule(p.PkgPath) || err.Kind != packages.TypeError {
				t.Fatal(err)
			}
		}
		all[p.PkgPath] = p
	}
	tr.loaded = all
	return all
}

// parse drops the function bodies of dependencies to save time. load ignores the resulting unused imports.
func (tr *tree) parse(fset *token.FileSet, name string, src []byte) (*ast.File, error) {
	file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
	if err == nil && !strings.HasPrefix(name, tr.dir) {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok {
				f.Body = nil
			}
		}
	}
	return file, err
}
