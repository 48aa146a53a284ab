// Package platforms builds and installs the product for other architectures, Go releases and prefixes.
//
// With -tags long it also runs it in QEMU guests, which have Debian's kernel, C daemon, tools and client
// libraries of that architecture. Two guests are connected by a socket pair, so nothing reaches the host's network.
// COROSYNC_VM_CACHE is the directory that keeps their base systems.
//
// The package has tests only.
package platforms
