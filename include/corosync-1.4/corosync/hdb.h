/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The handle database of corosync 1.4: a table of reference-counted objects that
 * are named by 64-bit handles. This file replaces the hdb.h of corosync 3, which
 * needs libqb and reports errors differently. It needs no library.
 *
 * Functions with a result return -1 and set errno on failure: EBADF for a handle
 * that does not exist, ENOMEM without memory. Several threads may share a
 * database, but only one at a time may iterate over it.
 */
#ifndef HDB_H_DEFINED
#define HDB_H_DEFINED

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/** The lower half is a table index, the upper half a check value that detects stale handles. */
typedef uint64_t hdb_handle_t;

#define HDB_D_FORMAT "%" PRIu64
#define HDB_X_FORMAT "%" PRIx64

enum HDB_HANDLE_STATE { HDB_HANDLE_STATE_EMPTY, HDB_HANDLE_STATE_PENDINGREMOVAL, HDB_HANDLE_STATE_ACTIVE };

struct hdb_handle {
	int state;
	void *instance;
	int check;
	int ref_count;
};

/** A database whose bytes are all zero is empty and ready for use. */
struct hdb_handle_database {
	unsigned int handle_count;
	struct hdb_handle *handles;
	unsigned int iterator;
	void (*destructor)(void *instance); /**< runs before an object is freed; may be NULL */
	pthread_mutex_t lock;
	unsigned int first_run;             /**< unused */
};

/** Defines a database at file scope. */
#define DECLARE_HDB_DATABASE(name, destructor) \
	static struct hdb_handle_database name = { 0, NULL, 0, destructor, PTHREAD_MUTEX_INITIALIZER, 0 };

static inline void hdb_database_lock(pthread_mutex_t *mutex) { pthread_mutex_lock(mutex); }
static inline void hdb_database_unlock(pthread_mutex_t *mutex) { pthread_mutex_unlock(mutex); }
static inline void hdb_database_lock_init(pthread_mutex_t *mutex) { pthread_mutex_init(mutex, NULL); }
static inline void hdb_database_lock_destroy(pthread_mutex_t *mutex) { pthread_mutex_destroy(mutex); }

/** Returns the table index of a handle. */
static inline unsigned int hdb_base_convert(hdb_handle_t handle) { return (uint32_t)handle; }

/** Converts a table index to a handle that matches any check value. */
static inline unsigned long long hdb_nocheck_convert(unsigned int position) { return ~0ULL << 32 | position; }

/** Initializes an empty database without a destructor. */
static inline void hdb_create(struct hdb_handle_database *db) { memset(db, 0, sizeof(*db)); }

/** Frees the table; objects in it are not destroyed. */
static inline void hdb_destroy(struct hdb_handle_database *db)
{
	free(db->handles);
	hdb_create(db);
}

/* Private: the handle of a table entry. */
static inline hdb_handle_t hdb_handle_at_(const struct hdb_handle_database *db, unsigned int position)
{
	return (hdb_handle_t)(uint32_t)db->handles[position].check << 32 | position;
}

/* Private: locks the database and returns the entry of a handle, or fails with the database unlocked. */
static inline struct hdb_handle *hdb_enter_(struct hdb_handle_database *db, hdb_handle_t handle, int least_state)
{
	unsigned int position = hdb_base_convert(handle);

	hdb_database_lock(&db->lock);
	if (position < db->handle_count && db->handles[position].state >= least_state &&
	    (handle == hdb_handle_at_(db, position) || handle == hdb_nocheck_convert(position)))
		return &db->handles[position];
	hdb_database_unlock(&db->lock);
	errno = EBADF;
	return NULL;
}

/* Private: takes a reference to an object. */
static inline int hdb_acquire_(struct hdb_handle_database *db, hdb_handle_t handle, int least_state, void **instance)
{
	struct hdb_handle *entry = hdb_enter_(db, handle, least_state);

	*instance = NULL;
	if (entry == NULL)
		return -1;
	entry->ref_count++;
	*instance = entry->instance;
	hdb_database_unlock(&db->lock);
	return 0;
}

