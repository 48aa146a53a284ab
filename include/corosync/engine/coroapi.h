/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The interface between a corosync 1.x service engine and its host,
 * corosync-plugin(8). A plug-in registers a corosync_service_engine_iface_ver0
 * (see corosync/lcr/lcr_comp.h), and receives a struct corosync_api_v1 in its
 * exec_init_fn.
 *
 * The host calls a plug-in from one thread. Only that thread may use the API.
 */
#ifndef COROAPI_H_DEFINED
#define COROAPI_H_DEFINED

#include <netinet/in.h>
#include <stdint.h>
#include <sys/uio.h>

#include <corosync/engine/objdb.h>
#include <corosync/hdb.h>
#include <corosync/swab.h>

/* --- the cluster --- */

#define PROCESSOR_COUNT_MAX 384
#define INTERFACE_MAX 2
#define MESSAGE_SIZE_MAX (1024 * 1024)
#define TOTEMIP_ADDRLEN (sizeof(struct in6_addr))
#define MILLI_2_NANO_SECONDS 1000000ULL

/* Delivery guarantees. Both give agreed order. */
#define TOTEM_AGREED 0
#define TOTEM_SAFE 1

struct totem_ip_address {
	unsigned int nodeid;
	unsigned short family;
	unsigned char addr[TOTEMIP_ADDRLEN];
} __attribute__((packed));

struct memb_ring_id {
	struct totem_ip_address rep;
	unsigned long long seq;
} __attribute__((packed));

enum totem_configuration_type { TOTEM_CONFIGURATION_REGULAR, TOTEM_CONFIGURATION_TRANSITIONAL };
enum totem_callback_token_type { TOTEM_CALLBACK_TOKEN_RECEIVED = 1, TOTEM_CALLBACK_TOKEN_SENT };

/** Reports a membership change: the transitional configuration first, then the regular one. */
typedef void (*cs_confchg_fn_t)(enum totem_configuration_type type, const unsigned int *members, size_t member_count,
	const unsigned int *left, size_t left_count, const unsigned int *joined, size_t joined_count, const struct memb_ring_id *ring);

struct corosync_tpg_group {
	const void *group;
	size_t group_len;
};

/** Identifies a client in a multicast, so that its node can respond on delivery. */
typedef struct {
	uint32_t nodeid __attribute__((aligned(8)));
	void *conn __attribute__((aligned(8)));
} mar_message_source_t;

/** A source in the other byte order is on another node, so only its connection is cleared. */
static inline void swab_mar_message_source_t(mar_message_source_t *source) { source->conn = NULL; }

typedef void (*quorum_callback_fn_t)(int quorate, void *context);
typedef void (*sync_callback_fn_t)(const unsigned int *members, size_t count, int primary, struct memb_ring_id *ring);

struct quorum_callin_functions {
	int (*quorate)(void);
	int (*register_callback)(quorum_callback_fn_t callback, void *context);
	int (*unregister_callback)(quorum_callback_fn_t callback, void *context);
};

/* --- what the host provides --- */

typedef void *corosync_timer_handle_t;

typedef enum {
	COROSYNC_FATAL_ERROR_EXIT = -1,
	COROSYNC_LIBAIS_SOCKET = -6,
	COROSYNC_LIBAIS_BIND = -7,
	COROSYNC_READKEY = -8,
	COROSYNC_INVALID_CONFIG = -9,
	COROSYNC_DYNAMICLOAD = -12,
	COROSYNC_OUT_OF_MEMORY = -15,
	COROSYNC_FATAL_ERR = -16
} cs_fatal_error_t;
#define corosync_fatal_error_t cs_fatal_error_t

/** Terminates the service. The caller has the API in a variable named api. */
#define corosync_fatal_error(error) api->fatal_error((error), __FILE__, __LINE__)

/**
 * Functions that return int give 0 on success and -1 on failure, unless noted.
 * A function that is marked "unsupported" logs its name and fails.
 */
struct corosync_api_v1 {
	/*
	 * A private copy of corosync.conf; see corosync/engine/objdb.h. Supported are
	 * object_create, object_find_create, object_find_next, object_find_destroy,
	 * object_parent_get, object_name_get, object_key_create and object_key_get.
	 */
	OBJDB_MEMBERS_

	/* One-shot timers. Times are in nanoseconds; absolute ones count from the epoch. */
	int (*timer_add_duration)(unsigned long long delay, void *data, void (*expired)(void *data), corosync_timer_handle_t *timer);
	int (*timer_add_absolute)(unsigned long long when, void *data, void (*expired)(void *data), corosync_timer_handle_t *timer);
	void (*timer_delete)(corosync_timer_handle_t timer);
	unsigned long long (*timer_time_get)(void);
	unsigned long long (*timer_expire_time_get)(corosync_timer_handle_t timer);

