//go:build 386 || arm || mips || mipsle

package cabi

// Shared memory and messages have the layouts of 64-bit C programs. The compiler prints this text.
var _ int = "corosync needs a 64-bit architecture, such as amd64, arm64, ppc64le or s390x"
