/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * Closed process groups provide totally ordered multicast. Processes on any
 * node join a named group and send messages to its members. All members deliver
 * the messages and the membership changes in the same order (virtual
 * synchrony). Link with -lcpg. See corosync/corotypes.h for the rules on
 * handles, threads, callbacks and connection loss.
 */
#ifndef COROSYNC_CPG_H_DEFINED
#define COROSYNC_CPG_H_DEFINED

#include <netinet/in.h>
#include <sys/socket.h> /* here since 3.1.8: struct iovec */
#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t cpg_handle_t;

typedef uint64_t cpg_iteration_handle_t;

/** The requested delivery guarantee. Every value gives at least CPG_TYPE_AGREED. */
typedef enum {
	CPG_TYPE_UNORDERED,
	CPG_TYPE_FIFO,
	CPG_TYPE_AGREED,	/**< total order, including membership changes */
	CPG_TYPE_SAFE		/**< also waits until all nodes have the message, or else until the ring ends */
} cpg_guarantee_t;

typedef enum {
	CPG_FLOW_CONTROL_DISABLED,	/**< sending may continue */
	CPG_FLOW_CONTROL_ENABLED	/**< the sender should pause */
} cpg_flow_control_state_t;

/** Why a process is in the joined or left list of the confchg callback. */
typedef enum {
	CPG_REASON_UNDEFINED = 0,
	CPG_REASON_JOIN = 1,		/**< joined: it called cpg_join */
	CPG_REASON_LEAVE = 2,		/**< left: it called cpg_leave */
	CPG_REASON_NODEDOWN = 3,	/**< left: its node left the membership */
	CPG_REASON_NODEUP = 4,		/**< joined: its node joined with the process already in the group */
	CPG_REASON_PROCDOWN = 5		/**< left: it exited or disconnected */
} cpg_reason_t;

/** The scope of an iteration. */
typedef enum {
	CPG_ITERATION_NAME_ONLY = 1,	/**< every group once, without its members */
	CPG_ITERATION_ONE_GROUP = 2,	/**< the members of one group */
	CPG_ITERATION_ALL = 3,		/**< the members of all groups */
} cpg_iteration_type_t;

typedef enum {
	CPG_MODEL_V1 = 1,
} cpg_model_t;

/** A process in a group. */
struct cpg_address {
	uint32_t nodeid;
	uint32_t pid;		/**< in the process's own PID namespace */
	uint32_t reason;	/**< cpg_reason_t; valid only in the left and joined lists */
};

/** Maximum length of a group name, in bytes. */
#define CPG_MAX_NAME_LENGTH 128

/** A group name: the first length bytes of value, compared as binary data. */
struct cpg_name {
	uint32_t length;
	char value[CPG_MAX_NAME_LENGTH];
};

/** The required capacity of a member list. */
#define CPG_MEMBERS_MAX 128

/** One entry of an iteration. nodeid and pid are 0 with CPG_ITERATION_NAME_ONLY. */
struct cpg_iteration_description_t {
	struct cpg_name group;
	uint32_t nodeid;
	uint32_t pid;
};

/** Identifies a ring by its representative node and an increasing sequence number. */
struct cpg_ring_id {
	uint32_t nodeid;
	uint64_t seq;
};

/**
 * Delivers a message. Senders receive their own messages too.
 *
 * @param msg The message. It may be modified in place until the callback
 *   returns, and may be unaligned.
 * @param msg_len Its length in bytes.
 */
typedef void (*cpg_deliver_fn_t)(
	cpg_handle_t handle,
	const struct cpg_name *group_name,
	uint32_t nodeid,
	uint32_t pid,
	void *msg,
	size_t msg_len);

/**
 * Reports a change of the group's membership. A joining process finds itself in
 * joined_list. A leaving process finds itself in left_list, and receives no
 * further events.
 */
typedef void (*cpg_confchg_fn_t)(
	cpg_handle_t handle,
	const struct cpg_name *group_name,
	const struct cpg_address *member_list, size_t member_list_entries,
	const struct cpg_address *left_list, size_t left_list_entries,
	const struct cpg_address *joined_list, size_t joined_list_entries);

/** Reports a change of the cluster membership; member_list holds the node ids. */
typedef void (*cpg_totem_confchg_fn_t)(
	cpg_handle_t handle,
	struct cpg_ring_id ring_id,
	uint32_t member_list_entries,
	const uint32_t *member_list);

