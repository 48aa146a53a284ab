/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The votequorum interface of corosync 1.4. libvotequorum has other structures and callbacks under the same names, so these
 * functions have their own symbols, in libcoroipcc. Link with -lcoroipcc.
 */
#ifndef COROSYNC_VOTEQUORUM_H_DEFINED
#define COROSYNC_VOTEQUORUM_H_DEFINED

#include <stdint.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t votequorum_handle_t;

#define VOTEQUORUM_MAX_QDISK_NAME_LEN 255

#define VOTEQUORUM_INFO_FLAG_HASSTATE 1
#define VOTEQUORUM_INFO_FLAG_DISALLOWED 2
#define VOTEQUORUM_INFO_FLAG_TWONODE 4
#define VOTEQUORUM_INFO_FLAG_QUORATE 8

#define VOTEQUORUM_NODEID_US 0
#define VOTEQUORUM_NODEID_QDEVICE (-1)

#define NODESTATE_JOINING 1
#define NODESTATE_MEMBER 2
#define NODESTATE_DEAD 3
#define NODESTATE_LEAVING 4
#define NODESTATE_DISALLOWED 5

struct votequorum_info {
	unsigned int node_id;
	unsigned int node_votes;
	unsigned int node_expected_votes;
	unsigned int highest_expected;
	unsigned int total_votes;
	unsigned int quorum;
	unsigned int flags; /**< VOTEQUORUM_INFO_FLAG_... */
};

struct votequorum_qdisk_info {
	unsigned int votes;
	unsigned int state; /**< 1 if the disk votes, otherwise 0 */
	char name[VOTEQUORUM_MAX_QDISK_NAME_LEN];
};

typedef struct {
	uint32_t nodeid;
	uint32_t state; /**< NODESTATE_... */
} votequorum_node_t;

typedef void (*votequorum_notification_fn_t)(votequorum_handle_t handle, uint64_t context, uint32_t quorate,
	uint32_t node_list_entries, votequorum_node_t node_list[]);

typedef void (*votequorum_expectedvotes_notification_fn_t)(votequorum_handle_t handle, uint64_t context, uint32_t expected_votes);

typedef struct {
	votequorum_notification_fn_t votequorum_notify_fn;
	votequorum_expectedvotes_notification_fn_t votequorum_expectedvotes_notify_fn;
} votequorum_callbacks_t;

#define votequorum_initialize votequorum_1_4_initialize
#define votequorum_finalize votequorum_1_4_finalize
#define votequorum_dispatch votequorum_1_4_dispatch
#define votequorum_fd_get votequorum_1_4_fd_get
#define votequorum_getinfo votequorum_1_4_getinfo
#define votequorum_setexpected votequorum_1_4_setexpected
#define votequorum_setvotes votequorum_1_4_setvotes
#define votequorum_qdisk_register votequorum_1_4_qdisk_register
#define votequorum_qdisk_unregister votequorum_1_4_qdisk_unregister
#define votequorum_qdisk_poll votequorum_1_4_qdisk_poll
#define votequorum_qdisk_getinfo votequorum_1_4_qdisk_getinfo
#define votequorum_setstate votequorum_1_4_setstate
#define votequorum_trackstart votequorum_1_4_trackstart
#define votequorum_trackstop votequorum_1_4_trackstop
#define votequorum_leaving votequorum_1_4_leaving
#define votequorum_context_get votequorum_1_4_context_get
#define votequorum_context_set votequorum_1_4_context_set

/** Connects to the daemon. callbacks may be NULL. */
cs_error_t votequorum_initialize(votequorum_handle_t *handle, votequorum_callbacks_t *callbacks);

/** Disconnects. */
cs_error_t votequorum_finalize(votequorum_handle_t handle);

/** Runs the callbacks of pending events. */
cs_error_t votequorum_dispatch(votequorum_handle_t handle, cs_dispatch_flags_t dispatch_types);

/** Returns a descriptor that is readable while events are pending. */
cs_error_t votequorum_fd_get(votequorum_handle_t handle, int *fd);

/** Returns the votes of a node and of the cluster. */
cs_error_t votequorum_getinfo(votequorum_handle_t handle, unsigned int nodeid, struct votequorum_info *info);

/** Sets the expected votes. */
cs_error_t votequorum_setexpected(votequorum_handle_t handle, unsigned int expected_votes);

/** Sets the votes of a node. */
cs_error_t votequorum_setvotes(votequorum_handle_t handle, unsigned int nodeid, unsigned int votes);

/** Registers a quorum disk. It has the votes of quorum.device.votes. */
cs_error_t votequorum_qdisk_register(votequorum_handle_t handle, const char *name, unsigned int votes);

/** Removes the quorum disk. */
cs_error_t votequorum_qdisk_unregister(votequorum_handle_t handle);

/** Reports whether the disk is available. */
cs_error_t votequorum_qdisk_poll(votequorum_handle_t handle, unsigned int state);

/** Describes the quorum disk. */
cs_error_t votequorum_qdisk_getinfo(votequorum_handle_t handle, struct votequorum_qdisk_info *info);

/** Sets VOTEQUORUM_INFO_FLAG_HASSTATE. */
cs_error_t votequorum_setstate(votequorum_handle_t handle);

/** Requests notifications. */
cs_error_t votequorum_trackstart(votequorum_handle_t handle, uint64_t context, unsigned int flags);

/** Ends notifications. */
cs_error_t votequorum_trackstop(votequorum_handle_t handle);

/** Returns CS_ERR_NOT_SUPPORTED. */
cs_error_t votequorum_leaving(votequorum_handle_t handle);

/** Returns the application's pointer. */
cs_error_t votequorum_context_get(votequorum_handle_t handle, void **context);

/** Stores the application's pointer. */
cs_error_t votequorum_context_set(votequorum_handle_t handle, void *context);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_VOTEQUORUM_H_DEFINED */
