// Package vm tests the installed product in QEMU guests that run Debian's kernel and systemd. It covers what
// network namespaces cannot: the kernel's DLM, GFS2, OCFS2, watchdogs, fencing and hosts with one CPU.
//
// The tests run only with the build tag vm. See docs/testing.md.
package vm
