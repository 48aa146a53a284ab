/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * Types common to all client libraries, and the functions of
 * libcorosync_common.so.4 (link with -lcorosync_common).
 *
 * These rules apply to every library unless a function states otherwise.
 *
 * Handles. A handle is a nonzero 64-bit value, valid only in the process that
 * created it. Every function returns CS_ERR_BAD_HANDLE for a handle that was
 * finalized or never existed.
 *
 * Threads. Several threads may share a handle; their requests are serialized. A
 * callback may call any function on its own handle, including finalize, in
 * which case the enclosing dispatch returns CS_ERR_BAD_HANDLE. The functions
 * are neither async-signal-safe nor interrupted by signals, and are not
 * cancellation points except while a dispatch waits.
 *
 * Callbacks run synchronously in the thread that calls dispatch. Pointer
 * arguments are valid until the callback returns. Events whose callback is NULL
 * are discarded.
 *
 * With the upstream 3.1 libraries, dispatch needs 1 MiB of stack. Give
 * dispatching threads that much if the application must run with both
 * implementations.
 *
 * Connection loss. When the daemon exits, the descriptor from fd_get polls as
 * POLLIN|POLLHUP, and requests and dispatch return CS_ERR_LIBRARY. The
 * libraries do not reconnect. Finalize the handle and initialize a new one,
 * retrying while that returns CS_ERR_LIBRARY (no daemon) or CS_ERR_TRY_AGAIN
 * (not ready).
 *
 * Blocking. Requests have no timeout, and can block for seconds during a
 * membership change. CS_ERR_TRY_AGAIN means that the call had no effect and can
 * be retried.
 *
 * Strings are NUL-terminated. CPG group names have an explicit length.
 */
#ifndef COROTYPES_H_DEFINED
#define COROTYPES_H_DEFINED

#include <stdint.h>
#include <errno.h>
#include <time.h>
#include <sys/time.h>

