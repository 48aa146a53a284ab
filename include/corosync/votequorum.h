/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The votequorum service manages node votes, expected votes and the quorum
 * device; see votequorum(5). It requires "provider: corosync_votequorum" in the
 * quorum section of corosync.conf. Link with -lvotequorum. See
 * corosync/corotypes.h for the rules on handles, threads, callbacks and
 * connection loss.
 */
#ifndef COROSYNC_VOTEQUORUM_H_DEFINED
#define COROSYNC_VOTEQUORUM_H_DEFINED

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t votequorum_handle_t;

/* Bits of votequorum_info.flags. */
#define VOTEQUORUM_INFO_TWONODE 1
#define VOTEQUORUM_INFO_QUORATE 2
#define VOTEQUORUM_INFO_WAIT_FOR_ALL 4
#define VOTEQUORUM_INFO_LAST_MAN_STANDING 8
#define VOTEQUORUM_INFO_AUTO_TIE_BREAKER 16
#define VOTEQUORUM_INFO_ALLOW_DOWNSCALE 32
#define VOTEQUORUM_INFO_QDEVICE_REGISTERED 64
#define VOTEQUORUM_INFO_QDEVICE_ALIVE 128
#define VOTEQUORUM_INFO_QDEVICE_CAST_VOTE 256
#define VOTEQUORUM_INFO_QDEVICE_MASTER_WINS 512
#define VOTEQUORUM_INFO_QDEVICE_HAS_EXTRA_INFO 1024

/** The node id of the quorum device in lists. */
#define VOTEQUORUM_QDEVICE_NODEID 0
/** Buffer size for a device name including its NUL, so a name has 1 to 254 bytes. */
#define VOTEQUORUM_QDEVICE_MAX_NAME_LEN 255
/** Maximum size of a quorum device's extra information, in bytes. */
#define VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE 4096
/** Default milliseconds without a poll until a device is declared failed. */
#define VOTEQUORUM_QDEVICE_DEFAULT_TIMEOUT 10000
/** Default milliseconds that a membership change waits for the device. */
#define VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT 30000

/* States of a node. */
#define VOTEQUORUM_NODESTATE_MEMBER 1
#define VOTEQUORUM_NODESTATE_DEAD 2
#define VOTEQUORUM_NODESTATE_LEAVING 3

/** Node and cluster state, as returned by votequorum_getinfo. */
struct votequorum_info {
	unsigned int node_id;
	unsigned int node_state;		/**< VOTEQUORUM_NODESTATE_... */
	unsigned int node_votes;
	unsigned int node_expected_votes;	/**< the cluster's expected votes according to that node */
	unsigned int highest_expected;		/**< the highest expected votes of any member */
	unsigned int total_votes;		/**< votes of the members and the device */
	unsigned int quorum;			/**< votes required for quorum */
	unsigned int flags;			/**< VOTEQUORUM_INFO_... */
	unsigned int qdevice_votes;		/**< the device's votes when it is alive */
	char qdevice_name[VOTEQUORUM_QDEVICE_MAX_NAME_LEN];
};

typedef struct {
	uint32_t nodeid;
	uint32_t state;		/**< VOTEQUORUM_NODESTATE_... */
} votequorum_node_t;

/** Identifies a ring by its representative node and an increasing sequence number. */
typedef struct {
	uint32_t nodeid;
	uint64_t seq;
} votequorum_ring_id_t;

/**
 * Reports the quorum state or a change of a node's state. context is the value
 * passed to votequorum_trackstart. The list holds all known nodes, and the
 * device as VOTEQUORUM_QDEVICE_NODEID if one is registered.
 */
typedef void (*votequorum_quorum_notification_fn_t)(
	votequorum_handle_t handle,
	uint64_t context,
	uint32_t quorate,
	uint32_t node_list_entries,
	votequorum_node_t node_list[]);

/** Reports a membership change, before the corresponding quorum callback. */
typedef void (*votequorum_nodelist_notification_fn_t)(
	votequorum_handle_t handle,
	uint64_t context,
	votequorum_ring_id_t ring_id,
	uint32_t node_list_entries,
	uint32_t node_list[]);

/** Reports a change of the expected votes. */
typedef void (*votequorum_expectedvotes_notification_fn_t)(
	votequorum_handle_t handle,
	uint64_t context,
	uint32_t expected_votes);

