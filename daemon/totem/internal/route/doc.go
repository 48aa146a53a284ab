// Package route orders the members of a ring by their round-trip times, so that the token takes a short way.
// docs/token-shortcuts.md has the design. The package is pure: its caller passes the time and the path monitor.
package route
