/* libcman: the calls that have no counterpart in corosync. docs/cman.md lists them. */
#include "cman_parts.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define UNSUPPORTED { return finish_call(ENOSYS); }

EXPORT int cman_barrier_register(cman_handle_t handle, const char *name, int flags, int nodes) UNSUPPORTED
EXPORT int cman_barrier_change(cman_handle_t handle, const char *name, int flags, int arg) UNSUPPORTED
EXPORT int cman_barrier_wait(cman_handle_t handle, const char *name) UNSUPPORTED
EXPORT int cman_barrier_delete(cman_handle_t handle, const char *name) UNSUPPORTED
EXPORT int cman_get_fenceinfo(cman_handle_t handle, int nodeid, uint64_t *fence_time, int *fenced, char *agent) UNSUPPORTED
EXPORT int cman_node_fenced(cman_handle_t handle, int nodeid, uint64_t fence_time, char *agent) UNSUPPORTED
EXPORT int cman_set_dirty(cman_handle_t handle) UNSUPPORTED
EXPORT int cman_set_debuglog(cman_handle_t handle, int subsystems) UNSUPPORTED