typedef struct {
	votequorum_quorum_notification_fn_t votequorum_quorum_notify_fn;
	votequorum_expectedvotes_notification_fn_t votequorum_expectedvotes_notify_fn;
	votequorum_nodelist_notification_fn_t votequorum_nodelist_notify_fn;
} votequorum_callbacks_t;

/** Reports new extra information of a node's quorum device; ei_size is 0 if it was cleared. */
typedef void (*votequorum_qdevice_extra_info_fn_t)(
	votequorum_handle_t handle,
	uint64_t context,
	uint32_t nodeid,
	uint32_t ei_size,
	void *extra_info);

/** Versions of the structure that votequorum_model_initialize takes. */
typedef enum {
	VOTEQUORUM_MODEL_V1 = 1
} votequorum_model_t;

typedef struct {
	votequorum_model_t model;	/**< VOTEQUORUM_MODEL_V1 */
	votequorum_quorum_notification_fn_t votequorum_quorum_notify_fn;
	votequorum_expectedvotes_notification_fn_t votequorum_expectedvotes_notify_fn;
	votequorum_nodelist_notification_fn_t votequorum_nodelist_notify_fn;
	votequorum_qdevice_extra_info_fn_t votequorum_qdevice_extra_info_fn;
} votequorum_model_v1_data_t;