typedef struct {
	cpg_deliver_fn_t cpg_deliver_fn;
	cpg_confchg_fn_t cpg_confchg_fn;
} cpg_callbacks_t;

/** The common prefix of the model structures; model identifies the type. */
typedef struct {
	cpg_model_t model;
} cpg_model_data_t;

/** Flag of cpg_model_v1_data_t: the totem callback is also invoked once after cpg_join. */
#define CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF 0x01

typedef struct {
	cpg_model_t model;
	cpg_deliver_fn_t cpg_deliver_fn;
	cpg_confchg_fn_t cpg_confchg_fn;
	cpg_totem_confchg_fn_t cpg_totem_confchg_fn;
	unsigned int flags;	/**< CPG_MODEL_V1_... or 0 */
} cpg_model_v1_data_t;

/**
 * Connects to the CPG service. To receive cluster membership changes too, use
 * cpg_model_initialize.
 *
 * @param handle Receives the new handle.
 * @param callbacks The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t cpg_initialize(
	cpg_handle_t *handle,
	cpg_callbacks_t *callbacks);

/**
 * Connects to the CPG service with a callback model.
 *
 * @param handle Receives the new handle.
 * @param model CPG_MODEL_V1.
 * @param model_data A cpg_model_v1_data_t, copied; NULL for no callbacks. The
 *   caller must also set its model field.
 * @param context The initial value for cpg_context_get.
 * @retval CS_ERR_INVALID_PARAM The model or a flag is unknown.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t cpg_model_initialize(
	cpg_handle_t *handle,
	cpg_model_t model,
	cpg_model_data_t *model_data,
	void *context);

/**
 * Leaves the group and closes the connection. It is not an error if no group
 * was joined. The handle becomes invalid regardless of the result.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection was already lost.
 */
cs_error_t cpg_finalize(
	cpg_handle_t handle);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it. Its peer
 * credentials are those of the daemon.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t cpg_fd_get(
	cpg_handle_t handle,
	int *fd);

/**
 * Gets the maximum size of an unfragmented message.
 *
 * @param size Receives the length in bytes.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t cpg_max_atomic_msgsize_get(
	cpg_handle_t handle,
	uint32_t *size);

/**
 * Gets the application context of a handle. It is set by cpg_model_initialize
 * or cpg_context_set.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t cpg_context_get(
	cpg_handle_t handle,
	void **context);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t cpg_context_set(
	cpg_handle_t handle,
	void *context);

/**
 * Invokes the callbacks for queued events.
 *
 * @param dispatch_types How many events to handle and whether to block; see
 *   cs_dispatch_flags_t.
 * @retval CS_ERR_TRY_AGAIN The mode is CS_DISPATCH_ONE_NONBLOCKING and no event
 *   is queued.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, or a callback has finalized
 *   it.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_dispatch(
	cpg_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Joins a process group. A handle can be in at most one group. The confchg
 * callback for the join precedes all messages of the group.
 *
 * @param group The group name, 0 to CPG_MAX_NAME_LENGTH bytes.
 * @retval CS_ERR_NAME_TOO_LONG The name is longer than CPG_MAX_NAME_LENGTH.
 * @retval CS_ERR_EXIST The handle is already in a group, or the process has
 *   joined this group through another handle.
 * @retval CS_ERR_TRY_AGAIN A membership change is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_join(
	cpg_handle_t handle,
	const struct cpg_name *group);

/**
 * Leaves a process group. The last event on the handle is the confchg callback
 * that reports the leave. With the upstream daemon the handle cannot join
 * again, so finalize it.
 *
 * @param group The name that was joined.
 * @retval CS_ERR_NOT_EXIST The handle is not in that group.
 * @retval CS_ERR_NAME_TOO_LONG The name is longer than CPG_MAX_NAME_LENGTH.
 * @retval CS_ERR_TRY_AGAIN A membership change is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_leave(
	cpg_handle_t handle,
	const struct cpg_name *group);

/**
 * Multicasts a message to the group in total order. The call returns once the
 * message is queued; all members, including the sender, receive it later
 * through cpg_dispatch. A message above the size from
 * cpg_max_atomic_msgsize_get is fragmented, and reassembled by the receiving
 * libraries; the call then blocks for each fragment. If the handle has not
 * joined a group, the message is silently discarded.
 *
 * @param guarantee CPG_TYPE_AGREED or CPG_TYPE_SAFE. The C daemon treats both as agreed.
 * @param iovec The buffers that make up the message.
 * @param iov_len The number of buffers.
 * @retval CS_ERR_TRY_AGAIN The queue is full, or the membership is changing.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_mcast_joined(
	cpg_handle_t handle,
	cpg_guarantee_t guarantee,
	const struct iovec *iovec,
	unsigned int iov_len);

/**
 * Lists the members of any group.
 *
 * @param groupName The group name. An unknown group has no members.
 * @param member_list Receives the members; it must hold CPG_MEMBERS_MAX
 *   entries.
 * @param member_list_entries Receives their number.
 * @retval CS_ERR_INVALID_PARAM member_list or member_list_entries is NULL.
 * @retval CS_ERR_NAME_TOO_LONG The name is longer than CPG_MAX_NAME_LENGTH.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_membership_get(
	cpg_handle_t handle,
	struct cpg_name *groupName,
	struct cpg_address *member_list,
	int *member_list_entries);

/**
 * Gets the local node id.
 *
 * @param local_nodeid Receives the id.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_local_get(
	cpg_handle_t handle,
	unsigned int *local_nodeid);

/**
 * Gets the flow control state. It is always disabled; cpg_mcast_joined signals
 * back-pressure with CS_ERR_TRY_AGAIN instead.
 *
 * @param flow_control_enabled Receives CPG_FLOW_CONTROL_DISABLED.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t cpg_flow_control_state_get(
	cpg_handle_t handle,
	cpg_flow_control_state_t *flow_control_enabled);

/**
 * Allocates a message buffer for cpg_zcb_mcast_joined.
 *
 * @param size Its size in bytes.
 * @param buffer Receives its address.
 * @retval CS_ERR_NO_MEMORY The buffer could not be allocated.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost, or a file or
 *   memory mapping could not be created.
 */
