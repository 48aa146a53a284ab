/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * A handle database: a table of reference-counted objects that are named by
 * 64-bit handles. It wraps libqb's, so an application that uses it must link
 * with -lqb. The client libraries do not use it; it exists for source
 * compatibility. Without libqb's headers, this file declares only hdb_handle_t
 * and its formats.
 *
 * An object lives while it has references. hdb_handle_create returns it with
 * one reference, hdb_handle_get acquires another, and hdb_handle_put releases
 * one. hdb_handle_destroy marks the object for deletion and releases the
 * initial reference. Functions with a result return 0, or a negative errno
 * value (-EBADF for a handle that does not exist); hdb_error_to_cs of
 * corosync/corotypes.h translates it. Several threads may share a database, but
 * only one at a time may iterate over it.
 */
#ifndef HDB_H_DEFINED
#define HDB_H_DEFINED

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <errno.h>
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <pthread.h>
#include <stdint.h>
#include <inttypes.h>
#include <unistd.h>

/* A compiler without __has_include needs libqb. */
#ifdef __has_include
#if !__has_include(<qb/qbhdb.h>)
#define HDB_WITHOUT_LIBQB
#endif
#endif

#ifdef HDB_WITHOUT_LIBQB

typedef uint64_t hdb_handle_t;

#define HDB_D_FORMAT "%" PRIu64
#define HDB_X_FORMAT "%" PRIx64

#else

#include <qb/qbhdb.h>

typedef qb_handle_t hdb_handle_t;

/* printf formats of a handle, decimal and hexadecimal. */
#define HDB_D_FORMAT QB_HDB_D_FORMAT
#define HDB_X_FORMAT QB_HDB_X_FORMAT

/* struct hdb_handle_database is the type of a database. */
#define hdb_handle_database qb_hdb

/* DECLARE_HDB_DATABASE(name, destructor) defines one at file scope. */
#define DECLARE_HDB_DATABASE QB_HDB_DECLARE

static inline void hdb_database_lock(pthread_mutex_t *mutex)
{
	pthread_mutex_lock(mutex);
}

static inline void hdb_database_unlock(pthread_mutex_t *mutex)
{
	pthread_mutex_unlock(mutex);
}

static inline void hdb_database_lock_init(pthread_mutex_t *mutex)
{
	pthread_mutex_init(mutex, NULL);
}

static inline void hdb_database_lock_destroy(pthread_mutex_t *mutex)
{
	pthread_mutex_destroy(mutex);
}

/** Initializes a database that was not declared with DECLARE_HDB_DATABASE. */
static inline void hdb_create(struct hdb_handle_database *handle_database)
{
	qb_hdb_create(handle_database);
}

/** Frees the table; objects in it are not destroyed. */
static inline void hdb_destroy(struct hdb_handle_database *handle_database)
{
	qb_hdb_destroy(handle_database);
}

/** Allocates a zeroed object of instance_size bytes and returns its handle. */
static inline int hdb_handle_create(struct hdb_handle_database *handle_database,
				    int instance_size, hdb_handle_t *handle_id_out)
{
	return qb_hdb_handle_create(handle_database, instance_size, handle_id_out);
}

/** Looks up an object and acquires a reference. */
static inline int hdb_handle_get(struct hdb_handle_database *handle_database,
				 hdb_handle_t handle_in, void **instance)
{
	return qb_hdb_handle_get(handle_database, handle_in, instance);
}

/** Like hdb_handle_get, but also finds an object that is marked for deletion. */
static inline int hdb_handle_get_always(struct hdb_handle_database *handle_database,
					hdb_handle_t handle_in, void **instance)
{
	return qb_hdb_handle_get_always(handle_database, handle_in, instance);
}

/** Releases a reference; the last one destroys the object. */
static inline int hdb_handle_put(struct hdb_handle_database *handle_database,
				 hdb_handle_t handle_in)
{
	return qb_hdb_handle_put(handle_database, handle_in);
}

/** Invalidates the handle; the object is freed with its last reference. */
static inline int hdb_handle_destroy(struct hdb_handle_database *handle_database,
				     hdb_handle_t handle_in)
{
	return qb_hdb_handle_destroy(handle_database, handle_in);
}

/** Returns the reference count, for tests. */
static inline int hdb_handle_refcount_get(struct hdb_handle_database *handle_database,
					  hdb_handle_t handle_in)
{
	return qb_hdb_handle_refcount_get(handle_database, handle_in);
}

/** Starts an iteration over all objects. */
static inline void hdb_iterator_reset(struct hdb_handle_database *handle_database)
{
	qb_hdb_iterator_reset(handle_database);
}

/** Acquires a reference to the next object; returns nonzero at the end. */
static inline int hdb_iterator_next(struct hdb_handle_database *handle_database,
				    void **instance, hdb_handle_t *handle)
{
	return qb_hdb_iterator_next(handle_database, instance, handle);
}

/** Returns the lower half of a handle, its table index. */
static inline unsigned int hdb_base_convert(hdb_handle_t handle)
{
	return qb_hdb_base_convert(handle);
}

/** Converts a table index to a handle that bypasses validation. */
static inline unsigned long long hdb_nocheck_convert(unsigned int handle)
{
	return qb_hdb_nocheck_convert(handle);
}

#endif /* HDB_WITHOUT_LIBQB */

#endif /* HDB_H_DEFINED */
