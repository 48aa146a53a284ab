package coroipc

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

func newFiles(before []string) []string {
	return slices.DeleteFunc(files(), func(path string) bool { return slices.Contains(before, path) })
}

// leftFiles returns the new files that stay. Other processes have such files too, for the duration of a handshake.
func leftFiles(before []string) []string {
	left := newFiles(before)
	_ = await.Poll(5*time.Second, await.True("", func() bool { // the caller reports what is left
		now := files()
		left = slices.DeleteFunc(left, func(path string) bool { return !slices.Contains(now, path) })
		return len(left) == 0
	}))
	return left
}
