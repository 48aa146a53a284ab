package main

// The linker redirects these calls of the Go runtime to threads.c. That works with every Go release.
// The build tag patchedruntime says that package overlay has patched the runtime; see unpatched.c for the other case.

/*
#cgo CFLAGS: -D_GNU_SOURCE -Wall
#cgo patchedruntime CFLAGS: -DPATCHED_RUNTIME
#cgo LDFLAGS: -Wl,--wrap=pthread_create -Wl,--wrap=pthread_getattr_np -Wl,--wrap=malloc -Wl,--wrap=free -ldl
#include "host.h"
*/
import "C"

import "runtime"

// Calls are short, so one processor is enough. Each further one costs threads.
func init() { runtime.GOMAXPROCS(1) }
