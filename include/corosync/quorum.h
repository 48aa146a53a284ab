/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The quorum service reports whether the local partition is quorate, and which
 * nodes are its members. Link with -lquorum. See corosync/corotypes.h for the
 * rules on handles, threads, callbacks and connection loss.
 */
#ifndef COROSYNC_QUORUM_H_DEFINED
#define COROSYNC_QUORUM_H_DEFINED

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

/** Which set of callbacks a connection has. */
typedef enum {
	QUORUM_MODEL_V0 = 0,	/**< quorum_notification_fn_t */
	QUORUM_MODEL_V1 = 1,	/**< two callbacks, with full ring ids and lists of joined and left nodes; since 3.1.0 */
} quorum_model_t;

typedef uint64_t quorum_handle_t;

/** Identifies a ring by its representative node and an increasing sequence number. */
struct quorum_ring_id {
	uint32_t nodeid;
	uint64_t seq;
};

/**
 * V0: the quorum or the membership has changed.
 *
 * @param quorate 1 or 0.
 * @param ring_seq The ring sequence number.
 * @param view_list Node ids of the members, in no particular order.
 */
typedef void (*quorum_notification_fn_t)(
	quorum_handle_t handle,
	uint32_t quorate,
	uint64_t ring_seq,
	uint32_t view_list_entries,
	uint32_t *view_list);

/**
 * V1: reports the quorum state of a membership, after its nodelist callback.
 * Without a quorum provider, quorate is 1, the ring id is zero and there are no
 * members.
 */
typedef void (*quorum_v1_quorum_notification_fn_t)(
	quorum_handle_t handle,
	uint32_t quorate,
	struct quorum_ring_id ring_id,
	uint32_t member_list_entries, const uint32_t *member_list);

/**
 * V1: reports a membership change, with the nodes that joined and left. Both
 * lists are empty in the initial notification after quorum_trackstart.
 */
typedef void (*quorum_v1_nodelist_notification_fn_t)(
	quorum_handle_t handle,
	struct quorum_ring_id ring_id,
	uint32_t member_list_entries, const uint32_t *member_list,
	uint32_t joined_list_entries, const uint32_t *joined_list,
	uint32_t left_list_entries, const uint32_t *left_list);

typedef struct {
	quorum_notification_fn_t quorum_notify_fn;
} quorum_callbacks_t;

/** The common prefix of the model structures; model identifies the type. */
typedef struct {
	quorum_model_t model;
} quorum_model_data_t;

typedef struct {
	quorum_model_t model;
	quorum_notification_fn_t quorum_notify_fn;
} quorum_model_v0_data_t;

typedef struct {
	quorum_model_t model;
	quorum_v1_quorum_notification_fn_t quorum_notify_fn;
	quorum_v1_nodelist_notification_fn_t nodelist_notify_fn;
} quorum_model_v1_data_t;

/* Values of quorum_type: without and with a quorum provider. */
#define QUORUM_FREE 0
#define QUORUM_SET 1

/**
 * Connects to the quorum service with model V0 callbacks.
 *
 * @param handle Receives the new handle.
 * @param callbacks The callbacks, which are copied; may be NULL.
 * @param quorum_type Receives QUORUM_FREE or QUORUM_SET; may be NULL.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t quorum_initialize(
	quorum_handle_t *handle,
	quorum_callbacks_t *callbacks,
	uint32_t *quorum_type);

/**
 * Connects to the quorum service with a callback model. Since 3.1.0.
 *
 * @param handle Receives the new handle.
 * @param model QUORUM_MODEL_V0 or QUORUM_MODEL_V1.
 * @param model_data The structure of that model, copied; NULL for no callbacks.
 *   The caller must also set its model field.
 * @param quorum_type Receives QUORUM_FREE or QUORUM_SET; may be NULL.
 * @param context The initial value for quorum_context_get.
 * @retval CS_ERR_INVALID_PARAM The model is unknown.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t quorum_model_initialize(
	quorum_handle_t *handle,
	quorum_model_t model,
	quorum_model_data_t *model_data,
	uint32_t *quorum_type,
	void *context);

/**
 * Closes the connection.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t quorum_finalize(
	quorum_handle_t handle);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t quorum_fd_get(
	quorum_handle_t handle,
	int *fd);

/**
 * Invokes the callbacks for queued events.
 *
 * @param dispatch_types How many events to handle and whether to block; see
 *   cs_dispatch_flags_t.
 * @retval CS_ERR_INVALID_PARAM dispatch_types is invalid.
 * @retval CS_ERR_TRY_AGAIN The mode is CS_DISPATCH_ONE_NONBLOCKING and no event
 *   is queued.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, or a callback has finalized
 *   it.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t quorum_dispatch(
	quorum_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Checks whether the local partition is quorate.
 *
 * @param quorate Receives 1 or 0; always 1 without a quorum provider.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t quorum_getquorate(
	quorum_handle_t handle,
	int *quorate);

/**
 * Starts quorum and membership notifications.
 *
 * @param flags CS_TRACK_CURRENT, CS_TRACK_CHANGES, CS_TRACK_CHANGES_ONLY,
 *   OR-ed. 0 has no effect.
 * @retval CS_ERR_EXIST Changes are already tracked; the current state is still
 *   delivered if flags request it.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t quorum_trackstart(
	quorum_handle_t handle,
	unsigned int flags);

/**
 * Stops quorum notifications. It is not an error if tracking was not started.
 * Events that are already queued are still dispatched.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t quorum_trackstop(
	quorum_handle_t handle);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t quorum_context_set(
	quorum_handle_t handle,
	const void *context);

/**
 * Gets the application context of a handle.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t quorum_context_get(
	quorum_handle_t handle,
	const void **context);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_QUORUM_H_DEFINED */
