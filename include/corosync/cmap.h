/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The cmap service gives access to the local daemon's key-value maps. One holds
 * configuration and runtime state under names such as totem.token, and the
 * other holds statistics. cmap_keys(7) lists the keys. Link with -lcmap. See
 * corosync/corotypes.h for the rules on handles, threads, callbacks and
 * connection loss.
 *
 * A key name has 3 to 255 characters from the set "a-zA-Z0-9._-/:", and each
 * value has a type. Some keys are read-only for clients. In the statistics map,
 * only the stats.clear.* keys are writable; they reset counters. The maps are
 * not replicated to other nodes.
 */
#ifndef COROSYNC_CMAP_H_DEFINED
#define COROSYNC_CMAP_H_DEFINED

#include <corosync/corotypes.h>
#include <corosync/hdb.h>

#ifdef __cplusplus
extern "C" {
#endif

/** A connection. */
typedef uint64_t cmap_handle_t;

/** An iteration; belongs to its connection. */
typedef uint64_t cmap_iter_handle_t;

/** A tracked key or prefix; belongs to its connection. */
typedef uint64_t cmap_track_handle_t;

/* Limits of the key name length, excluding the NUL. */
#define CMAP_KEYNAME_MAXLEN 255
#define CMAP_KEYNAME_MINLEN 3

/* Event types. OR them together to select the events to track. */
#define CMAP_TRACK_ADD 4
#define CMAP_TRACK_DELETE 1
#define CMAP_TRACK_MODIFY 2
/** Track all keys with a prefix. This is a flag, not an event. */
#define CMAP_TRACK_PREFIX 8

/** Type of a value. A string is stored with its NUL, a binary value is any bytes. */
typedef enum {
	CMAP_VALUETYPE_INT8 = 1,
	CMAP_VALUETYPE_UINT8 = 2,
	CMAP_VALUETYPE_INT16 = 3,
	CMAP_VALUETYPE_UINT16 = 4,
	CMAP_VALUETYPE_INT32 = 5,
	CMAP_VALUETYPE_UINT32 = 6,
	CMAP_VALUETYPE_INT64 = 7,
	CMAP_VALUETYPE_UINT64 = 8,
	CMAP_VALUETYPE_FLOAT = 9,
	CMAP_VALUETYPE_DOUBLE = 10,
	CMAP_VALUETYPE_STRING = 11,
	CMAP_VALUETYPE_BINARY = 12,
} cmap_value_types_t;

/** The map that a connection accesses. */
typedef enum {
	CMAP_MAP_DEFAULT = 0,
	CMAP_MAP_ICMAP = 0,	/**< configuration and state */
	CMAP_MAP_STATS = 1,	/**< statistics, since 2.99.3 */
} cmap_map_t;

/** A value in a notification. If it is absent, type and len are 0 and data must not be used. */
struct cmap_notify_value {
	cmap_value_types_t type;
	size_t len;		/**< in bytes, including the NUL of a string */
	const void *data;
};

/**
 * Reports a change of a tracked key, including the client's own changes.
 * Rewriting the current value is not reported.
 *
 * @param event CMAP_TRACK_ADD, CMAP_TRACK_DELETE or CMAP_TRACK_MODIFY.
 * @param user_data The pointer passed to cmap_track_add.
 */
typedef void (*cmap_notify_fn_t)(
	cmap_handle_t cmap_handle,
	cmap_track_handle_t cmap_track_handle,
	int32_t event,
	const char *key_name,
	struct cmap_notify_value new_value,
	struct cmap_notify_value old_value,
	void *user_data);

/**
 * Connects to the configuration map, CMAP_MAP_ICMAP.
 *
 * @param handle Receives the new handle.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
extern cs_error_t cmap_initialize(
	cmap_handle_t *handle);

/**
 * Connects to the configuration or statistics map. Since 2.99.3.
 *
 * @param handle Receives the new handle.
 * @param map CMAP_MAP_ICMAP or CMAP_MAP_STATS.
 * @retval CS_ERR_NOT_EXIST There is no such map.
 * @retval CS_ERR_LIBRARY The daemon is not running, or no file descriptor is
 *   available.
 * @retval CS_ERR_ACCESS The caller's user and group are not authorized.
 * @retval CS_ERR_TRY_AGAIN The daemon is not ready yet.
 */
extern cs_error_t cmap_initialize_map(
	cmap_handle_t *handle,
	cmap_map_t map);

/**
 * Closes the connection and ends its iterations and trackers.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
extern cs_error_t cmap_finalize(
	cmap_handle_t handle);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
extern cs_error_t cmap_fd_get(
	cmap_handle_t handle,
	int *fd);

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
extern cs_error_t cmap_dispatch(
	cmap_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Gets the application context that cmap_context_set has stored.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
extern cs_error_t cmap_context_get(
	cmap_handle_t handle,
	const void **context);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
extern cs_error_t cmap_context_set(
	cmap_handle_t handle,
	const void *context);

/**
 * Sets a key. An existing key takes the new value and type.
 *
 * @param key_name The key.
 * @param value The value, in host byte order.
 * @param value_len Its length in bytes: the size of the type for a number, or
 *   the length of a string with or without its NUL.
 * @param type Its type.
 * @retval CS_ERR_INVALID_PARAM A pointer is NULL, the type is unknown, or
 *   value_len does not match it.
 * @retval CS_ERR_NAME_TOO_LONG A new key is too short or too long, or contains
 *   an invalid character.
 * @retval CS_ERR_ACCESS The key is read-only for this client.
 * @retval CS_ERR_NOT_SUPPORTED In the statistics map, the key does not name a
 *   group of counters to reset.
 * @retval CS_ERR_TOO_BIG The value exceeds the request size limit.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_set(
	cmap_handle_t handle,
	const char *key_name,
	const void *value,
	size_t value_len,
	cmap_value_types_t type);

/*
 * Sets a key to a typed value. These are wrappers of cmap_set for one type
 * each, with the same errors.
 */
extern cs_error_t cmap_set_int8(cmap_handle_t handle, const char *key_name, int8_t value);
extern cs_error_t cmap_set_uint8(cmap_handle_t handle, const char *key_name, uint8_t value);
extern cs_error_t cmap_set_int16(cmap_handle_t handle, const char *key_name, int16_t value);
extern cs_error_t cmap_set_uint16(cmap_handle_t handle, const char *key_name, uint16_t value);
extern cs_error_t cmap_set_int32(cmap_handle_t handle, const char *key_name, int32_t value);
extern cs_error_t cmap_set_uint32(cmap_handle_t handle, const char *key_name, uint32_t value);
extern cs_error_t cmap_set_int64(cmap_handle_t handle, const char *key_name, int64_t value);
extern cs_error_t cmap_set_uint64(cmap_handle_t handle, const char *key_name, uint64_t value);
extern cs_error_t cmap_set_float(cmap_handle_t handle, const char *key_name, float value);
extern cs_error_t cmap_set_double(cmap_handle_t handle, const char *key_name, double value);
extern cs_error_t cmap_set_string(cmap_handle_t handle, const char *key_name, const char *value);

/**
 * Deletes a key.
 *
 * @param key_name The key.
 * @retval CS_ERR_NOT_EXIST There is no such key.
 * @retval CS_ERR_ACCESS The key is read-only for this client.
 * @retval CS_ERR_INVALID_PARAM key_name is NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_delete(cmap_handle_t handle, const char *key_name);

/**
 * Reads a value, or only its length and type.
 *
 * @param key_name The key.
 * @param value Receives the value; NULL if only length and type are wanted.
 * @param value_len On entry, the size of the buffer in bytes; on return, the
 *   length of the value. It may be NULL if value is.
 * @param type Receives the type; may be NULL.
 * @retval CS_ERR_NOT_EXIST There is no such key.
 * @retval CS_ERR_INVALID_PARAM key_name is NULL, the buffer is too small, or
 *   value is given without value_len.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_get(
	cmap_handle_t handle,
	const char *key_name,
	void *value,
	size_t *value_len,
	cmap_value_types_t *type);

/*
 * Reads a typed value. These are wrappers of cmap_get for one type each. They
 * return CS_ERR_INVALID_PARAM if the key has any other type, including an
 * integer type of another size.
 */
extern cs_error_t cmap_get_int8(cmap_handle_t handle, const char *key_name, int8_t *i8);
extern cs_error_t cmap_get_uint8(cmap_handle_t handle, const char *key_name, uint8_t *u8);
extern cs_error_t cmap_get_int16(cmap_handle_t handle, const char *key_name, int16_t *i16);
extern cs_error_t cmap_get_uint16(cmap_handle_t handle, const char *key_name, uint16_t *u16);
extern cs_error_t cmap_get_int32(cmap_handle_t handle, const char *key_name, int32_t *i32);
extern cs_error_t cmap_get_uint32(cmap_handle_t handle, const char *key_name, uint32_t *u32);
extern cs_error_t cmap_get_int64(cmap_handle_t handle, const char *key_name, int64_t *i64);
extern cs_error_t cmap_get_uint64(cmap_handle_t handle, const char *key_name, uint64_t *u64);
extern cs_error_t cmap_get_float(cmap_handle_t handle, const char *key_name, float *flt);
extern cs_error_t cmap_get_double(cmap_handle_t handle, const char *key_name, double *dbl);

/**
 * Reads a string of any length.
 *
 * @param key_name The key.
 * @param str Receives a copy, which the caller frees with free().
 * @retval CS_ERR_NOT_EXIST There is no such key.
 * @retval CS_ERR_INVALID_PARAM The value is not a string, or key_name is NULL.
 * @retval CS_ERR_NO_MEMORY The copy could not be allocated.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_get_string(cmap_handle_t handle, const char *key_name, char **str);

/**
 * Atomically increments an integer key. The value wraps around on overflow.
 *
 * @param key_name The key.
 * @retval CS_ERR_NOT_EXIST There is no such key.
 * @retval CS_ERR_INVALID_PARAM The value is not an integer, or key_name is
 *   NULL.
 * @retval CS_ERR_ACCESS The key is read-only for this client.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_inc(cmap_handle_t handle, const char *key_name);

/**
 * Atomically decrements an integer key. The value wraps around on underflow.
 *
 * @param key_name The key.
 * @retval CS_ERR_NOT_EXIST There is no such key.
 * @retval CS_ERR_INVALID_PARAM The value is not an integer, or key_name is
 *   NULL.
 * @retval CS_ERR_ACCESS The key is read-only for this client.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_dec(cmap_handle_t handle, const char *key_name);

/**
 * Starts an iteration over keys in byte order. Keys that are added or deleted
 * meanwhile may or may not be returned.
 *
 * @param prefix The key prefix, or NULL for all keys.
 * @param cmap_iter_handle Receives the handle of the iteration.
 * @retval CS_ERR_INVALID_PARAM cmap_iter_handle is NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_iter_init(cmap_handle_t handle, const char *prefix, cmap_iter_handle_t *cmap_iter_handle);

/**
 * Gets the next key of an iteration.
 *
 * @param iter_handle The iteration.
 * @param key_name Receives the key name; it must hold CMAP_KEYNAME_MAXLEN + 1
 *   bytes.
 * @param value_len Receives the length of the value in bytes; may be NULL.
 * @param type Receives its type; may be NULL.
 * @retval CS_ERR_NO_SECTIONS There are no more keys.
 * @retval CS_ERR_INVALID_PARAM key_name is NULL.
 * @retval CS_ERR_BAD_HANDLE The connection or iteration handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_iter_next(
	cmap_handle_t handle,
	cmap_iter_handle_t iter_handle,
	char key_name[],
	size_t *value_len,
	cmap_value_types_t *type);

/**
 * Ends an iteration.
 *
 * @param iter_handle The iteration.
 * @retval CS_ERR_BAD_HANDLE The connection or iteration handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_iter_finalize(cmap_handle_t handle, cmap_iter_handle_t iter_handle);

/**
 * Tracks changes of a key or a key prefix. The key need not exist.
 *
 * @param key_name The key or prefix. With CMAP_TRACK_PREFIX, NULL matches every
 *   key.
 * @param track_type CMAP_TRACK_ADD, CMAP_TRACK_DELETE and CMAP_TRACK_MODIFY,
 *   OR-ed, and CMAP_TRACK_PREFIX.
 * @param notify_fn Called by cmap_dispatch at each change.
 * @param user_data Passed to notify_fn.
 * @param cmap_track_handle Receives a handle for cmap_track_delete.
 * @retval CS_ERR_INVALID_PARAM notify_fn or cmap_track_handle is NULL, key_name
 *   is NULL without CMAP_TRACK_PREFIX, or track_type has unknown bits.
 * @retval CS_ERR_NOT_SUPPORTED In the statistics map, a prefix can be tracked
 *   only for additions and deletions.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_track_add(
	cmap_handle_t handle,
	const char *key_name,
	int32_t track_type,
	cmap_notify_fn_t notify_fn,
	void *user_data,
	cmap_track_handle_t *cmap_track_handle);

/**
 * Removes a tracker. Its queued events are discarded.
 *
 * @param track_handle The handle from cmap_track_add.
 * @retval CS_ERR_BAD_HANDLE The connection or tracker handle is invalid.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
extern cs_error_t cmap_track_delete(cmap_handle_t handle, cmap_track_handle_t track_handle);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_CMAP_H_DEFINED */
