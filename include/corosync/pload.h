/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The pload interface of corosync 1.x generates message load on the ring for
 * benchmarks. Upstream 3.1 daemons in the ring exit when a run ends. Link with
 * -lpload. See corosync/corotypes.h for the rules on handles, threads and
 * connection loss.
 */
#ifndef COROSYNC_PLOAD_H_DEFINED
#define COROSYNC_PLOAD_H_DEFINED

#include <sys/types.h>
#include <netinet/in.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t pload_handle_t;

/** Errors; the values are those of cs_error_t, except for the last three. */
typedef enum {
	PLOAD_OK = 1,
	PLOAD_ERR_LIBRARY = 2,
	PLOAD_ERR_TIMEOUT = 5,
	PLOAD_ERR_TRY_AGAIN = 6,
	PLOAD_ERR_INVALID_PARAM = 7,
	PLOAD_ERR_NO_MEMORY = 8,
	PLOAD_ERR_BAD_HANDLE = 9,
	PLOAD_ERR_ACCESS = 11,
	PLOAD_ERR_NOT_EXIST = 12,
	PLOAD_ERR_EXIST = 14,
	PLOAD_ERR_NOT_SUPPORTED = 20,
	PLOAD_ERR_SECURITY = 29,
	PLOAD_ERR_TOO_MANY_GROUPS = 30
} pload_error_t;

/** A placeholder; the service has no callbacks. */
typedef struct {
	int callback;
} pload_callbacks_t;

/**
 * Connects to the pload service.
 *
 * @param handle Receives the new handle.
 * @param callbacks Ignored; may be NULL.
 * @retval PLOAD_ERR_TRY_AGAIN The daemon is not running or not ready yet.
 */
pload_error_t pload_initialize(
	pload_handle_t *handle,
	pload_callbacks_t *callbacks);

/**
 * Closes the connection.
 *
 * @retval PLOAD_ERR_BAD_HANDLE The handle is invalid.
 */
pload_error_t pload_finalize(
	pload_handle_t handle);

/**
 * Gets a descriptor that reports a hangup when the daemon exits.
 *
 * @param fd Receives the descriptor.
 * @retval PLOAD_ERR_BAD_HANDLE The handle is invalid.
 */
pload_error_t pload_fd_get(
	pload_handle_t handle,
	int *fd);

/**
 * Starts a load run. Every node sends the messages and logs the elapsed time.
 *
 * @param code Ignored.
 * @param msg_count The number of messages per node.
 * @param msg_size The message size in bytes.
 * @retval PLOAD_ERR_TRY_AGAIN The ring cannot accept messages now, or the
 *   partition is not quorate.
 * @retval PLOAD_ERR_BAD_HANDLE The handle is invalid.
 */
pload_error_t pload_start(
	pload_handle_t handle,
	unsigned int code,
	unsigned int msg_count,
	unsigned int msg_size);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_PLOAD_H_DEFINED */
