/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The object database of corosync 1.x: a tree of named objects with keys. A
 * service reaches it through struct corosync_api_v1. Names are counted, not
 * terminated. Functions return 0 on success and -1 on failure.
 */
#ifndef OBJDB_H_DEFINED
#define OBJDB_H_DEFINED

#include <stdio.h>

#include <corosync/hdb.h>

/** The root object. */
#define OBJECT_PARENT_HANDLE 0xFFFFFFFF00000000ULL

typedef enum {
	OBJDB_VALUETYPE_INT16,
	OBJDB_VALUETYPE_UINT16,
	OBJDB_VALUETYPE_INT32,
	OBJDB_VALUETYPE_UINT32,
	OBJDB_VALUETYPE_INT64,
	OBJDB_VALUETYPE_UINT64,
	OBJDB_VALUETYPE_FLOAT,
	OBJDB_VALUETYPE_DOUBLE,
	OBJDB_VALUETYPE_STRING,
	OBJDB_VALUETYPE_ANY
} objdb_value_types_t;

typedef enum { OBJECT_TRACK_DEPTH_ONE, OBJECT_TRACK_DEPTH_RECURSIVE } object_track_depth_t;
typedef enum { OBJECT_KEY_CREATED, OBJECT_KEY_REPLACED, OBJECT_KEY_DELETED } object_change_type_t;
typedef enum { OBJDB_RELOAD_NOTIFY_START, OBJDB_RELOAD_NOTIFY_END, OBJDB_RELOAD_NOTIFY_FAILED } objdb_reload_notify_type_t;

/* Callbacks of object_track_start. */
typedef void (*object_key_change_notify_fn_t)(object_change_type_t change, hdb_handle_t parent, hdb_handle_t object,
	const void *name, size_t name_len, const void *key, size_t key_len, const void *value, size_t value_len, void *data);
typedef void (*object_create_notify_fn_t)(hdb_handle_t parent, hdb_handle_t object, const void *name, size_t name_len, void *data);
typedef void (*object_destroy_notify_fn_t)(hdb_handle_t parent, const void *name, size_t name_len, void *data);
typedef void (*object_reload_notify_fn_t)(objdb_reload_notify_type_t step, int flush, void *data);

/** A permitted name of a child object. */
struct object_valid {
	char *object_name;
	size_t object_len;
};

/** A permitted key. The callback returns 0 to accept a value. */
struct object_key_valid {
	char *key_name;
	size_t key_len;
	int (*validate_callback)(const void *key, size_t key_len, const void *value, size_t value_len);
};

/* Private: runs of members that struct objdb_iface_ver0 and struct corosync_api_v1 have in common. */
#define OBJDB_MEMBERS_ \
	int (*object_create)(hdb_handle_t parent, hdb_handle_t *object, const void *name, size_t name_len); \
	int (*object_priv_set)(hdb_handle_t object, void *data); \
	int (*object_key_create)(hdb_handle_t object, const void *key, size_t key_len, const void *value, size_t value_len); \
	int (*object_destroy)(hdb_handle_t object); \
	int (*object_valid_set)(hdb_handle_t object, struct object_valid *names, size_t count); \
	int (*object_key_valid_set)(hdb_handle_t object, struct object_key_valid *keys, size_t count); \
	int (*object_find_create)(hdb_handle_t parent, const void *name, size_t name_len, hdb_handle_t *search); \
	int (*object_find_next)(hdb_handle_t search, hdb_handle_t *object); \
	int (*object_find_destroy)(hdb_handle_t search); \
	int (*object_key_get)(hdb_handle_t object, const void *key, size_t key_len, void **value, size_t *value_len); \
	int (*object_priv_get)(hdb_handle_t object, void **data); \
	int (*object_key_replace)(hdb_handle_t object, const void *key, size_t key_len, const void *value, size_t value_len); \
	int (*object_key_delete)(hdb_handle_t object, const void *key, size_t key_len); \
	int (*object_iter_reset)(hdb_handle_t parent); \
	int (*object_iter)(hdb_handle_t parent, void **name, size_t *name_len, hdb_handle_t *object); \
	int (*object_key_iter_reset)(hdb_handle_t object); \
	int (*object_key_iter)(hdb_handle_t object, void **key, size_t *key_len, void **value, size_t *value_len); \
	int (*object_parent_get)(hdb_handle_t object, hdb_handle_t *parent); \
	int (*object_name_get)(hdb_handle_t object, char *name, size_t *name_len); \
	int (*object_dump)(hdb_handle_t object, FILE *to); \
	int (*object_key_iter_from)(hdb_handle_t object, hdb_handle_t position, void **key, size_t *key_len, void **value, \
		size_t *value_len); \
	int (*object_track_start)(hdb_handle_t object, object_track_depth_t depth, object_key_change_notify_fn_t, \
		object_create_notify_fn_t, object_destroy_notify_fn_t, object_reload_notify_fn_t, void *data); \
	void (*object_track_stop)(object_key_change_notify_fn_t, object_create_notify_fn_t, object_destroy_notify_fn_t, \
		object_reload_notify_fn_t, void *data); \
	int (*object_write_config)(const char **error); \
	int (*object_reload_config)(int flush, const char **error); \
	int (*object_key_increment)(hdb_handle_t object, const void *key, size_t key_len, unsigned int *value); \
	int (*object_key_decrement)(hdb_handle_t object, const void *key, size_t key_len, unsigned int *value);

#define OBJDB_TYPED_MEMBERS_ \
	int (*object_key_create_typed)(hdb_handle_t object, const char *key, const void *value, size_t value_len, \
		objdb_value_types_t type); \
	int (*object_key_get_typed)(hdb_handle_t object, const char *key, void **value, size_t *value_len, objdb_value_types_t *type); \
	int (*object_key_iter_typed)(hdb_handle_t object, char **key, void **value, size_t *value_len, objdb_value_types_t *type);

/** The table that a configuration plug-in receives; see corosync/engine/config.h. */
struct objdb_iface_ver0 {
	int (*objdb_init)(void);
	OBJDB_MEMBERS_
	OBJDB_TYPED_MEMBERS_
};

#endif /* OBJDB_H_DEFINED */
