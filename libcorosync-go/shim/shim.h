/*
 * Shared by the C libraries: handles, loading the Go core, requests, dispatch. It is in libcorosync-go-shim, which each of
 * them links. So a process has one core, whichever of the libraries it uses.
 */
#ifndef COROSYNC_GO_SHIM_H
#define COROSYNC_GO_SHIM_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include <corosync/corotypes.h>

#include "../core/core.h"
#include "bytes.h"

#define EXPORT __attribute__((visibility("default")))

/* What a handle stands for. A handle of another kind is a bad handle. */
enum shim_kind {
	SHIM_CPG = 1, /* the services first, each with its row in shim.c */
	SHIM_CMAP,
	SHIM_QUORUM,
	SHIM_VOTEQUORUM,
	SHIM_CFG,
	SHIM_CONFDB,
	SHIM_EVS,
	SHIM_PLOAD,
	SHIM_SA_CLM,
	SHIM_SA_CKPT,
	SHIM_SA_LCK,
	SHIM_SA_EVT,
	SHIM_SA_MSG,
	SHIM_SA_TMR,
	SHIM_SA_AMF,
	SHIM_CPG_ITERATION,
	SHIM_CMAP_TRACK,
	SHIM_SA_CHECKPOINT,
	SHIM_SA_SECTIONS,
	SHIM_SA_SYNC,
	SHIM_SA_RESOURCE,
	SHIM_SA_LOCK,
	SHIM_SA_CHANNEL,
	SHIM_SA_EVENT,
	SHIM_SA_QUEUE,
	SHIM_COROIPCC, /* a connection to the service that the application names */
};

struct shim_chunk;
struct shim_lease;

/* A shim_timeout returns how many milliseconds a wait may last before it is called again. 0 ends the connection. */
typedef int (*shim_timeout)(void *argument);

/*
 * An object behind a handle. Everything but `extra` belongs to shim.c. Memory lives until the last reference is put
 * back, so a callback may finalize the handle that it was called for.
 */
struct shim {
	uint32_t kind;
	uint32_t refs;       /* under the process lock; 1 for the handle itself */
	uint32_t index;
	uint32_t generation; /* of the core that holds record.core */
	int finalized;
	uint64_t handle;
	void *context;
	void (*release)(struct shim *); /* frees what `extra` holds; may be NULL */

	/* Connections only. */
	struct core_record record;
	pthread_mutex_t requests;  /* one request at a time */
	unsigned int waiting;      /* replies to come for who has that lock: 1 or 0 */
	unsigned int owed;         /* replies to requests whose thread was cancelled, or has left by longjmp */
	unsigned int turn;         /* counts requests */
	pthread_mutex_t events;    /* one thread at a time takes events */
	struct shim_chunk *chunk;  /* events taken from the daemon and not yet delivered */
	struct shim_chunk *spare;
	unsigned int debt;         /* events taken whose byte is still in byte_fd */
	int failed;                /* the connection is broken, as the core has found out */
	int gone;                  /* the daemon had hung up before it was finalized */

	union {
		uint64_t words[8];
		void *pointers[8];
		unsigned char bytes[64];
	} extra;

	/* Behind `extra`, whose offset the other libraries have compiled in. */
	shim_timeout timeout; /* may be NULL */
	void *timeout_argument;
	struct shim_lease *lease; /* may be NULL */
	int expired;              /* the lease has ended the connection */
};

/* shim_open makes a connection and the handle for it. Nothing is left behind if it fails. */
EXPORT cs_error_t shim_open(enum shim_kind kind, struct shim **object);

/* shim_open_timed is shim_open for a connection whose setup and requests give up when `timeout` says so. */
EXPORT cs_error_t shim_open_timed(enum shim_kind kind, shim_timeout timeout, void *argument, struct shim **object);

/* shim_open_coroipc is shim_open for SHIM_COROIPCC. `sizes` are those of the request, response and event buffers. */
EXPORT cs_error_t shim_open_coroipc(const char *socket_name, int32_t service, const uint64_t sizes[3], struct shim **object);

/* For a coroipc connection: whether the service queues events for lack of space, and whether it has closed the connection. */
EXPORT int shim_coroipc_congested(const struct shim *object);
EXPORT int shim_coroipc_closed(const struct shim *object);

/* shim_hung_up reports, without waiting, whether a connection has ended. */
EXPORT int shim_hung_up(const struct shim *object);

