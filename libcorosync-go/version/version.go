package version

import (
	_ "embed"
	"fmt"
	"os"
	"reflect"
	"runtime/debug"
	"strings"
)

//go:embed VERSION
var number string

// commit is set by the linker, for builds outside a git work tree.
var commit string

// Number returns the number of the release, such as "0.4.0". A commit between two releases has the later number.
func Number() string { return strings.TrimSpace(number) }

// Upstream returns the release of upstream corosync whose interfaces are provided. pcs and crmsh select features by it.
func Upstream() string { return "3.2.0" }

// Commit returns the abbreviated commit, with "+changes" for a modified work tree. After go install, and in another
// module's executable, it is the module version. It is empty if the build recorded neither.
func Commit() string {
	if info, ok := debug.ReadBuildInfo(); ok && commit == "" {
		return recorded(info)
	}
	return commit
}

func recorded(info *debug.BuildInfo) string {
	type marker struct{}
	for _, dep := range info.Deps {
		if strings.HasPrefix(reflect.TypeFor[marker]().PkgPath(), dep.Path+"/") {
			return dep.Version
		}
	}
	name, changed := strings.TrimPrefix(info.Main.Version, "(devel)"), ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			name = s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = "+changes"
		}
	}
	return name + changed
}

// String returns the number, followed by the commit in parentheses if that is known.
func String() string {
	if c := Commit(); c != "" && c != "v"+Number() {
		return Number() + " (" + c + ")"
	}
	return Number()
}

// HandleFlag prints the version of a command and exits, if the first argument of the process is --version.
func HandleFlag(command string) {
	if len(os.Args) > 1 && os.Args[1] == "--version" {
		fmt.Println(command, "version", String())
		os.Exit(0)
	}
}
