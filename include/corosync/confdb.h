/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The confdb interface of corosync 1.x presents the configuration as a tree of
 * objects with keys and values. Link with -lconfdb. See corosync/corotypes.h
 * for the rules on handles, threads, callbacks and connection loss.
 *
 * It is a view of cmap (corosync/cmap.h), which new applications should use.
 * The cmap key totem.interface.0.bindnetaddr appears as the key bindnetaddr of
 * the nested objects totem, interface and 0.
 *
 * Object names are unique within their parent, and cannot contain a dot.
 * Objects that shared a name in corosync 1.x are numbered children of one
 * object.
 *
 * Configuration values are strings, even if numeric, and accept only values
 * that are valid in corosync.conf. Some keys are read-only; see cmap_keys(7).
 *
 * An object handle is valid only on the connection that returned it.
 *
 * If the environment variable COROSYNC_DEFAULT_CONFIG_IFACE is set, for example
 * to corosync_parser, the library works in standalone mode and does not contact
 * the daemon. Each handle then has a private copy of the configuration, read by
 * the readers that the variable names; see corosync(8). COROSYNC_MAIN_CONFIG_FILE
 * can name another corosync.conf. Changes are not saved, and the functions for
 * events return CS_ERR_NOT_SUPPORTED.
 *
 * That copy is in a child process, which runs until confdb_finalize. It is the
 * corosync executable from PATH or /usr/sbin. If it cannot start or read the
 * configuration, confdb_initialize returns CS_ERR_LIBRARY, and the reason is on
 * standard error. After a fork, only one process at a time may use the handle.
 */
#ifndef COROSYNC_CONFDB_H_DEFINED
#define COROSYNC_CONFDB_H_DEFINED

#include <corosync/corotypes.h>
#include <corosync/hdb.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t confdb_handle_t;

/** Pre-1.0 aliases of cs_error_t and cs_dispatch_flags_t. */
typedef cs_error_t confdb_error_t;
#define CONFDB_DISPATCH_ONE CS_DISPATCH_ONE
#define CONFDB_DISPATCH_ALL CS_DISPATCH_ALL
#define CONFDB_DISPATCH_BLOCKING CS_DISPATCH_BLOCKING
#define CONFDB_OK CS_OK
#define CONFDB_ERR_LIBRARY CS_ERR_LIBRARY
#define CONFDB_ERR_TIMEOUT CS_ERR_TIMEOUT
#define CONFDB_ERR_TRY_AGAIN CS_ERR_TRY_AGAIN
#define CONFDB_ERR_INVALID_PARAM CS_ERR_INVALID_PARAM
#define CONFDB_ERR_NO_MEMORY CS_ERR_NO_MEMORY
#define CONFDB_ERR_BAD_HANDLE CS_ERR_BAD_HANDLE
#define CONFDB_ERR_ACCESS CS_ERR_ACCESS
#define CONFDB_ERR_NOT_EXIST CS_ERR_NOT_EXIST
#define CONFDB_ERR_EXIST CS_ERR_EXIST
#define CONFDB_ERR_NOT_SUPPORTED CS_ERR_NOT_SUPPORTED
#define CONFDB_ERR_SECURITY CS_ERR_SECURITY

/** The root of the tree. */
#define OBJECT_PARENT_HANDLE 0xFFFFFFFF00000000ULL

/** The type of a value. The length of a string includes its NUL. */
typedef enum {
	CONFDB_VALUETYPE_INT16,
	CONFDB_VALUETYPE_UINT16,
	CONFDB_VALUETYPE_INT32,
	CONFDB_VALUETYPE_UINT32,
	CONFDB_VALUETYPE_INT64,
	CONFDB_VALUETYPE_UINT64,
	CONFDB_VALUETYPE_FLOAT,
	CONFDB_VALUETYPE_DOUBLE,
	CONFDB_VALUETYPE_STRING,
	CONFDB_VALUETYPE_ANY
} confdb_value_types_t;

/** Tracking depth: one object, or its whole subtree. */
typedef enum {
	CONFDB_TRACK_DEPTH_ONE,
	CONFDB_TRACK_DEPTH_RECURSIVE
} confdb_track_depth_t;

/** The type of a key change. */
typedef enum {
	OBJECT_KEY_CREATED,
	OBJECT_KEY_REPLACED,
	OBJECT_KEY_DELETED
} confdb_change_type_t;

/** Phases of a configuration reload. */
typedef enum {
	CONFDB_RELOAD_NOTIFY_START,
	CONFDB_RELOAD_NOTIFY_END,
	CONFDB_RELOAD_NOTIFY_FAILED
} confdb_reload_type_t;

