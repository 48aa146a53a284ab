/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The cfg service administers the daemon: shutdown, configuration reload, link
 * status and node addresses. Link with -lcfg. See corosync/corotypes.h for the
 * rules on handles, threads, callbacks and connection loss.
 */
#ifndef COROSYNC_CFG_H_DEFINED
#define COROSYNC_CFG_H_DEFINED

#include <netinet/in.h>
#include <corosync/corotypes.h>

typedef uint64_t corosync_cfg_handle_t;

/** Shutdown modes. */
typedef enum {
	COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST = 0,		/**< unless a tracking client vetoes */
	COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS = 1,	/**< notify tracking clients, but ignore vetoes */
	COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE = 2,	/**< do not notify them */
} corosync_cfg_shutdown_flags_t;

/** A reply to the shutdown callback. */
typedef enum {
	COROSYNC_CFG_SHUTDOWN_FLAG_NO = 0,
	COROSYNC_CFG_SHUTDOWN_FLAG_YES = 1,
} corosync_cfg_shutdown_reply_flags_t;

/**
 * Reports a shutdown request. Reply with corosync_cfg_replyto_shutdown, in the
 * callback or later.
 *
 * @param flags COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST or
 *   COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS.
 */
typedef void (*corosync_cfg_shutdown_callback_t)(
	corosync_cfg_handle_t cfg_handle,
	corosync_cfg_shutdown_flags_t flags);

typedef struct {
	corosync_cfg_shutdown_callback_t corosync_cfg_shutdown_callback;
} corosync_cfg_callbacks_t;

/**
 * An address of a node: a struct sockaddr_in or sockaddr_in6, with the family
 * and address set, but no port.
 */
typedef struct {
	int address_length;	/**< length of address in bytes */
	char address[sizeof(struct sockaddr_in6)];
} corosync_cfg_node_address_t;

