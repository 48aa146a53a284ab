// Package qemu runs the virtual machines of tests/vm and tests/platforms, and caches their base systems.
package qemu
