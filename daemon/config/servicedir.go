package config

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// protectsData matches the lines of a service section without which data is at risk.
var protectsData = regexp.MustCompile(`(?m)^[ \t]*(service[ \t]*\{[ \t]*)?(durable[ \t]*[:=]|name\W+` + ipcmsg.FenceService + `\b)`)

// SkippedServiceFile returns the error for which the daemon skips a file of service.d, or nil.
//
// Upstream 3 does not read that directory, so a README or an editor's swap file must not prevent a start. A file that
// configures fencing or durability is never skipped: its errors are those of the configuration.
func SkippedServiceFile(file string, text []byte) *SyntaxError {
	trial := newLoader(file, nil, icmap.New())
	root, errs := parse(file, text)
	trial.errs = errs
	if trial.serviceFile(root); len(trial.errs) == 0 || protectsData.Match(text) {
		return nil
	}
	return trial.errs[0]
}

// serviceFile loads a file of service.d, where corosync 1.x has service sections too.
func (l *loader) serviceFile(root *section) {
	for i := range root.items {
		if sub := root.items[i].sub; sub != nil && sub.path == "service" {
			l.walk(sub, "")
		}
	}
}

// ServiceFiles returns the paths of the files of service.d that were read, in order; see [Candidate.File].
func (c *Candidate) ServiceFiles() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.env.files)), func(path string) bool { return !inServiceDir(path) })
}

func inServiceDir(path string) bool { return filepath.Base(filepath.Dir(path)) == "service.d" }