/* shim_new makes an object that is no connection. */
EXPORT cs_error_t shim_new(enum shim_kind kind, struct shim **object);

/* shim_get finds the object of a handle and takes a reference; shim_put gives it back. */
EXPORT cs_error_t shim_get(uint64_t handle, enum shim_kind kind, struct shim **object);
EXPORT void shim_put(struct shim *object);

/* shim_finalize makes the handle invalid and ends the conversation, once: CS_ERR_BAD_HANDLE the second time. */
EXPORT cs_error_t shim_finalize(struct shim *object);

/* shim_each_finalize does that to every object of a kind whose extra.words[word] has the value. */
EXPORT void shim_each_finalize(enum shim_kind kind, unsigned int word, uint64_t value);

/*
 * shim_request sends a request and waits for the reply. It returns the error on the way, or else that of the reply, which is in
 * call->status too. shim_call_raw keeps the two apart. shim_send sends a request that has no reply.
 */
EXPORT cs_error_t shim_request(uint64_t handle, enum shim_kind kind, struct core_call *call);
EXPORT cs_error_t shim_call_raw(struct shim *object, struct core_call *call);
EXPORT cs_error_t shim_send(struct shim *object, struct core_call *call);

/*
 * Messages of 3.x. A request begins with its number (0) and its length (8), and has its fields from 16 on. A reply or an event has
 * its error at 16, and its fields from 24 on. Package ipcmsg has the same offsets, for the daemon.
 */
/* shim_head writes the header of a request. */
static inline void shim_head(unsigned char *request, uint32_t number, size_t length)
{
	set32(request, 0, number);
	set32(request, 8, (uint32_t)length);
}

/*
 * shim_ask sends a request of one piece, whose header it writes, and copies the reply. It returns the error on the way, or that
 * of the reply. A reply without error has at least `length` bytes. One with an error may be shorter: so let the memory be zero.
 */
EXPORT cs_error_t shim_ask(uint64_t handle, enum shim_kind kind, uint32_t number, void *request, size_t size, void *reply, size_t length);

/* shim_tell is shim_ask where the reply has nothing but its error. */
EXPORT cs_error_t shim_tell(uint64_t handle, enum shim_kind kind, uint32_t number, void *request, size_t size);

/* shim_answered says whether such a reply has come. */
static inline int shim_answered(const unsigned char *reply) { return get32(reply, REPLY_STATUS) != 0; }

/* shim_fits says whether an event has n elements from an offset on. */
static inline int shim_fits(const struct core_event *e, size_t at, uint64_t n, size_t size)
{
	return e->length >= at && n <= (e->length - at) / size;
}

/*
 * shim_dispatch hands events to deliver, with no lock held and nothing of the core beneath. deliver may finalize the handle,
 * dispatch again, end its thread or jump out. If it does not return CS_OK, the dispatch ends. An event has a whole header; its
 * fields are for deliver to check.
 */
typedef cs_error_t (*shim_deliver)(struct shim *object, struct core_event *event);
EXPORT cs_error_t shim_dispatch(uint64_t handle, enum shim_kind kind, cs_dispatch_flags_t flags, shim_deliver deliver);

/*
 * Leases; see lease.c. shim_lease_watch comes before the others. Its first call starts polling with the given request and waits
 * for the first response. shim_lease_acquire is called between a grant and its delivery to the application, and
 * shim_lease_release when that ownership ends.
 */
#define SHIM_UNLIMITED INT64_MAX /* the remaining time with a service that has no leases */
EXPORT cs_error_t shim_lease_watch(uint64_t handle, enum shim_kind kind, uint32_t number, uint64_t argument);
EXPORT cs_error_t shim_lease_acquire(uint64_t handle, enum shim_kind kind);
EXPORT void shim_lease_release(uint64_t handle, enum shim_kind kind);
EXPORT cs_error_t shim_lease_remaining(uint64_t handle, enum shim_kind kind, int64_t *remaining);

EXPORT cs_error_t shim_fd(uint64_t handle, enum shim_kind kind, int *fd);
EXPORT cs_error_t shim_context_get(uint64_t handle, enum shim_kind kind, void **context);
EXPORT cs_error_t shim_context_set(uint64_t handle, enum shim_kind kind, const void *context);

static inline struct iovec shim_bytes(const void *base, size_t length)
{
	struct iovec v = { (void *)base, length };
	return v;
}

#endif
