package nozzle

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/component"
)

func TestMain(m *testing.M) {
	if os.Args[0] == component.Launcher {
		os.Exit(component.Launch(os.Args))
	}
	m.Run()
}

func TestRunScript(t *testing.T) {
	for _, c := range []struct {
		text, want string
		timeout    time.Duration
	}{
		{"echo done", "done\n<nil>", time.Minute},
		{"seq 10000 >&2; exit 3", "10000\nexit status 3", time.Minute},
		{"yes", "killed after 200ms", 200 * time.Millisecond},
	} {
		path := filepath.Join(t.TempDir(), "a;$(b)")
		if err := os.WriteFile(path, []byte(c.text), 0o700); err != nil {
			t.Fatal(err)
		}
		output, err := runScript(path, c.timeout)
		if got := fmt.Sprintf("%s%v", output, err); !strings.HasSuffix(got, c.want) || len(output) > maxOutput {
			t.Errorf("%s: got %q", c.text, got)
		}
	}
}
