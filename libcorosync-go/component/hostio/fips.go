package hostio

import "github.com/corosync-go/corosync/libcorosync-go/internal/fips"

// FollowKernelFIPS executes the program again in Go's FIPS 140-3 mode if the kernel is in FIPS mode, unless GODEBUG has a
// fips140 setting. Call it before the program has any effect.
func FollowKernelFIPS() error { return fips.FollowKernel() }