cs_error_t cpg_zcb_alloc(
	cpg_handle_t handle,
	size_t size,
	void **buffer);

/**
 * Frees a buffer from cpg_zcb_alloc.
 *
 * @param buffer A pointer from cpg_zcb_alloc on the same handle.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_zcb_free(
	cpg_handle_t handle,
	void *buffer);

/**
 * Multicasts a buffer from cpg_zcb_alloc. It behaves like cpg_mcast_joined. The
 * buffer can be reused when the call returns.
 *
 * @param guarantee CPG_TYPE_AGREED or CPG_TYPE_SAFE. The C daemon treats both as agreed.
 * @param msg A pointer from cpg_zcb_alloc on the same handle.
 * @param msg_len Bytes to send, at most the size of the buffer.
 * @retval CS_ERR_TOO_BIG The message is larger than 1 MiB.
 * @retval CS_ERR_TRY_AGAIN The queue is full, or the membership is changing.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_zcb_mcast_joined(
	cpg_handle_t handle,
	cpg_guarantee_t guarantee,
	void *msg,
	size_t msg_len);

/**
 * Starts an iteration over a snapshot of the groups. Later changes are not
 * visible.
 *
 * @param iteration_type The scope of the iteration.
 * @param group The group with CPG_ITERATION_ONE_GROUP, otherwise NULL.
 * @param cpg_iteration_handle Receives the handle of the iteration.
 * @retval CS_ERR_INVALID_PARAM cpg_iteration_handle is NULL, iteration_type is
 *   unknown, or group does not match iteration_type.
 * @retval CS_ERR_NAME_TOO_LONG The name is longer than CPG_MAX_NAME_LENGTH.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_iteration_initialize(
	cpg_handle_t handle,
	cpg_iteration_type_t iteration_type,
	const struct cpg_name *group,
	cpg_iteration_handle_t *cpg_iteration_handle);

/**
 * Gets the next entry of a group iteration.
 *
 * @param handle The handle of the iteration.
 * @param description Receives the entry.
 * @retval CS_ERR_NO_SECTIONS There are no more entries; the next call starts
 *   from the beginning.
 * @retval CS_ERR_INVALID_PARAM description is NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_iteration_next(
	cpg_iteration_handle_t handle,
	struct cpg_iteration_description_t *description);

/**
 * Ends a group iteration. Finalizing the connection also ends its iterations,
 * but does not free their handles in the client.
 *
 * @param handle The handle of the iteration.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t cpg_iteration_finalize(
	cpg_iteration_handle_t handle);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_CPG_H_DEFINED */
