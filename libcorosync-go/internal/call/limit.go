package call

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// ownFileLimit explains an EMFILE of this process, and returns "" for other errors. The daemon refuses a connection with the
// same errno, which connect(2) itself never returns.
func ownFileLimit(err error) string {
	_, local := errors.AsType[*fs.PathError](err)
	if e, ok := errors.AsType[*os.SyscallError](err); ok {
		local = e.Syscall != "connect"
	}
	var limit syscall.Rlimit
	if !local || !errors.Is(err, syscall.EMFILE) || syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return ""
	}
	return fmt.Sprintf("too many open files: the limit of this process is %d (RLIMIT_NOFILE)", limit.Cur)
}