/** Allocates a zeroed object with one reference, and stores its handle. */
static inline int hdb_handle_create(struct hdb_handle_database *db, int size, hdb_handle_t *handle)
{
	struct hdb_handle entry = { HDB_HANDLE_STATE_ACTIVE, calloc(1, size != 0 ? (size_t)size : 1), (int)random() | 1, 1 };
	unsigned int position = 0;

	if (entry.instance == NULL)
		return -1;
	hdb_database_lock(&db->lock);
	while (position < db->handle_count && db->handles[position].state != HDB_HANDLE_STATE_EMPTY)
		position++;
	if (position == db->handle_count) {
		void *table = realloc(db->handles, (position + 1) * sizeof(entry));

		if (table == NULL) {
			hdb_database_unlock(&db->lock);
			free(entry.instance);
			errno = ENOMEM;
			return -1;
		}
		db->handles = (struct hdb_handle *)table;
		db->handle_count++;
	}
	db->handles[position] = entry;
	*handle = hdb_handle_at_(db, position);
	hdb_database_unlock(&db->lock);
	return 0;
}

/** Looks up an object and acquires a reference. */
static inline int hdb_handle_get(struct hdb_handle_database *db, hdb_handle_t handle, void **instance)
{
	return hdb_acquire_(db, handle, HDB_HANDLE_STATE_ACTIVE, instance);
}

/** Like hdb_handle_get, but also finds an object that is marked for deletion. */
static inline int hdb_handle_get_always(struct hdb_handle_database *db, hdb_handle_t handle, void **instance)
{
	return hdb_acquire_(db, handle, HDB_HANDLE_STATE_PENDINGREMOVAL, instance);
}

/** Releases a reference; the last one destroys the object. */
static inline int hdb_handle_put(struct hdb_handle_database *db, hdb_handle_t handle)
{
	struct hdb_handle *entry = hdb_enter_(db, handle, HDB_HANDLE_STATE_PENDINGREMOVAL);
	void *dead = NULL;

	if (entry == NULL)
		return -1;
	if (--entry->ref_count == 0) {
		dead = entry->instance;
		entry->state = HDB_HANDLE_STATE_EMPTY;
	}
	hdb_database_unlock(&db->lock);
	if (dead != NULL && db->destructor != NULL)
		db->destructor(dead);
	free(dead);
	return 0;
}

/** Marks an object for deletion and releases its initial reference. */
static inline int hdb_handle_destroy(struct hdb_handle_database *db, hdb_handle_t handle)
{
	struct hdb_handle *entry = hdb_enter_(db, handle, HDB_HANDLE_STATE_PENDINGREMOVAL);

	if (entry == NULL)
		return -1;
	entry->state = HDB_HANDLE_STATE_PENDINGREMOVAL;
	hdb_database_unlock(&db->lock);
	return hdb_handle_put(db, handle);
}

/** Returns the reference count. */
static inline int hdb_handle_refcount_get(struct hdb_handle_database *db, hdb_handle_t handle)
{
	struct hdb_handle *entry = hdb_enter_(db, handle, HDB_HANDLE_STATE_PENDINGREMOVAL);
	int count;

	if (entry == NULL)
		return -1;
	count = entry->ref_count;
	hdb_database_unlock(&db->lock);
	return count;
}

/** Starts an iteration over all objects. */
static inline void hdb_iterator_reset(struct hdb_handle_database *db) { db->iterator = 0; }

/** Acquires a reference to the next object; returns -1 at the end. */
static inline int hdb_iterator_next(struct hdb_handle_database *db, void **instance, hdb_handle_t *handle)
{
	int result = -1;

	hdb_database_lock(&db->lock);
	for (; result != 0 && db->iterator < db->handle_count; db->iterator++) {
		struct hdb_handle *entry = &db->handles[db->iterator];

		if (entry->state == HDB_HANDLE_STATE_ACTIVE) {
			entry->ref_count++;
			*instance = entry->instance;
			*handle = hdb_handle_at_(db, db->iterator);
			result = 0;
		}
	}
	hdb_database_unlock(&db->lock);
	return result;
}

#endif /* HDB_H_DEFINED */