/**
 * Reports a key change. As in corosync 1.4, the two handles are swapped: the
 * first identifies the object, and the second the parent of the tracked object.
 */
typedef void (*confdb_key_change_notify_fn_t)(
	confdb_handle_t handle,
	confdb_change_type_t change_type,
	hdb_handle_t parent_object_handle,
	hdb_handle_t object_handle,
	const void *object_name, size_t object_name_len,
	const void *key_name, size_t key_name_len,
	const void *key_value, size_t key_value_len);

/**
 * Reports an object that was created through confdb. The two handles are
 * swapped here too.
 */
typedef void (*confdb_object_create_notify_fn_t)(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	hdb_handle_t object_handle,
	const void *name_pt, size_t name_len);

/** Reports an object that was destroyed through confdb. */
typedef void (*confdb_object_delete_notify_fn_t)(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *name_pt, size_t name_len);

/** Reports a configuration reload to clients that track the root object. */
typedef void (*confdb_reload_notify_fn_t)(
	confdb_handle_t handle,
	confdb_reload_type_t type);

typedef struct {
	confdb_object_create_notify_fn_t confdb_object_create_change_notify_fn;
	confdb_object_delete_notify_fn_t confdb_object_delete_change_notify_fn;
	confdb_key_change_notify_fn_t confdb_key_change_notify_fn;
	confdb_reload_notify_fn_t confdb_reload_notify_fn;
} confdb_callbacks_t;

/**
 * Connects to the confdb service.
 *
 * @param handle Receives the new handle.
 * @param callbacks The callbacks, which are copied; may be NULL.
 * @retval CS_ERR_TRY_AGAIN The daemon is not running or not ready yet.
 * @retval CS_ERR_SECURITY The caller's user and group are not authorized.
 * @retval CS_ERR_LIBRARY In standalone mode, the configuration cannot be read.
 */
cs_error_t confdb_initialize(
	confdb_handle_t *handle,
	confdb_callbacks_t *callbacks);

/**
 * Closes the connection.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_finalize(
	confdb_handle_t handle);

/**
 * Succeeds without effect. The daemon never writes the configuration file.
 *
 * @param error_text Receives an empty string.
 * @param errbuf_len The size of error_text in bytes.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_write(
	confdb_handle_t handle,
	char *error_text,
	size_t errbuf_len);

/**
 * Succeeds without effect, as in corosync 1.4. To reload the configuration,
 * call corosync_cfg_reload_config.
 *
 * @param flush Ignored.
 * @param error_text Receives an empty string.
 * @param errbuf_len The size of error_text in bytes.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_reload(
	confdb_handle_t handle,
	int flush,
	char *error_text,
	size_t errbuf_len);

/**
 * Gets the file descriptor to poll for events. It is readable while events are
 * queued. The library owns it, so do not read, write or close it.
 *
 * @param fd Receives the descriptor.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_fd_get(
	confdb_handle_t handle,
	int *fd);

/**
 * Invokes the callbacks for queued events.
 *
 * @param dispatch_types How many events to handle and whether to block; see
 *   cs_dispatch_flags_t.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid, or a callback has finalized
 *   it.
 * @retval CS_ERR_LIBRARY The connection to the daemon is lost.
 */
cs_error_t confdb_dispatch(
	confdb_handle_t handle,
	cs_dispatch_flags_t dispatch_types);

/**
 * Tracks changes in an object. Tracking the root object reports reloads only.
 *
 * @param object_handle The object.
 * @param flags A value of confdb_track_depth_t.
 * @retval CS_ERR_ACCESS There is no such object.
 * @retval CS_ERR_NO_MEMORY This connection already tracks 256 objects.
 */
cs_error_t confdb_track_changes(
	confdb_handle_t handle,
	hdb_handle_t object_handle,
	unsigned int flags);

/**
 * Stops tracking all objects. Events that are already queued are still
 * dispatched.
 *
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_stop_track_changes(
	confdb_handle_t handle);

/**
 * Creates an object, or returns the existing one with that name.
 *
 * @param parent_object_handle The parent object.
 * @param object_name Its name: letters, digits, and _ - / : are allowed.
 * @param object_name_len The length of the name in bytes.
 * @param object_handle Receives its handle.
 * @retval CS_ERR_ACCESS There is no such parent, the name is invalid, or this
 *   user may not write there.
 * @retval CS_ERR_NO_MEMORY There are too many objects without keys.
 */
cs_error_t confdb_object_create(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *object_name,
	size_t object_name_len,
	hdb_handle_t *object_handle);

/**
 * Destroys an object and its subtree. On error, nothing is deleted.
 *
 * @param object_handle The object.
 * @retval CS_ERR_ACCESS There is no such object, or this user may not delete one of
 *   its keys.
 */
