/* SPDX-License-Identifier: BSD-3-Clause */

/* How a plug-in uses the interfaces of others. corosync-plugin(8) provides these functions. */
#ifndef LCR_IFACT_H_DEFINED
#define LCR_IFACT_H_DEFINED

#include <corosync/hdb.h>

#ifdef __cplusplus
extern "C" {
#endif

/**
 * Finds an interface among the plug-ins in the caller's directory, calls its
 * constructor with `context`, and stores its table. Returns 0, or -1 if no
 * plug-in has that name and version.
 */
int lcr_ifact_reference(hdb_handle_t *handle, const char *name, int version, void **table, void *context);

/** Calls the destructor of the interface. The plug-in stays loaded. */
int lcr_ifact_release(hdb_handle_t handle);

#ifdef __cplusplus
}
#endif

#endif /* LCR_IFACT_H_DEFINED */
