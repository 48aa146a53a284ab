/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The client interface of CMAN, the cluster manager of Red Hat Cluster Suite 3,
 * on top of corosync's quorum, votequorum, cfg, cmap and cpg services. Link with
 * -lcman. New applications should use those services directly.
 *
 * Unless stated otherwise, a function returns 0, or -1 with errno set:
 *
 *   EINVAL     the handle or another argument is invalid
 *   EHOSTDOWN  the daemon has exited; finish the handle and open a new one
 *   EPERM      the function needs a handle from cman_admin_init
 *   ENOSYS     corosync has no counterpart
 *
 * Several threads may share a handle. A callback may call any function.
 */
#ifndef _LIBCMAN_H_
#define _LIBCMAN_H_

#include <netinet/in.h>
#include <stdint.h>
#include <sys/time.h>

#ifdef __cplusplus
extern "C" {
#endif

#define LIBCMAN_VERSION 3

/* Lengths in bytes. Those of names exclude the NUL. */
#define CMAN_MAX_ADDR_LEN sizeof(struct sockaddr_in6)
#define CMAN_MAX_NODENAME_LEN 255
#define CMAN_MAX_FENCE_AGENT_NAME_LEN 255
#define MAX_CLUSTER_NAME_LEN 16

/* Special node ids. */
#define CMAN_NODEID_US 0	/* the local node */
#define CMAN_NODEID_ALL 0	/* all nodes, in cman_send_data */
#define CMAN_NODEID_QDISK -1	/* the quorum device, in cman_get_node */

/* --- Handles --- */

typedef void *cman_handle_t;

/**
 * Connects to the daemon. privdata is passed to the callbacks. On failure it
 * returns NULL, with errno ECONNREFUSED if no daemon with votequorum is ready,
 * or EACCES if the user is not authorized.
 */
cman_handle_t cman_init(void *privdata);

/** Like cman_init, but the handle also permits the administrative functions. */
cman_handle_t cman_admin_init(void *privdata);

/** Closes a handle. A registered quorum device stays registered. */
int cman_finish(cman_handle_t handle);

int cman_setprivdata(cman_handle_t handle, void *privdata);
int cman_getprivdata(cman_handle_t handle, void **privdata);

/* --- Events --- */

/** The reason for a notification, and the meaning of its argument. */
typedef enum {
	CMAN_REASON_PORTCLOSED = 0,	/**< another node has released the handle's port: the port */
	CMAN_REASON_STATECHANGE = 1,	/**< the membership or quorum has changed: 1 if quorate */
	CMAN_REASON_PORTOPENED = 2,	/**< another node has bound the handle's port: the port */
	CMAN_REASON_TRY_SHUTDOWN = 3,	/**< call cman_replyto_shutdown: 1 if a veto is ignored */
	CMAN_REASON_CONFIG_UPDATE = 4	/**< the configuration was reloaded: its version */
} cman_call_reason_t;

typedef void (*cman_callback_t)(cman_handle_t handle, void *privdata, int reason, int arg);

/** Reports one membership change. The lists hold node ids. */
typedef void (*cman_confchgcallback_t)(cman_handle_t handle, void *privdata,
	unsigned int *member_list, int member_list_entries,
	unsigned int *left_list, int left_list_entries,
	unsigned int *joined_list, int joined_list_entries);

/** Delivers a message. port is the one that the sender has bound, or 0. */
typedef void (*cman_datacallback_t)(cman_handle_t handle, void *privdata,
	char *buf, int len, uint8_t port, int nodeid);

int cman_start_notification(cman_handle_t handle, cman_callback_t callback);
int cman_stop_notification(cman_handle_t handle);
int cman_start_confchg(cman_handle_t handle, cman_confchgcallback_t callback);
int cman_stop_confchg(cman_handle_t handle);

/** Accepts (nonzero) or vetoes (0) a shutdown. No reply counts as a veto. */
int cman_replyto_shutdown(cman_handle_t handle, int yesno);

/**
 * Returns the descriptor to poll. It is readable while an event is pending or
 * the daemon is gone, and stays the same for the life of the handle. Do not
 * read, write or close it.
 */
int cman_get_fd(cman_handle_t handle);

/* Flags of cman_dispatch. */
#define CMAN_DISPATCH_ONE 0
#define CMAN_DISPATCH_ALL 1
#define CMAN_DISPATCH_BLOCKING 2	/* wait for an event; with ALL, until a signal or an error */
#define CMAN_DISPATCH_IGNORE_REPLY 4	/* no effect */
#define CMAN_DISPATCH_IGNORE_DATA 8	/* leave messages queued */
#define CMAN_DISPATCH_IGNORE_EVENT 16	/* leave notifications queued */
#define CMAN_DISPATCH_TYPE_MASK 3
#define CMAN_DISPATCH_IGNORE_MASK 46

/** Invokes the callbacks. Returns a positive number if it has invoked one, else 0. */
int cman_dispatch(cman_handle_t handle, int flags);

/* --- Membership and quorum --- */

/** A struct sockaddr_in or sockaddr_in6, of which the family and address are set. */
typedef struct cman_node_address {
	int cna_addrlen;
	char cna_address[CMAN_MAX_ADDR_LEN];
} cman_node_address_t;

typedef struct cman_node {
	int cn_nodeid;				/**< 0 for the quorum device */
	cman_node_address_t cn_address;		/**< on the first link */
	char cn_name[CMAN_MAX_NODENAME_LEN + 1];
	int cn_member;
	int cn_incarnation;			/**< how often the local daemon has seen it join */
	struct timeval cn_jointime;		/**< always zero */
} cman_node_t;

#define CLUSTER_NODESTATE_JOINING 1
#define CLUSTER_NODESTATE_MEMBER 2
#define CLUSTER_NODESTATE_DEAD 3
#define CLUSTER_NODESTATE_LEAVING 4
#define CLUSTER_NODESTATE_DISALLOWED 5

#define CLUSTER_LEAVEREASON_DOWN 0
#define CLUSTER_LEAVEREASON_KILLED 1
#define CLUSTER_LEAVEREASON_PANIC 2
#define CLUSTER_LEAVEREASON_REMOVED 3
#define CLUSTER_LEAVEREASON_REJECTED 4
#define CLUSTER_LEAVEREASON_INCONSISTENT 5
#define CLUSTER_LEAVEREASON_DEAD 6
#define CLUSTER_LEAVEREASON_NORESPONSE 7

typedef struct cman_node_extra {
	int cnx_nodeid;
	int cnx_state;		/**< CLUSTER_NODESTATE_... */
	int cnx_votes;
	int cnx_expected_votes;
	int cnx_leave_reason;	/**< CLUSTER_LEAVEREASON_DEAD for any absent node, else 0 */
} cman_node_extra_t;

typedef struct cman_version {
	unsigned int cv_major;	/**< the first three are CMAN's protocol version, 6.2.0 */
	unsigned int cv_minor;
	unsigned int cv_patch;
	unsigned int cv_config;	/**< totem.config_version */
} cman_version_t;

typedef struct cman_cluster {
	char ci_name[MAX_CLUSTER_NAME_LEN + 1];	/**< truncated if longer */
	uint16_t ci_number;			/**< the cluster id */
	uint32_t ci_generation;			/**< the ring sequence number */
} cman_cluster_t;

/* Bits of ei_flags. Only the first is ever set. */
#define CMAN_EXTRA_FLAG_2NODE 1
#define CMAN_EXTRA_FLAG_ERROR 2
#define CMAN_EXTRA_FLAG_SHUTDOWN 4
#define CMAN_EXTRA_FLAG_DISALLOWED 8
#define CMAN_EXTRA_FLAG_DIRTY 16
#define CMAN_EXTRA_FLAG_DISALLOWED_ENABLED 32

typedef struct cman_extra_info {
	int ei_node_state;
	int ei_flags;
	int ei_node_votes;
	int ei_total_votes;
	int ei_expected_votes;
	int ei_quorum;
	int ei_members;
	char ei_ports[32];	/**< a bitmap of the ports that are bound on this node */
	int ei_num_addresses;	/**< the number of links */
	/** One struct sockaddr_storage per link with its multicast address, then one per link with its local address. */
	char ei_addresses[1];
} cman_extra_info_t;

/** Returns 1 if the daemon responds. */
int cman_is_active(cman_handle_t handle);

/** Returns 1 if the local partition is quorate, else 0. */
int cman_is_quorate(cman_handle_t handle);

/** Returns the number of nodes that are configured or members, without the quorum device. */
int cman_get_node_count(cman_handle_t handle);

/** Gets at most maxnodes entries: those nodes in order of id, then the quorum device if one is registered. */
int cman_get_nodes(cman_handle_t handle, int maxnodes, int *retnodes, cman_node_t *nodes);

/** Gets an empty list, because corosync has no disallowed state. */
int cman_get_disallowed_nodes(cman_handle_t handle, int maxnodes, int *retnodes, cman_node_t *nodes);

/** Finds a node by node->cn_name, or by nodeid if that name is empty. ENOENT: there is none. */
int cman_get_node(cman_handle_t handle, int nodeid, cman_node_t *node);

int cman_get_node_extra(cman_handle_t handle, int nodeid, cman_node_extra_t *node);

/** Gets at most max_addrs addresses of a node. num_addrs receives how many it has. */
int cman_get_node_addrs(cman_handle_t handle, int nodeid, int max_addrs, int *num_addrs, struct cman_node_address *addrs);

/** Returns the number of the daemon's IPC connections. A handle has several. */
int cman_get_subsys_count(cman_handle_t handle);

int cman_get_version(cman_handle_t handle, cman_version_t *version);
int cman_get_cluster(cman_handle_t handle, cman_cluster_t *clinfo);

/** Fills info, which has maxlen bytes. EINVAL: the addresses do not fit. */
int cman_get_extra_info(cman_handle_t handle, cman_extra_info_t *info, int maxlen);

/* --- Messages --- */

/** Binds the handle to a port from 1 to 255. EADDRINUSE: the port is bound on this node, or the handle has one. */
int cman_start_recv_data(cman_handle_t handle, cman_datacallback_t callback, uint8_t port);
int cman_end_recv_data(cman_handle_t handle);

/**
 * Sends a message in agreed order to a port of one node, or of all nodes
 * including this one. Port 0 is the handle's own. flags has no effect.
 */
int cman_send_data(cman_handle_t handle, const void *buf, int len, int flags, uint8_t port, int nodeid);

/** Returns 1 if a port is bound on a node, else 0. ENOTCONN: the node is not a member. */
int cman_is_listening(cman_handle_t handle, int nodeid, uint8_t port);

/* --- Administration; these need a handle from cman_admin_init --- */

/** Makes all nodes reload their configuration files, which determine the new cv_config. */
int cman_set_version(cman_handle_t handle, const cman_version_t *version);

int cman_set_votes(cman_handle_t handle, int votes, int nodeid);
int cman_set_expected_votes(cman_handle_t handle, int expected_votes);

/** Makes the daemon of a member exit. */
int cman_kill_node(cman_handle_t handle, int nodeid);

#define CMAN_SHUTDOWN_ANYWAY 1	/* ignore vetoes */
#define CMAN_SHUTDOWN_REMOVED 2	/* fails with ENOSYS */

/** Stops the local daemon. EBUSY: a client has vetoed. EALREADY: a shutdown is in progress. */
int cman_shutdown(cman_handle_t handle, int flags);

#define CMAN_LEAVEFLAG_DOWN 0
#define CMAN_LEAVEFLAG_REMOVED 3
#define CMAN_LEAVEFLAG_FORCE 0x10

/** The older form of cman_shutdown. */
int cman_leave_cluster(cman_handle_t handle, int reason);

/* --- The quorum device; all but cman_get_quorum_device are administrative --- */

typedef struct cman_qdev_info {
	char qi_name[CMAN_MAX_NODENAME_LEN + 1];
	int qi_state;	/**< CLUSTER_NODESTATE_MEMBER or CLUSTER_NODESTATE_DEAD */
	int qi_votes;
} cman_qdev_info_t;

/**
 * Registers this node's quorum device, or changes its votes.
 * EINVAL: votes is neither 0 nor quorum.device.votes.
 * EBUSY: a device with another name is registered.
 */
int cman_register_quorum_device(cman_handle_t handle, char *name, int votes);

/** Changes the name and votes of the registered device. */
int cman_update_quorum_device(cman_handle_t handle, char *name, int votes);

/** EBUSY: the device is still available. */
int cman_unregister_quorum_device(cman_handle_t handle);

/** Casts or withdraws the device's votes. They expire after quorum.device.timeout. */
int cman_poll_quorum_device(cman_handle_t handle, int isavailable);

/** ENOENT: no device is registered. */
int cman_get_quorum_device(cman_handle_t handle, struct cman_qdev_info *info);

/* --- These always fail with ENOSYS --- */

int cman_barrier_register(cman_handle_t handle, const char *name, int flags, int nodes);
int cman_barrier_change(cman_handle_t handle, const char *name, int flags, int arg);
int cman_barrier_wait(cman_handle_t handle, const char *name);
int cman_barrier_delete(cman_handle_t handle, const char *name);
int cman_get_fenceinfo(cman_handle_t handle, int nodeid, uint64_t *fence_time, int *fenced, char *agent);
int cman_node_fenced(cman_handle_t handle, int nodeid, uint64_t fence_time, char *agent);
int cman_set_dirty(cman_handle_t handle);

#define CMAN_DEBUGLOG_NONE 0
#define CMAN_DEBUGLOG_BARRIER 2
#define CMAN_DEBUGLOG_MEMBERSHIP 4
#define CMAN_DEBUGLOG_DAEMON 8
#define CMAN_DEBUGLOG_AIS 16

int cman_set_debuglog(cman_handle_t handle, int subsystems);

#ifdef __cplusplus
}
#endif

#endif /* _LIBCMAN_H_ */