cs_error_t confdb_object_destroy(
	confdb_handle_t handle,
	hdb_handle_t object_handle);

/**
 * Gets the parent of an object. The parent of the root is 0.
 *
 * @param object_handle The object.
 * @param parent_object_handle Receives the handle.
 * @retval CS_ERR_ACCESS There is no such object.
 */
cs_error_t confdb_object_parent_get(
	confdb_handle_t handle,
	hdb_handle_t object_handle,
	hdb_handle_t *parent_object_handle);

/**
 * Gets the name of an object.
 *
 * @param object_handle The object.
 * @param object_name Receives the name, at most 256 bytes without a NUL.
 * @param object_name_len Receives its length.
 * @retval CS_ERR_ACCESS There is no such object.
 */
cs_error_t confdb_object_name_get(
	confdb_handle_t handle,
	hdb_handle_t object_handle,
	char *object_name,
	size_t *object_name_len);

/**
 * Creates an untyped key, or replaces the value of an existing one.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name: letters, digits, and _ - / : are allowed.
 * @param key_name_len The length of the name in bytes.
 * @param value The value, copied.
 * @param value_len The length of the value in bytes, at most 16384.
 * @retval CS_ERR_ACCESS There is no such object, the name or value is invalid,
 *   or this user may not write the key.
 */
cs_error_t confdb_key_create(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	const void *value,
	size_t value_len);

/**
 * Creates a typed key, or replaces the value and type of an existing one.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name: letters, digits, and _ - / : are allowed.
 * @param value The value, copied.
 * @param value_len The length of the value in bytes, at most 16384.
 * @param type Its type. For a number, value_len must be the size of the type.
 * @retval CS_ERR_ACCESS There is no such object, the name or value is invalid,
 *   or this user may not write the key.
 */
cs_error_t confdb_key_create_typed(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const char *key_name,
	const void *value,
	size_t value_len,
	confdb_value_types_t type);

/**
 * Deletes a key.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param key_name_len The length of the name in bytes.
 * @param value Ignored.
 * @param value_len Ignored.
 * @retval CS_ERR_ACCESS There is no such key, or this user may not delete it.
 */
cs_error_t confdb_key_delete(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	const void *value,
	size_t value_len);

/**
 * Reads a key.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param key_name_len The length of the name in bytes.
 * @param value Receives the value, at most 256 bytes.
 * @param value_len Receives the length of the value.
 * @retval CS_ERR_ACCESS There is no such key.
 * @retval CS_ERR_TOO_BIG The value exceeds 256 bytes.
 */
cs_error_t confdb_key_get(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	void *value,
	size_t *value_len);

/**
 * Reads a key with its type.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param value Receives the value, at most 256 bytes.
 * @param value_len Receives the length of the value.
 * @param type Receives its type.
 * @retval CS_ERR_ACCESS There is no such key.
 * @retval CS_ERR_TOO_BIG The value exceeds 256 bytes.
 */
cs_error_t confdb_key_get_typed(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const char *key_name,
	void *value,
	size_t *value_len,
	confdb_value_types_t *type);

/**
 * Reads a key of any length.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param value Points to the buffer for the value. If *value is NULL, the
 *   library allocates the buffer and the caller frees it.
 * @param value_len Receives the length of the value.
 * @param type Receives its type.
 * @retval CS_ERR_ACCESS There is no such key.
 */
cs_error_t confdb_key_get_typed2(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const char *key_name,
	void **value,
	size_t *value_len,
	confdb_value_types_t *type);

/**
 * Replaces the value of a key, keeping its type.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param key_name_len The length of the name in bytes.
 * @param old_value Ignored.
 * @param old_value_len Ignored.
 * @param new_value The value, copied.
 * @param new_value_len The length of the value in bytes.
 * @retval CS_ERR_ACCESS There is no such key, the value is invalid, or this
 *   user may not write the key.
 */
cs_error_t confdb_key_replace(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	const void *old_value,
	size_t old_value_len,
	const void *new_value,
	size_t new_value_len);

/**
 * Increments or decrements an integer key. The value wraps around at the limits
 * of its type.
 *
 * @param parent_object_handle The object that contains the key.
 * @param key_name Its name.
 * @param key_name_len The length of the name in bytes.
 * @param value Receives the new value, truncated to 32 bits.
 * @retval CS_ERR_ACCESS There is no such key, it is not an integer, or this
 *   user may not write it.
 */
cs_error_t confdb_key_increment(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	unsigned int *value);
cs_error_t confdb_key_decrement(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *key_name,
	size_t key_name_len,
	unsigned int *value);

