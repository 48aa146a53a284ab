package blackbox

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cmapctl"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Dump is the link to the newest file.
const Dump = "/var/lib/corosync/fdata"

// patience is how long a new file is awaited. The daemon writes 8 MB, and goes on before a slow disk has them.
var patience = 3 * time.Second

// Run executes the tool on the file at path and returns its exit code. A daemon
// that does not answer is reported, and what it left before is printed: that is
// when one wants to see it.
func Run(ctx context.Context, env *tool.Env, services tool.Services, path string, now func() time.Time) int {
	if slices.Contains(env.Args, "--help") { // upstream ignores all arguments
		env.Printf("%s", help)
		return tool.Success
	}
	before, asked := modified(path), false
	for _, key := range []string{"runtime.blackbox.dump_state", "runtime.blackbox.dump_flight_data"} {
		set := *env
		set.Args = []string{"-s", key, "str", fmt.Sprint(now().UnixNano())} // only a changed value triggers a dump
		asked = cmapctl.Run(ctx, &set, services) == tool.Success
	}
	for end := time.Now().Add(patience); asked && modified(path).Equal(before) && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	env.Printf("Dumping the contents of %s\n", path)
	f, err := os.Open(path)
	if err != nil {
		env.Stdout.Flush()
		env.Errorf("[error] %s: %s\n", path, tool.Strerror(cause(err)))
		return tool.Success
	}
	defer f.Close()
	if err := print(env.Stdout, f, time.Local); err != nil {
		env.Stdout.Flush()
		env.Errorf("[error] %s: %s\n", path, err)
	}
	return tool.Success
}

// modified is when the file was written, or nothing if there is none.
func modified(path string) time.Time {
	fi, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return fi.ModTime()
}

func cause(err error) error {
	if p, ok := err.(*os.PathError); ok {
		return p.Err
	}
	return err
}
