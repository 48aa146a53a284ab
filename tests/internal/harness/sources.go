package harness

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// Top is the root directory of the module, and Package the directory of this test in it.
var Top, Package = func() (string, string) {
	start, _ := os.Getwd() // without a module, the first build reports the error
	top := start
	for top != filepath.Dir(top) && !exists(top+"/go.mod") {
		top = filepath.Dir(top)
	}
	return top, "." + strings.TrimPrefix(start, top)
}()

// DependOnSources makes a cached result of this test package invalid when any source file changes. The go command sees only
// the files that the test process itself opens, and only while tests run, so a call from TestMain is too early.
var DependOnSources = sync.OnceValue(func() error {
	_, err := hashSources(os.DirFS(Top))
	return err
})

// hashSources reads every file that a build can depend on.
func hashSources(tree fs.FS) ([]byte, error) {
	hash := sha256.New()
	for _, root := range strings.Fields("go.mod go.sum Makefile corosync.conf.example daemon include lcr libcorosync-go packaging tests") {
		err := fs.WalkDir(tree, root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() || strings.HasSuffix(path, "_test.go") {
				return err
			}
			content, err := fs.ReadFile(tree, path)
			hash.Write(fmt.Appendf(nil, "%q %x\n", path, sha256.Sum256(content)))
			return err
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // other modules can use tests/netns too
			return nil, err
		}
	}
	return hash.Sum(nil), nil
}
