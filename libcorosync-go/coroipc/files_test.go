package coroipc

import (
	"slices"
	"time"
)

func newFiles(before []string) []string {
	return slices.DeleteFunc(files(), func(path string) bool { return slices.Contains(before, path) })
}

// leftFiles returns the new files that stay. Other processes have such files too, for the duration of a handshake.
func leftFiles(before []string) []string {
	left := newFiles(before)
	for end := time.Now().Add(5 * time.Second); len(left) > 0 && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
		now := files()
		left = slices.DeleteFunc(left, func(path string) bool { return !slices.Contains(now, path) })
	}
	return left
}
