package call

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestOwnFileLimitIsNotBlamedOnTheDaemon(t *testing.T) {
	for operation, want := range map[string]string{"connect": "connection limit", "socket": "RLIMIT_NOFILE"} {
		err := Failed(os.NewSyscallError(operation, syscall.EMFILE), connecting(nil), "cpg: connect")
		if !strings.Contains(err.Error(), want) || !errors.Is(err, syscall.EMFILE) {
			t.Errorf("%s: %v", operation, err)
		}
	}
}
