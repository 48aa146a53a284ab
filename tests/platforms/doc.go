// Package platforms builds and installs the product for other architectures, Go releases and prefixes.
//
// With the build tag vm it also runs it in QEMU guests, which have Debian's kernel, C daemon, tools and client
// libraries of that architecture. Two guests are connected by a socket pair, so nothing reaches the host's network.
//
// The package has tests only.
package platforms
