/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The extended virtual synchrony (EVS) interface of corosync 1.x multicasts
 * messages to groups, and reports the node configurations in which they are
 * delivered. Link with -levs. See corosync/corotypes.h for the rules on
 * handles, threads, callbacks and connection loss.
 *
 * New applications should use closed process groups (corosync/cpg.h), which
 * report the processes in a group and not only the nodes in the ring.
 *
 * The service runs out of process, in corosync-plugin(8). Load it on each node
 * with corosync-cfgtool --load corosync_evs.
 */
#ifndef COROSYNC_EVS_H_DEFINED
#define COROSYNC_EVS_H_DEFINED

#include <inttypes.h>
#include <sys/uio.h>
#include <netinet/in.h>
#include <corosync/corotypes.h>
#include <corosync/hdb.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t evs_handle_t;

/** Pre-1.0 aliases of cs_error_t and cs_dispatch_flags_t. */
typedef cs_error_t evs_error_t;
#define EVS_DISPATCH_ONE CS_DISPATCH_ONE
#define EVS_DISPATCH_ALL CS_DISPATCH_ALL
#define EVS_DISPATCH_BLOCKING CS_DISPATCH_BLOCKING
#define EVS_OK CS_OK
#define EVS_ERR_LIBRARY CS_ERR_LIBRARY
#define EVS_ERR_TIMEOUT CS_ERR_TIMEOUT
#define EVS_ERR_TRY_AGAIN CS_ERR_TRY_AGAIN
#define EVS_ERR_INVALID_PARAM CS_ERR_INVALID_PARAM
#define EVS_ERR_NO_MEMORY CS_ERR_NO_MEMORY
#define EVS_ERR_BAD_HANDLE CS_ERR_BAD_HANDLE
#define EVS_ERR_ACCESS CS_ERR_ACCESS
#define EVS_ERR_NOT_EXIST CS_ERR_NOT_EXIST
#define EVS_ERR_EXIST CS_ERR_EXIST
#define EVS_ERR_NOT_SUPPORTED CS_ERR_NOT_SUPPORTED
#define EVS_ERR_SECURITY CS_ERR_SECURITY
#define EVS_ERR_TOO_MANY_GROUPS CS_ERR_TOO_MANY_GROUPS

/** The requested delivery guarantee. Every value gives at least EVS_TYPE_AGREED. */
typedef enum {
	EVS_TYPE_UNORDERED,
	EVS_TYPE_FIFO,
	EVS_TYPE_AGREED,
	EVS_TYPE_SAFE	/**< also waits until all nodes have the message, or else for the transitional configuration */
} evs_guarantee_t;

/** Size of an IPv4 or IPv6 address buffer, in bytes. */
#define TOTEMIP_ADDRLEN (sizeof(struct in6_addr))

/** A group name; all 32 bytes are significant. */
struct evs_group {
	char key[32];
};

struct evs_ring_id {
	unsigned int nodeid;
	unsigned long long seq;
};

/** Delivers a message that was sent on node nodeid. */
typedef void (*evs_deliver_fn_t)(
	hdb_handle_t handle,
	unsigned int nodeid,
	const void *msg,
	size_t msg_len);

/**
 * Reports a configuration change with the ids of the current, departed and
 * joined nodes. The first call reports the current configuration. ring_id is
 * always NULL.
 */
typedef void (*evs_confchg_fn_t)(
	hdb_handle_t handle,
	const unsigned int *member_list, size_t member_list_entries,
	const unsigned int *left_list, size_t left_list_entries,
	const unsigned int *joined_list, size_t joined_list_entries,
	const struct evs_ring_id *ring_id);

typedef struct {
	evs_deliver_fn_t evs_deliver_fn;
	evs_confchg_fn_t evs_confchg_fn;
} evs_callbacks_t;

/**
 * Connects to the EVS service.
 *
 * @param handle Receives the new handle.
 * @param callbacks The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_TRY_AGAIN The daemon is not running or not ready yet.
 * @retval CS_ERR_NOT_EXIST The service is not loaded on this node.
 * @retval CS_ERR_SECURITY The caller's user and group are not authorized.
 */
cs_error_t evs_initialize(
	evs_handle_t *handle,
	evs_callbacks_t *callbacks);

/**
 * Closes the connection.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t evs_finalize(
	evs_handle_t handle);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t evs_fd_get(
	evs_handle_t handle,
	int *fd);

/**
 * Gets the application context of a handle.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t evs_context_get(
	evs_handle_t handle,
	void **context);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t evs_context_set(
	evs_handle_t handle,
	void *context);

/**
 * Invokes the callbacks for queued events.
 *
 * @param dispatch_types How many events to handle and whether to block; see
 *   cs_dispatch_flags_t.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, or a callback has finalized
 *   it.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t evs_dispatch(
	evs_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Joins one or more groups. Their messages are delivered from then on. Joins
 * are counted, so a group that was joined twice must be left twice.
 *
 * @param groups The groups.
 * @param group_cnt The number of groups.
 * @retval CS_ERR_TOO_MANY_GROUPS group_cnt exceeds 50.
 * @retval CS_ERR_TRY_AGAIN The partition is not quorate.
 */
cs_error_t evs_join(
	evs_handle_t handle,
	const struct evs_group *groups,
	size_t group_cnt);

/**
 * Leaves one or more groups.
 *
 * @param groups The groups.
 * @param group_cnt The number of groups.
 * @retval CS_ERR_NOT_EXIST A group was not joined; the groups before it in the
 *   list have been left.
 * @retval CS_ERR_TRY_AGAIN The partition is not quorate.
 */
cs_error_t evs_leave(
	evs_handle_t handle,
	const struct evs_group *groups,
	size_t group_cnt);

/**
 * Sends a message to all groups that this handle has joined.
 *
 * @param guarantee EVS_TYPE_AGREED or EVS_TYPE_SAFE.
 * @param iovec The buffers that make up the message.
 * @param iov_len The number of buffers, at most 62.
 * @retval CS_ERR_TRY_AGAIN The ring cannot accept the message now.
 * @retval CS_ERR_INVALID_PARAM The message has too many buffers or is too
 *   large.
 */
cs_error_t evs_mcast_joined(
	evs_handle_t handle,
	evs_guarantee_t guarantee,
	const struct iovec *iovec,
	unsigned int iov_len);

/**
 * Sends a message to groups. The sender need not have joined them.
 *
 * @param guarantee EVS_TYPE_AGREED or EVS_TYPE_SAFE.
 * @param groups The groups.
 * @param group_cnt The number of groups.
 * @param iovec The buffers that make up the message.
 * @param iov_len The number of buffers, at most 62.
 * @retval CS_ERR_TRY_AGAIN The ring cannot accept the message now.
 * @retval CS_ERR_INVALID_PARAM The message has too many buffers or is too
 *   large.
 */
cs_error_t evs_mcast_groups(
	evs_handle_t handle,
	evs_guarantee_t guarantee,
	const struct evs_group *groups,
	size_t group_cnt,
	const struct iovec *iovec,
	unsigned int iov_len);

/**
 * Gets the current membership.
 *
 * @param local_nodeid Receives the id of this node; may be NULL.
 * @param member_list Receives the node ids of the members; may be NULL.
 * @param member_list_entries On entry, the capacity of member_list; on return,
 *   the number of members.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_TRY_AGAIN The partition is not quorate.
 */
cs_error_t evs_membership_get(
	evs_handle_t handle,
	unsigned int *local_nodeid,
	unsigned int *member_list,
	size_t *member_list_entries);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_EVS_H_DEFINED */
