// Package main builds libcorosync-go.so, with patched copies of a few files of the Go runtime where that is possible.
// GOROOT stays as it is.
//
// The patches are for the Go releases and architectures on which they were tested. Anywhere else, or if one does not
// apply or compile, the core gets the unpatched runtime, and a notice says what that changes.
package main