#ifdef __cplusplus
extern "C" {
#endif

/** A timestamp or duration in nanoseconds. */
typedef int64_t cs_time_t;

#define CS_FALSE 0
#define CS_TRUE !CS_FALSE

/** Capacity of cs_name_t, in bytes. */
#define CS_MAX_NAME_LENGTH 256

/** An infinite time. */
#define CS_TIME_END ((cs_time_t)0x7FFFFFFFFFFFFFFFULL)

/** The larger of two values; the larger one is evaluated twice. */
#define CS_MAX(x, y) (((x) > (y)) ? (x) : (y))

/*
 * printf formats: a node id (uint32_t) in decimal, the same padded to ten
 * columns, the sequence number of a ring (uint64_t) in hexadecimal, and a whole
 * ring id (node id, sequence) with both parts in hexadecimal. They require
 * <inttypes.h>.
 */
#define CS_PRI_NODE_ID "%" PRIu32
#define CS_PRI_NODE_ID_PADDED "%10" PRIu32
#define CS_PRI_RING_ID_SEQ "%" PRIx64
#define CS_PRI_RING_ID "%" PRIx32 ".%" PRIx64

/** A counted name: the first length bytes of value, 0 to CS_MAX_NAME_LENGTH. */
typedef struct {
	uint16_t length;
	uint8_t value[CS_MAX_NAME_LENGTH];
} cs_name_t;

/** A version as letter, major and minor number. */
typedef struct {
	char releaseCode;
	unsigned char majorVersion;
	unsigned char minorVersion;
} cs_version_t;

/** Dispatch modes. */
typedef enum {
	CS_DISPATCH_ONE = 1,		/**< waits for one event, and handles it */
	CS_DISPATCH_ALL = 2,		/**< handles all queued events without blocking */
	CS_DISPATCH_BLOCKING = 3,	/**< handles events until an error, or until the handle is finalized */
	CS_DISPATCH_ONE_NONBLOCKING = 4	/**< handles one event, or returns CS_ERR_TRY_AGAIN if there is none */
} cs_dispatch_flags_t;

/*
 * Flags for the trackstart functions; they may be OR-ed. CURRENT requests one
 * notification of the current state, CHANGES_ONLY one for each change, and
 * CHANGES both.
 */
#define CS_TRACK_CURRENT 0x01
#define CS_TRACK_CHANGES 0x02
#define CS_TRACK_CHANGES_ONLY 0x04

/** The result of nearly every function. Some values exist only for compatibility. */
typedef enum {
	CS_OK = 1,			/**< success */
	CS_ERR_LIBRARY = 2,		/**< no daemon, the connection is lost, or a system call failed */
	CS_ERR_VERSION = 3,
	CS_ERR_INIT = 4,
	CS_ERR_TIMEOUT = 5,
	CS_ERR_TRY_AGAIN = 6,		/**< no effect; retry later */
	CS_ERR_INVALID_PARAM = 7,	/**< invalid argument */
	CS_ERR_NO_MEMORY = 8,		/**< out of memory in the client or the daemon */
	CS_ERR_BAD_HANDLE = 9,		/**< unknown or finalized handle */
	CS_ERR_BUSY = 10,		/**< vetoed, or already in progress */
	CS_ERR_ACCESS = 11,		/**< not permitted */
	CS_ERR_NOT_EXIST = 12,		/**< the object does not exist */
	CS_ERR_NAME_TOO_LONG = 13,	/**< a name is too long, or malformed */
	CS_ERR_EXIST = 14,		/**< the object already exists */
	CS_ERR_NO_SPACE = 15,		/**< a file system is full */
	CS_ERR_INTERRUPT = 16,		/**< interrupted by a signal */
	CS_ERR_NAME_NOT_FOUND = 17,	/**< unknown node id */
	CS_ERR_NO_RESOURCES = 18,	/**< the daemon could not send, or is out of handles */
	CS_ERR_NOT_SUPPORTED = 19,	/**< unsupported by the daemon or the map */
	CS_ERR_BAD_OPERATION = 20,
	CS_ERR_FAILED_OPERATION = 21,	/**< the operation failed in the daemon */
	CS_ERR_MESSAGE_ERROR = 22,	/**< the message is invalid in the current state */
	CS_ERR_QUEUE_FULL = 23,
	CS_ERR_QUEUE_NOT_AVAILABLE = 24,
	CS_ERR_BAD_FLAGS = 25,
	CS_ERR_TOO_BIG = 26,		/**< the message size limit is exceeded */
	CS_ERR_NO_SECTIONS = 27,	/**< the end of an iteration */
	CS_ERR_CONTEXT_NOT_FOUND = 28,
	CS_ERR_TOO_MANY_GROUPS = 30,
	CS_ERR_SECURITY = 100
} cs_error_t;

/** The request timeout in milliseconds; -1 means none. */
#define CS_IPC_TIMEOUT_MS -1

#define CS_TIME_MS_IN_SEC 1000ULL
#define CS_TIME_US_IN_SEC 1000000ULL
#define CS_TIME_NS_IN_SEC 1000000000ULL
#define CS_TIME_US_IN_MSEC 1000ULL
#define CS_TIME_NS_IN_MSEC 1000000ULL
#define CS_TIME_NS_IN_USEC 1000ULL

/**
 * Returns the monotonic time in nanoseconds, or the time since the epoch if the
 * system has no monotonic clock.
 */
static inline uint64_t cs_timestamp_get(void)
{
#if defined _POSIX_MONOTONIC_CLOCK && _POSIX_MONOTONIC_CLOCK >= 0
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * CS_TIME_NS_IN_SEC + (uint64_t)now.tv_nsec;
#else
	struct timeval now;

	gettimeofday(&now, 0);
	return (uint64_t)now.tv_sec * CS_TIME_NS_IN_SEC + (uint64_t)now.tv_usec * CS_TIME_NS_IN_USEC;
#endif
}

/**
 * Converts a libqb result to a cs_error_t.
 *
 * This function is thread-safe and needs no connection.
 *
 * @param result A negative errno value, or zero or more for success. A value
 *   without a counterpart becomes CS_ERR_LIBRARY.
 */
cs_error_t qb_to_cs_error(int result);

/**
 * Returns the name of an error code.
 *
 * This function is thread-safe and needs no connection.
 *
 * @param err A value of cs_error_t; any other number yields a string that marks
 *   it as unknown.
 * @return The name of the enumerator, and "success" for CS_OK. It is never
 *   NULL, and must not be modified or freed.
 */
const char *cs_strerror(cs_error_t err);

/**
 * Converts a handle database result to a cs_error_t. See corosync/hdb.h.
 *
 * This function is thread-safe and needs no connection.
 *
 * @param res Zero, or a negative errno value: EBADF, ENOMEM, EMFILE and EACCES
 *   have a counterpart, all others become CS_ERR_LIBRARY.
 */
cs_error_t hdb_error_to_cs(int res);

#ifdef __cplusplus
}
#endif

#endif /* COROTYPES_H_DEFINED */