	/* Clients. Each request needs exactly one response; the dispatch functions send events. */
	void (*ipc_source_set)(mar_message_source_t *source, void *conn);
	int (*ipc_source_is_local)(const mar_message_source_t *source); /**< 1 if the client is on this node */
	void *(*ipc_private_data_get)(void *conn);
	int (*ipc_response_send)(void *conn, const void *message, size_t length);
	int (*ipc_response_iov_send)(void *conn, const struct iovec *iov, unsigned int iov_len);
	int (*ipc_dispatch_send)(void *conn, const void *message, size_t length);
	int (*ipc_dispatch_iov_send)(void *conn, const struct iovec *iov, unsigned int iov_len);
	void (*ipc_refcnt_inc)(void *conn); /**< no effect: the host keeps the last 1024 closed connections */
	void (*ipc_refcnt_dec)(void *conn);

	/* The ring. totem_mcast reaches the exec_engine of this service on all nodes, in total order. */
	unsigned int (*totem_nodeid_get)(void);
	int (*totem_family_get)(void);      /**< AF_INET or AF_INET6 */
	int (*totem_ring_reenable)(void);   /**< unsupported */
	int (*totem_mcast)(const struct iovec *iov, unsigned int iov_len, unsigned int guarantee);
	int (*totem_ifaces_get)(unsigned int nodeid, struct totem_ip_address *addresses, char ***status, unsigned int *count);
	const char *(*totem_ifaces_print)(unsigned int nodeid);
	const char *(*totem_ip_print)(const struct totem_ip_address *address);
	int (*totem_crypto_set)(unsigned int type); /**< unsupported */
	/** Like schedwrk_create, because the host does not see the token. `once` is ignored. */
	int (*totem_callback_token_create)(void **handle, enum totem_callback_token_type type, int once,
		int (*callback)(enum totem_callback_token_type type, const void *data), const void *data);

	/* Private Totem groups: unsupported. */
	int (*tpg_init)(hdb_handle_t *handle, void (*deliver)(unsigned int nodeid, const void *message, unsigned int length, int swap),
		cs_confchg_fn_t confchg);
	int (*tpg_exit)(hdb_handle_t handle);
	int (*tpg_join)(hdb_handle_t handle, const struct corosync_tpg_group *groups, size_t count);
	int (*tpg_leave)(hdb_handle_t handle, const struct corosync_tpg_group *groups, size_t count);
	int (*tpg_joined_mcast)(hdb_handle_t handle, const struct iovec *iov, unsigned int iov_len, int guarantee);
	int (*tpg_joined_reserve)(hdb_handle_t handle, const struct iovec *iov, unsigned int iov_len);
	int (*tpg_joined_release)(int reserved);
	int (*tpg_groups_mcast)(hdb_handle_t handle, int guarantee, const struct corosync_tpg_group *groups, size_t count,
		const struct iovec *iov, unsigned int iov_len);
	int (*tpg_groups_reserve)(hdb_handle_t handle, const struct corosync_tpg_group *groups, size_t count,
		const struct iovec *iov, unsigned int iov_len);
	int (*tpg_groups_release)(int reserved);

	/* Deferred work, which is repeated while it returns -1. */
	int (*schedwrk_create)(hdb_handle_t *handle, int (*work)(const void *context), const void *context);
	void (*schedwrk_destroy)(hdb_handle_t handle);

	int (*sync_request)(const char *service); /**< unsupported */

	int (*quorum_is_quorate)(void);           /**< 1 or 0 */
	int (*quorum_register_callback)(quorum_callback_fn_t callback, void *context);
	int (*quorum_unregister_callback)(quorum_callback_fn_t callback, void *context); /**< unsupported */
	int (*quorum_initialize)(struct quorum_callin_functions *functions);             /**< unsupported */

	/* See corosync/lcr/lcr_ifact.h. */
	int (*plugin_interface_reference)(hdb_handle_t *handle, const char *name, int version, void **table, void *context);
	int (*plugin_interface_release)(hdb_handle_t handle);

	/* Unsupported. */
	unsigned int (*service_link_and_init)(struct corosync_api_v1 *api, const char *name, unsigned int version);
	unsigned int (*service_unlink_and_exit)(struct corosync_api_v1 *api, const char *name, unsigned int version);

