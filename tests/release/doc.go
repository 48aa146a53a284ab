// Package release gives tests the sources and the binaries of released commits, taken from the repository's history.
// The results are kept in the user's cache directory and shared between test processes, so treat them as read-only.
package release