/**
 * Starts a search for an object by name.
 *
 * @param parent_object_handle The parent object.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_object_find_start(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle);

/**
 * Finds an object by its name. Names are unique, so a second call finds
 * nothing.
 *
 * @param parent_object_handle The parent object.
 * @param object_name The name.
 * @param object_name_len The length of the name in bytes.
 * @param object_handle Receives the handle of the object.
 * @retval CS_ERR_ACCESS There is no further object with that name.
 * @retval CS_ERR_CONTEXT_NOT_FOUND confdb_object_find_start was not called.
 */
cs_error_t confdb_object_find(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	const void *object_name,
	size_t object_name_len,
	hdb_handle_t *object_handle);

/**
 * Ends a search.
 *
 * @param parent_object_handle The parent object.
 * @retval CS_ERR_LIBRARY No search was started on that object.
 */
cs_error_t confdb_object_find_destroy(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle);

/**
 * Starts an iteration over child objects.
 *
 * @param parent_object_handle The parent object.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_object_iter_start(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle);

/**
 * Gets the next child object.
 *
 * @param parent_object_handle The parent object.
 * @param object_handle Receives the handle of the child.
 * @param object_name Receives its name, at most 256 bytes without a NUL.
 * @param object_name_len Receives the length of the name.
 * @retval CS_ERR_ACCESS The iteration is complete.
 * @retval CS_ERR_CONTEXT_NOT_FOUND confdb_object_iter_start was not called.
 */
cs_error_t confdb_object_iter(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	hdb_handle_t *object_handle,
	void *object_name,
	size_t *object_name_len);

/**
 * Ends an iteration over child objects.
 *
 * @param parent_object_handle The parent object.
 * @retval CS_ERR_LIBRARY No iteration was started on that object.
 */
cs_error_t confdb_object_iter_destroy(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle);

/**
 * Starts an iteration over the keys of an object.
 *
 * @param object_handle The object.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_key_iter_start(
	confdb_handle_t handle,
	hdb_handle_t object_handle);

/**
 * Reads the next key of an object.
 *
 * @param parent_object_handle The object.
 * @param key_name Receives the name of the key, at most 256 bytes, and a NUL.
 * @param key_name_len Receives the length of the name.
 * @param value Receives the value, at most 256 bytes.
 * @param value_len Receives the length of the value.
 * @retval CS_ERR_ACCESS The iteration is complete.
 * @retval CS_ERR_TOO_BIG The value exceeds 256 bytes; the next call continues
 *   with the following key.
 * @retval CS_ERR_CONTEXT_NOT_FOUND confdb_key_iter_start was not called.
 */
cs_error_t confdb_key_iter(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	void *key_name,
	size_t *key_name_len,
	void *value,
	size_t *value_len);

/**
 * Reads the next key of an object with its type.
 *
 * @param parent_object_handle The object.
 * @param key_name Receives the name of the key, at most 256 bytes, and a NUL.
 * @param value Receives the value, at most 256 bytes.
 * @param value_len Receives the length of the value.
 * @param type Receives its type.
 * @retval CS_ERR_ACCESS The iteration is complete.
 * @retval CS_ERR_TOO_BIG The value exceeds 256 bytes; the next call continues
 *   with the following key.
 * @retval CS_ERR_CONTEXT_NOT_FOUND confdb_key_iter_start was not called.
 */
cs_error_t confdb_key_iter_typed(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	char *key_name,
	void *value,
	size_t *value_len,
	confdb_value_types_t *type);

/**
 * Reads the next key of an object, of any length.
 *
 * @param parent_object_handle The object.
 * @param key_name Receives the name of the key, at most 256 bytes, and a NUL.
 * @param value Points to the buffer for the value. If *value is NULL, the
 *   library allocates the buffer and the caller frees it.
 * @param value_len Receives the length of the value.
 * @param type Receives its type.
 * @retval CS_ERR_ACCESS The iteration is complete.
 * @retval CS_ERR_CONTEXT_NOT_FOUND confdb_key_iter_start was not called.
 */
cs_error_t confdb_key_iter_typed2(
	confdb_handle_t handle,
	hdb_handle_t parent_object_handle,
	char *key_name,
	void **value,
	size_t *value_len,
	confdb_value_types_t *type);

/**
 * Gets the application context of a handle.
 *
 * @param context Receives the pointer; NULL if none was stored.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_context_get(
	confdb_handle_t handle,
	const void **context);

/**
 * Sets the application context of a handle. The library never dereferences the
 * pointer.
 *
 * @param context The pointer, or NULL.
 * @retval CS_ERR_BAD_HANDLE The handle is invalid.
 */
cs_error_t confdb_context_set(
	confdb_handle_t handle,
	const void *context);

#ifdef __cplusplus
}
#endif

#endif /* COROSYNC_CONFDB_H_DEFINED */