	/* These terminate the service, not the daemon. */
	void (*error_memory_failure)(void) __attribute__((noreturn));
	void (*fatal_error)(cs_fatal_error_t error, const char *file, unsigned int line) __attribute__((noreturn));

	/* Unsupported. */
	void (*shutdown_request)(void);
	void (*state_dump)(void);
	hdb_handle_t (*poll_handle_get)(void);
	OBJDB_TYPED_MEMBERS_
	void *(*totem_get_stats)(void);

	/** The same as schedwrk_create. */
	int (*schedwrk_create_nolock)(hdb_handle_t *handle, int (*work)(const void *context), const void *context);

	/* Unsupported. */
	int (*poll_dispatch_add)(hdb_handle_t handle, int fd, int events, void *data,
		int (*ready)(hdb_handle_t handle, int fd, int revents, void *data));
	int (*poll_dispatch_delete)(hdb_handle_t handle, int fd);
};

/* --- what the plug-in provides --- */

/** The id in the header of a multicast: the service id, and an index into its exec_engine. */
#define SERVICE_ID_MAKE(service, function) ((service) << 16 | (function))
#define SERVICE_HANDLER_MAXIMUM_COUNT 64

enum cs_lib_flow_control { CS_LIB_FLOW_CONTROL_REQUIRED = 1, CS_LIB_FLOW_CONTROL_NOT_REQUIRED };
#define corosync_lib_flow_control cs_lib_flow_control
#define COROSYNC_LIB_FLOW_CONTROL_REQUIRED CS_LIB_FLOW_CONTROL_REQUIRED
#define COROSYNC_LIB_FLOW_CONTROL_NOT_REQUIRED CS_LIB_FLOW_CONTROL_NOT_REQUIRED

enum cs_flow_control_state { CS_FLOW_CONTROL_STATE_DISABLED, CS_FLOW_CONTROL_STATE_ENABLED };
#define corosync_flow_control_state cs_flow_control_state

enum cs_lib_allow_inquorate { CS_LIB_DISALLOW_INQUORATE, CS_LIB_ALLOW_INQUORATE };

/**
 * With CS_SYNC_V1_APIV2, sync_init has two more leading parameters: the members
 * that come from this node's previous configuration, and their number.
 */
enum cs_sync_mode { CS_SYNC_V1, CS_SYNC_V2, CS_SYNC_V1_APIV2 };
typedef void (*sync_init_v1_fn_t)(const unsigned int *members, size_t count, const struct memb_ring_id *ring);

/** Handles a request. One that requires flow control is refused during synchronization. */
struct corosync_lib_handler {
	void (*lib_handler_fn)(void *conn, const void *request);
	enum cs_lib_flow_control flow_control;
};

/** Handles a multicast. */
struct corosync_exec_handler {
	void (*exec_handler_fn)(const void *message, unsigned int sender);
	void (*exec_endian_convert_fn)(void *message); /**< never called: all nodes need the same byte order */
};

struct corosync_service_engine {
	const char *name;
	unsigned short id;                           /**< below 32; see corosync/corodefs.h */
	unsigned short priority;                     /**< unused */
	unsigned int private_data_size;              /**< zeroed bytes for each connection */
	enum cs_lib_flow_control flow_control;       /**< unused */
	enum cs_lib_allow_inquorate allow_inquorate; /**< whether requests are served without quorum */
	int (*exec_init_fn)(struct corosync_api_v1 *api);
	int (*exec_exit_fn)(void);
	void (*exec_dump_fn)(void);                  /**< never called */
	int (*lib_init_fn)(void *conn);              /**< returns 0 to admit a client */
	int (*lib_exit_fn)(void *conn);
	struct corosync_lib_handler *lib_engine;     /**< indexed by request id */
	int lib_engine_count;
	struct corosync_exec_handler *exec_engine;
	int exec_engine_count;
	int (*config_init_fn)(struct corosync_api_v1 *api); /**< runs before exec_init_fn */
	cs_confchg_fn_t confchg_fn;

	/*
	 * Synchronization after a membership change, unless sync_init is NULL.
	 * sync_process multicasts this node's state, and is repeated until it returns 0.
	 * sync_activate follows when the messages of all nodes have been delivered, and
	 * sync_abort if the membership changes first.
	 */
	enum cs_sync_mode sync_mode;
	sync_init_v1_fn_t sync_init;
	int (*sync_process)(void);
	void (*sync_activate)(void);
	void (*sync_abort)(void);
};

/** The table of a service's LCR interface. */
struct corosync_service_engine_iface_ver0 {
	struct corosync_service_engine *(*corosync_get_service_engine_ver0)(void);
};

#endif /* COROAPI_H_DEFINED */
