/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * SAM supervises a process from a forked parent. If the process exits or misses
 * a health check, the parent restarts it or exits too. Link with -lsam.
 *
 * There is one instance per process, so no function has a handle. The functions
 * are not thread-safe, except for sam_hc_send, sam_data_store, sam_data_restore
 * and sam_data_getsize, which any thread may call.
 */
#ifndef COROSYNC_SAM_H_DEFINED
#define COROSYNC_SAM_H_DEFINED

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

/** The recovery policy: QUIT or RESTART, optionally OR-ed with the other flags. */
typedef enum {
	SAM_RECOVERY_POLICY_QUIT = 1,		/**< the parent exits too, with the same status */
	SAM_RECOVERY_POLICY_RESTART = 2,	/**< the process restarts by returning from sam_register again */
	SAM_RECOVERY_POLICY_QUORUM = 0x08,	/**< quorum loss counts as a failure; sam_start waits for quorum */
	SAM_RECOVERY_POLICY_QUORUM_QUIT = SAM_RECOVERY_POLICY_QUORUM | SAM_RECOVERY_POLICY_QUIT,
	SAM_RECOVERY_POLICY_QUORUM_RESTART = SAM_RECOVERY_POLICY_QUORUM | SAM_RECOVERY_POLICY_RESTART,
	SAM_RECOVERY_POLICY_CMAP = 0x10,	/**< the state is published in cmap, under resources.process.PID. */
	SAM_RECOVERY_POLICY_CONFDB = 0x10,	/**< the corosync 1.x name of that flag */
} sam_recovery_policy_t;

/** A periodic health check, called in a thread with a small stack. Return 0 if healthy. */
typedef int (*sam_hc_callback_t)(void);

/**
 * Initializes process supervision. Call it before any other SAM function,
 * preferably early in main.
 *
 * @param time_interval The maximum time between calls of sam_hc_send, in
 *   milliseconds. With 0, only process exit is detected.
 * @param recovery_policy The action on failure.
 * @retval CS_ERR_BAD_HANDLE SAM is already initialized.
 * @retval CS_ERR_INVALID_PARAM The policy is invalid.
 * @retval CS_ERR_LIBRARY The policy includes QUORUM or CMAP and the daemon is
 *   not running. Other errors of quorum_initialize and cmap_initialize are also
 *   passed through.
 */
cs_error_t sam_initialize(
	int time_interval,
	sam_recovery_policy_t recovery_policy);

/**
 * Ends supervision in the supervised process. It cannot be restarted.
 *
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called.
 */
cs_error_t sam_finalize(void);

/**
 * Starts health checking. With the QUORUM policy, the call blocks until the
 * partition is quorate.
 *
 * @retval CS_ERR_BAD_HANDLE The process is not registered, or health checking
 *   is already running.
 * @retval CS_ERR_LIBRARY The parent does not respond.
 */
cs_error_t sam_start(void);

/**
 * Suspends health checking until the next sam_start.
 *
 * @retval CS_ERR_BAD_HANDLE Health checking is not running.
 * @retval CS_ERR_LIBRARY The parent does not respond.
 */
cs_error_t sam_stop(void);

/**
 * Sets the warning signal for a failed process. It is sent one interval before
 * SIGKILL.
 *
 * @param warn_signal The signal number. The default is SIGTERM; SIGKILL
 *   disables the warning.
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called, or sam_finalize was.
 * @retval CS_ERR_LIBRARY The parent does not respond.
 */
cs_error_t sam_warn_signal_set(int warn_signal);

/**
 * Forks the supervised process. The caller becomes the supervising parent, and
 * returns only on error. The call returns in the child, and again after each
 * restart. The process should be single-threaded at this point.
 *
 * @param instance_id Receives 1 in the first child, 2 in the second and so on;
 *   may be NULL.
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called, or this is the second call.
 * @retval CS_ERR_LIBRARY A pipe or a process could not be created; see errno.
 */
cs_error_t sam_register(
	unsigned int *instance_id);

/**
 * Sends a heartbeat to the supervising parent.
 *
 * @retval CS_ERR_BAD_HANDLE Health checking is not running.
 * @retval CS_ERR_LIBRARY The parent has exited.
 */
cs_error_t sam_hc_send(void);

/**
 * Registers a health check callback. It replaces explicit calls of sam_hc_send.
 *
 * @param cb Called in a separate thread once per interval; NULL reverts to
 *   sam_hc_send.
 * @retval CS_ERR_BAD_HANDLE The process is not registered, or health checking
 *   is already running.
 * @retval CS_ERR_INVALID_PARAM The interval of sam_initialize is 0, or cb is NULL
 *   and none was registered before.
 * @retval CS_ERR_LIBRARY A pipe or a thread could not be created.
 */
cs_error_t sam_hc_callback_register(sam_hc_callback_t cb);

/**
 * Gets the size of the stored data.
 *
 * @param size Receives the number of bytes, or 0 if nothing is stored.
 * @retval CS_ERR_INVALID_PARAM size is NULL.
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called, or sam_finalize was.
 */
cs_error_t sam_data_getsize(size_t *size);

/**
 * Copies the stored data.
 *
 * @param data Receives the data.
 * @param size The size of the buffer in bytes.
 * @retval CS_ERR_INVALID_PARAM data is NULL, or size is smaller than the stored
 *   data.
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called, or sam_finalize was.
 */
cs_error_t sam_data_restore(
	void *data,
	size_t size);

/**
 * Stores data that survives a restart. The parent keeps it for the next
 * instance of the process.
 *
 * @param data The data; NULL deletes the stored data.
 * @param size Its length in bytes.
 * @retval CS_ERR_NO_MEMORY The process or its parent is out of memory.
 * @retval CS_ERR_BAD_HANDLE sam_initialize was not called, or sam_finalize was.
 * @retval CS_ERR_LIBRARY The parent does not respond.
 */
cs_error_t sam_data_store(
	const void *data,
	size_t size);

/**
 * Marks the process as failed. The parent skips the warning signal, and the
 * state in cmap becomes "failed".
 *
 * @retval CS_ERR_INVALID_PARAM The policy does not include
 *   SAM_RECOVERY_POLICY_CMAP.
 * @retval CS_ERR_BAD_HANDLE The process is not registered, or sam_finalize was called.
 * @retval CS_ERR_LIBRARY The parent does not respond.
 */
cs_error_t sam_mark_failed(void);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_SAM_H_DEFINED */