#ifdef __cplusplus
extern "C" {
#endif

/**
 * Connects to the cfg service.
 *
 * @param cfg_handle Receives the new handle.
 * @param cfg_callbacks The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
cs_error_t corosync_cfg_initialize(
	corosync_cfg_handle_t *cfg_handle,
	const corosync_cfg_callbacks_t *cfg_callbacks);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param selection_fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t corosync_cfg_fd_get(
	corosync_cfg_handle_t cfg_handle,
	int32_t *selection_fd);

/**
 * Invokes the callbacks for queued events.
 *
 * @param dispatch_flags How many events to handle and whether to block; see
 *   cs_dispatch_flags_t.
 * @retval CS_ERR_TRY_AGAIN The mode is CS_DISPATCH_ONE_NONBLOCKING and no event
 *   is queued.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, or a callback has finalized
 *   it.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_dispatch(
	corosync_cfg_handle_t cfg_handle,
	cs_dispatch_flags_t dispatch_flags);

/**
 * Closes the connection.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t corosync_cfg_finalize(
	corosync_cfg_handle_t cfg_handle);

/**
 * Gets the status of the local links as text. The format is that of
 * corosync-cfgtool -sb.
 *
 * @param interface_names Receives an array of strings: addresses or names. The
 *   caller frees each string, and the array, with free().
 * @param status Receives an array with one status string per link, to be freed
 *   in the same way.
 * @param interface_count Receives the length of both arrays, at most
 *   CFG_MAX_LINKS.
 * @retval CS_ERR_NO_MEMORY The result could not be allocated.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_ring_status_get(
	corosync_cfg_handle_t cfg_handle,
	char ***interface_names,
	char ***status,
	unsigned int *interface_count);

/** Which structure corosync_cfg_node_status_get fills. Since 3.1.1. */
typedef enum {
	CFG_NODE_STATUS_V1 = 1,
} corosync_cfg_node_status_version_t;

/** Buffer size for an address string, in bytes. */
#define CFG_MAX_HOST_LEN 256
/** Maximum number of links between two nodes. */
#define CFG_MAX_LINKS 8

/** The local view of a link to another node. */
struct corosync_knet_link_status_v1 {
	uint8_t enabled;	/**< configured and enabled */
	uint8_t connected;	/**< the peer responds to heartbeats */
	uint8_t dynconnected;	/**< the peer's address was learned from its packets */
	unsigned int mtu;	/**< maximum payload in bytes, from path MTU discovery */
	char src_ipaddr[CFG_MAX_HOST_LEN];
	char dst_ipaddr[CFG_MAX_HOST_LEN];
};

struct corosync_cfg_node_status_v1 {
	corosync_cfg_node_status_version_t version;	/**< CFG_NODE_STATUS_V1 */
	unsigned int nodeid;
	uint8_t reachable;	/**< on at least one link */
	uint8_t remote;
	uint8_t external;
	uint8_t onwire_min;	/**< lowest link protocol version that the node supports */
	uint8_t onwire_max;	/**< highest supported version */
	uint8_t onwire_ver;	/**< version in use */
	struct corosync_knet_link_status_v1 link_status[CFG_MAX_LINKS];
};

/**
 * Gets the status of the links to a node. Since 3.1.1.
 *
 * @param nodeid The node id; 0 does not select the local node.
 * @param version CFG_NODE_STATUS_V1.
 * @param node_status Receives a struct corosync_cfg_node_status_v1.
 * @retval CS_ERR_INVALID_PARAM The version is unknown, or node_status is NULL.
 * @retval CS_ERR_FAILED_OPERATION There is no such node.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_node_status_get(
	corosync_cfg_handle_t cfg_handle,
	unsigned int nodeid,
	corosync_cfg_node_status_version_t version,
	void *node_status);

/**
 * Makes the daemon of a node exit immediately.
 *
 * @param nodeid The node id.
 * @param reason Text for that node's log, at most 255 bytes; not NULL.
 * @retval CS_ERR_NOT_EXIST The node is not a member.
 * @retval CS_ERR_NAME_TOO_LONG reason is too long.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_kill_node(
	corosync_cfg_handle_t cfg_handle,
	unsigned int nodeid,
	const char *reason);

/**
 * Subscribes to shutdown requests. The client can then veto a shutdown.
 * Repeated calls are not an error. Since 3.1.1.
 *
 * @param track_flags 0.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_trackstart(
	corosync_cfg_handle_t cfg_handle,
	uint8_t track_flags);

/**
 * Unsubscribes from shutdown requests. Since 3.1.1.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_trackstop(
	corosync_cfg_handle_t cfg_handle);

/**
 * Requests a shutdown of the local daemon. The call returns when all tracking
 * clients have replied, or after a timeout (cmap key cfg.shutdown_timeout in
 * milliseconds, 5000 if not set). A caller that is tracking is asked too, and
 * must dispatch in another thread to reply.
 *
 * @param flags The shutdown mode.
 * @retval CS_ERR_BUSY A client vetoed the shutdown or did not reply.
 * @retval CS_ERR_EXIST Another shutdown request is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_try_shutdown(
	corosync_cfg_handle_t cfg_handle,
	corosync_cfg_shutdown_flags_t flags);

/**
 * Accepts or vetoes a shutdown request. It has no effect if no request is
 * pending.
 *
 * @param flags COROSYNC_CFG_SHUTDOWN_FLAG_YES or COROSYNC_CFG_SHUTDOWN_FLAG_NO.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_replyto_shutdown(
	corosync_cfg_handle_t cfg_handle,
	corosync_cfg_shutdown_reply_flags_t flags);

/**
 * Gets the addresses of a node, one per link.
 *
 * @param nodeid The node id, or 0 for the local node.
 * @param max_addrs The capacity of addrs, in entries.
 * @param num_addrs Receives the number of addresses.
 * @param addrs Receives the addresses.
 * @retval CS_ERR_NOT_EXIST There is no such node.
 * @retval CS_ERR_INVALID_PARAM A pointer is NULL, or max_addrs is too small.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_get_node_addrs(
	corosync_cfg_handle_t cfg_handle,
	unsigned int nodeid,
	size_t max_addrs,
	int *num_addrs,
	corosync_cfg_node_address_t *addrs);

/**
 * Gets the local node id.
 *
 * @param local_nodeid Receives the id.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_local_get(
	corosync_cfg_handle_t handle,
	unsigned int *local_nodeid);

/**
 * Makes every node reload its corosync.conf. The result reflects the local node
 * only.
 *
 * @retval CS_ERR_INVALID_PARAM The local file is invalid; the running
 *   configuration is unchanged.
 * @retval CS_ERR_TRY_AGAIN A membership change is in progress.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t corosync_cfg_reload_config(
	corosync_cfg_handle_t handle);

/**
 * Makes the local daemon reopen its log files.
 *
 * @retval CS_ERR_NOT_SUPPORTED The daemon does not support this request.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY A file could not be opened, or the connection is lost.
 */
cs_error_t corosync_cfg_reopen_log_files(
	corosync_cfg_handle_t handle);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_CFG_H_DEFINED */
