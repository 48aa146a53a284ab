package bundled

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Standard is the path of the module that stands for Go's runtime and standard library.
const Standard = "stdlib"

// Module is a module that a binary contains.
type Module struct {
	Path, Version string
	// Notices are the legal files that apply to the linked code, sorted by name.
	Notices []Notice
}

// Notice is a licence, a NOTICE file or a patent grant.
type Notice struct {
	Name string // relative to the module's root
	Text string
}

// Inventory collects the modules of several binaries. The zero value is empty.
type Inventory struct {
	// available has all legal files of each module, and used those that apply to an added binary.
	available map[release][]Notice
	used      map[release]map[string]Notice
}

type release struct{ path, version string }

// Add records the modules of a file, and returns them without their notices. Only Go binaries have any.
func (in *Inventory) Add(content []byte) ([]Module, error) {
	if !bytes.HasPrefix(content, []byte(elf.ELFMAG)) {
		return nil, nil
	}
	info, err := buildinfo.Read(bytes.NewReader(content))
	if err != nil {
		return nil, nil //nolint:nilerr // compiled from C
	}
	modules := []Module{{Path: Standard, Version: "v" + strings.TrimPrefix(info.GoVersion, "go")}}
	for _, dep := range info.Deps {
		dep = cmp.Or(dep.Replace, dep)
		modules = append(modules, Module{Path: dep.Path, Version: dep.Version})
	}
	for _, m := range modules {
		if err := in.use(release{m.Path, m.Version}, content); err != nil {
			return nil, fmt.Errorf("%s: %w", m.Path, err)
		}
	}
	return modules, nil
}

// use records the files in a module's root, and those of each directory from which the binary names a source file.
func (in *Inventory) use(r release, binary []byte) error {
	if in.used == nil {
		in.available, in.used = map[release][]Notice{}, map[release]map[string]Notice{}
	}
	if in.used[r] == nil {
		dir, err := sourceDir(r.path)
		if err != nil {
			return err
		}
		if in.available[r], err = readNotices(os.DirFS(dir)); err != nil {
			return err
		}
		in.used[r] = map[string]Notice{}
	}
	for _, n := range in.available[r] {
		if dir := path.Dir(n.Name); dir == "." || namesSourceIn(binary, r, dir) {
			in.used[r][n.Name] = n
		}
	}
	return nil
}

// namesSourceIn searches the file names of stack traces, which a stripped binary keeps. A package path matches too.
func namesSourceIn(binary []byte, r release, dir string) bool {
	return bytes.Contains(binary, []byte(r.path+"@"+r.version+"/"+dir+"/")) || bytes.Contains(binary, []byte(r.path+"/"+dir+"/"))
}

// Modules returns those of all added binaries, sorted by path.
func (in *Inventory) Modules() []Module {
	var modules []Module
	for r, notices := range in.used {
		modules = append(modules, Module{r.path, r.version,
			slices.SortedFunc(maps.Values(notices), func(a, b Notice) int { return cmp.Compare(a.Name, b.Name) })})
	}
	slices.SortFunc(modules, func(a, b Module) int { return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Version, b.Version)) })
	return modules
}

// legalFile matches only names that go mod vendor copies, so that both sources give the same result.
var legalFile = regexp.MustCompile(`^(LICENSE|COPYING|COPYRIGHT|NOTICE|PATENTS)`)

func readNotices(module fs.FS) (notices []Notice, err error) {
	err = fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !legalFile.MatchString(entry.Name()) || path.Ext(name) == ".go" {
			return err
		}
		text, err := fs.ReadFile(module, name)
		notices = append(notices, Notice{name, string(text)})
		return err
	})
	return notices, err
}

func sourceDir(module string) (string, error) {
	if module == Standard {
		// Distributions remove the LICENSE of GOROOT. This module of the standard library has the same one.
		root, err := goOutput("env", "GOROOT")
		return filepath.Join(root, "src/vendor/golang.org/x/crypto"), err
	}
	mod, err := goOutput("env", "GOMOD")
	if err != nil {
		return "", err
	}
	vendor := filepath.Join(filepath.Dir(mod), "vendor")
	if _, err := os.Stat(filepath.Join(vendor, "modules.txt")); err == nil {
		return filepath.Join(vendor, module), nil
	}
	return goOutput("list", "-m", "-f", "{{.Dir}}", module)
}

func goOutput(args ...string) (string, error) {
	cmd := exec.Command(cmp.Or(os.Getenv("GO"), "go"), args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if out = bytes.TrimSpace(out); err == nil && len(out) == 0 {
		err = errors.New("no result; run go mod download")
	}
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return string(out), nil
}