/**
 * Connects to the votequorum service.
 *
 * @param handle Receives the new handle.
 * @param callbacks The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_LIBRARY The daemon is not running or does not use votequorum,
 *   or no file descriptor is available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t votequorum_initialize(
	votequorum_handle_t *handle,
	votequorum_callbacks_t *callbacks);

/**
 * Connects to the votequorum service with a callback model. It supports more
 * callbacks than votequorum_initialize. Since 3.2.
 *
 * @param handle Receives the new handle.
 * @param model The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_LIBRARY The daemon is not running or does not use votequorum,
 *   or no file descriptor is available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t votequorum_model_initialize(
	votequorum_handle_t *handle,
	const votequorum_model_v1_data_t *model);

/**
 * Closes the connection. A registered quorum device stays registered.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t votequorum_finalize(
	votequorum_handle_t handle);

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
cs_error_t votequorum_dispatch(
	votequorum_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t votequorum_fd_get(
	votequorum_handle_t handle,
	int *fd);

/**
 * Gets the votes and quorum state of a node.
 *
 * @param nodeid The node id, or 0 for the local node.
 * @param info Receives the result.
 * @retval CS_ERR_NOT_EXIST The node is unknown.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_getinfo(
	votequorum_handle_t handle,
	unsigned int nodeid,
	struct votequorum_info *info);

/**
 * Sets the expected votes cluster-wide.
 *
 * @param expected_votes The new value.
 * @retval CS_ERR_INVALID_PARAM The value is below the members' total votes, or
 *   would make a quorate partition lose quorum.
 * @retval CS_ERR_NO_RESOURCES The daemon could not send the change.
 * @retval CS_ERR_TRY_AGAIN A membership change is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_setexpected(
	votequorum_handle_t handle,
	unsigned int expected_votes);

/**
 * Sets the votes of a node cluster-wide.
 *
 * @param nodeid The node id; 0 selects the quorum device, not the local node.
 * @param votes Its new votes.
 * @retval CS_ERR_NAME_NOT_FOUND The node is unknown.
 * @retval CS_ERR_INVALID_PARAM The resulting quorum would be below half of the
 *   total votes, or above the total.
 * @retval CS_ERR_NO_RESOURCES The daemon could not send the change.
 * @retval CS_ERR_TRY_AGAIN A membership change is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_setvotes(
	votequorum_handle_t handle,
	unsigned int nodeid,
	unsigned int votes);

/**
 * Starts quorum and membership notifications.
 *
 * @param context Passed to each callback.
 * @param flags CS_TRACK_CURRENT, CS_TRACK_CHANGES, CS_TRACK_CHANGES_ONLY,
 *   OR-ed. 0 has no effect.
 * @retval CS_ERR_EXIST Changes are already tracked; the current state is still
 *   delivered if flags request it.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_trackstart(
	votequorum_handle_t handle,
	uint64_t context,
	unsigned int flags);

/**
 * Stops quorum notifications.
 *
 * @retval CS_ERR_NOT_EXIST Tracking is not active.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_trackstop(
	votequorum_handle_t handle);

/**
 * Gets the application context that votequorum_context_set has stored.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t votequorum_context_get(
	votequorum_handle_t handle,
	void **context);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t votequorum_context_set(
	votequorum_handle_t handle,
	void *context);

/**
 * Registers a quorum device on this node. The device is not alive until its
 * first poll. The call returns once the registration has been distributed to
 * the cluster.
 *
 * @param name Name of the device, 1 to 254 bytes. Registering the same name
 *   again is not an error.
 * @retval CS_ERR_INVALID_PARAM The name is empty or too long.
 * @retval CS_ERR_ACCESS No quorum device is configured, or the configuration
 *   has options that are incompatible with one.
 * @retval CS_ERR_EXIST A device with another name is registered.
 * @retval CS_ERR_TRY_AGAIN A registration is in progress, or the request cannot
 *   be sent now.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_qdevice_register(
	votequorum_handle_t handle,
	const char *name);

/**
 * Unregisters the local quorum device.
 *
 * @param name The registered name.
 * @retval CS_ERR_NOT_EXIST No device is registered.
 * @retval CS_ERR_INVALID_PARAM The name is empty, too long, or not the registered one.
 * @retval CS_ERR_TRY_AGAIN The request cannot be sent now.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_qdevice_unregister(
	votequorum_handle_t handle,
	const char *name);

/**
 * Renames the quorum device.
 *
 * @param oldname The registered name.
 * @param newname Its new name, 1 to 254 bytes.
 * @retval CS_ERR_NOT_EXIST No device is registered.
 * @retval CS_ERR_INVALID_PARAM A name is empty or too long, or oldname is not the
 *   registered one.
 * @retval CS_ERR_TRY_AGAIN The request cannot be sent now.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_qdevice_update(
	votequorum_handle_t handle,
	const char *oldname,
	const char *newname);

/**
 * Reports the quorum device's liveness and vote. Call it well within
 * quorum.device.timeout; otherwise the device is declared failed until its next
 * poll.
 *
 * @param name The registered name.
 * @param cast_vote Nonzero if the device votes for the local node.
 * @param ring_id The membership that the vote applies to, as reported by the
 *   nodelist callback.
 * @retval CS_ERR_MESSAGE_ERROR ring_id is stale; obtain a vote for the current
 *   membership.
 * @retval CS_ERR_NOT_EXIST No device is registered.
 * @retval CS_ERR_INVALID_PARAM The name is empty, too long, or not the registered one.
 * @retval CS_ERR_ACCESS The configuration does not permit a quorum device.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_qdevice_poll(
	votequorum_handle_t handle,
	const char *name,
	unsigned int cast_vote,
	votequorum_ring_id_t ring_id);

/**
 * Sets the master_wins flag of the quorum device. If it is set, a partition
 * that has the device's vote is quorate even without a majority.
 *
 * @param name The registered name.
 * @param allow Nonzero to set the flag, 0 to clear it.
 * @retval CS_ERR_NOT_EXIST No device is registered.
 * @retval CS_ERR_INVALID_PARAM The name is empty, too long, or not the registered one.
 * @retval CS_ERR_ACCESS The configuration does not permit a quorum device.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_qdevice_master_wins(
	votequorum_handle_t handle,
	const char *name,
	unsigned int allow);

/**
 * Publishes extra information about the local quorum device. It is distributed
 * to all nodes, for display to administrators. Since 3.2. Applications that use
 * an older library are not notified of it.
 *
 * @param ei_size Its length, at most VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE;
 *   0 clears it.
 * @param extra_info The information. Tools print it as text if it is a string
 *   that includes its NUL. NULL clears it.
 * @retval CS_ERR_INVALID_PARAM ei_size exceeds the maximum.
 * @retval CS_ERR_NOT_EXIST No device is registered.
 * @retval CS_ERR_ACCESS The configuration does not permit a quorum device.
 * @retval CS_ERR_TRY_AGAIN The request cannot be sent now.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_set_qdevice_extra_info(
	votequorum_handle_t handle,
	uint32_t ei_size,
	const void *extra_info);

/**
 * Gets the extra information of a node's quorum device. Since 3.2.
 *
 * @param nodeid The node id.
 * @param ei_size Receives the length; 0 if there is none.
 * @param extra_info Receives the information; it must hold
 *   VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE bytes.
 * @retval CS_ERR_INVALID_PARAM ei_size or extra_info is NULL.
 * @retval CS_ERR_NOT_EXIST The node is unknown.
 * @retval CS_ERR_ACCESS The configuration does not permit a quorum device.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t votequorum_get_qdevice_extra_info(
	votequorum_handle_t handle,
	unsigned int nodeid,
	uint32_t *ei_size,
	void *extra_info);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_VOTEQUORUM_H_DEFINED */
