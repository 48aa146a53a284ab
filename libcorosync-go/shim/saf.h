/* What the libraries of the SA Forum services share. Their errors have the numbers of cs_error_t. */
#ifndef COROSYNC_GO_SAF_H
#define COROSYNC_GO_SAF_H

#include <stdlib.h>

#include <openais/saAis.h>

#include "legacy.h"

#define SAF_NAME 264 /* bytes of a name in a message */

static inline int saf_bad(const SaNameT *name) { return name == NULL || name->length > SA_MAX_NAME_LENGTH; }

/* saf_name writes a name into a message. */
static inline void saf_name(unsigned char *request, size_t at, const SaNameT *name)
{
	uint16_t n = name->length < SA_MAX_NAME_LENGTH ? name->length : SA_MAX_NAME_LENGTH;

	memcpy(request + at, &n, sizeof(n));
	memcpy(request + at + 8, name->value, n);
}

/* saf_read_name reads a name of a message. */
static inline void saf_read_name(const unsigned char *message, size_t at, SaNameT *name)
{
	uint32_t n = get32(message, at) & 0xffff;

	memset(name, 0, sizeof(*name));
	name->length = (SaUint16T)(n < SA_MAX_NAME_LENGTH ? n : SA_MAX_NAME_LENGTH);
	memcpy(name->value, message + at + 8, name->length);
}

#define SAF_ASKED 7 /* word of a connection with the major version that the program was written for */

/*
 * saf_open connects to a service. supported is the highest version; the minor number of the program does not matter, and the
 * program learns which version it has. callbacks leave the last word free.
 */
static inline SaAisErrorT saf_open(enum shim_kind kind, SaUint64T *handle, const void *callbacks, size_t size, SaVersionT *version,
	SaVersionT supported)
{
	struct shim *o;
	SaVersionT wanted;
	SaAisErrorT error;

	if (handle == NULL || version == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	wanted = *version;
	*version = supported;
	if (wanted.releaseCode != supported.releaseCode || wanted.majorVersion > supported.majorVersion || wanted.majorVersion == 0)
		return SA_AIS_ERR_VERSION;
	error = (SaAisErrorT)legacy_open(kind, &o);
	if (error != SA_AIS_OK)
		return error;
	if (callbacks != NULL)
		memcpy(&o->extra, callbacks, size);
	o->extra.words[SAF_ASKED] = wanted.majorVersion;
	*handle = o->handle;
	shim_put(o);
	return SA_AIS_OK;
}

/* saf_asked says whether a handle is good, and its program was written for a version or a later one. */
static inline SaAisErrorT saf_asked(uint64_t handle, enum shim_kind kind, unsigned int major)
{
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(handle, kind, &o);

	if (error != SA_AIS_OK)
		return error;
	error = o->extra.words[SAF_ASKED] >= major ? SA_AIS_OK : SA_AIS_ERR_VERSION;
	shim_put(o);
	return error;
}

/* saf_limit looks up a limit for a program that knows of limits, by its version. Ids begin with 1. */
static inline SaAisErrorT saf_limit(uint64_t handle, enum shim_kind kind, unsigned int major, const SaUint64T *limits, size_t n,
	unsigned int id, SaLimitValueT *value)
{
	SaAisErrorT error = saf_asked(handle, kind, major);

	if (error != SA_AIS_OK)
		return error;
	if (value == NULL || id == 0 || id >= n)
		return SA_AIS_ERR_INVALID_PARAM;
	value->uint64Value = limits[id];
	return SA_AIS_OK;
}

/* saf_callback says whether a program has the callback that it needs for a call. which is its offset among the callbacks. */
static inline SaAisErrorT saf_callback(uint64_t handle, enum shim_kind kind, size_t which)
{
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(handle, kind, &o);

	if (error != SA_AIS_OK)
		return error;
	error = o->extra.pointers[which / sizeof(void *)] != NULL ? SA_AIS_OK : SA_AIS_ERR_INIT;
	shim_put(o);
	return error;
}

/* saf_lease returns the remaining lease of a connection. number and argument are the service's request for it. */
static inline SaAisErrorT saf_lease(uint64_t handle, enum shim_kind kind, uint32_t number, uint64_t argument, SaTimeT *remaining)
{
	int64_t ns = 0;
	cs_error_t error;

	if (remaining == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = shim_lease_watch(handle, kind, number, argument);
	if (error == CS_OK)
		error = shim_lease_remaining(handle, kind, &ns);
	*remaining = ns;
	return (SaAisErrorT)error;
}

/* saf_late says whether a timeout is over before any answer can come. */
static inline int saf_late(SaTimeT timeout) { return timeout >= 0 && timeout < (SaTimeT)SA_TIME_ONE_MICROSECOND; }

/* What a program has opened by its name, or taken through that. shim_each_finalize finds it by the first two. */
struct saf_opened {
	uint64_t service; /* the handle of the connection */
	uint64_t id;      /* in the service; may come after the handle, with a callback */
	SaNameT *name;
	uint32_t flags;
	int opening; /* atomic: the open call has not stored the id and the handle yet */
};

static inline struct saf_opened *saf_opened(struct shim *o) { return (struct saf_opened *)&o->extra; }

static inline void saf_release_opened(struct shim *o) { free(saf_opened(o)->name); }

static inline SaAisErrorT saf_new_opened(enum shim_kind kind, uint64_t service, const SaNameT *name, uint32_t flags, struct shim **object)
{
	SaAisErrorT error = (SaAisErrorT)shim_new(kind, object);

	if (error != SA_AIS_OK)
		return error;
	(*object)->release = saf_release_opened;
	saf_opened(*object)->service = service;
	saf_opened(*object)->flags = flags;
	saf_opened(*object)->name = malloc(sizeof(*name));
	if (saf_opened(*object)->name == NULL) {
		shim_finalize(*object);
		shim_put(*object);
		return SA_AIS_ERR_NO_MEMORY;
	}
	*saf_opened(*object)->name = *name;
	return SA_AIS_OK;
}

/* saf_end_open ends a call that opens something. After an error the handle goes, else the program has it. */
static inline SaAisErrorT saf_end_open(struct shim *o, SaAisErrorT error, SaUint64T *handle)
{
	if (error == SA_AIS_OK)
		*handle = o->handle;
	else
		shim_finalize(o);
	__atomic_store_n(&saf_opened(o)->opening, 0, __ATOMIC_RELEASE);
	shim_put(o);
	return error;
}

/* saf_opened_late is for the answer that comes with a callback. The program may have closed the handle by then. */
static inline void saf_opened_late(uint64_t handle, enum shim_kind kind, SaAisErrorT error, uint64_t id)
{
	struct shim *o;

	if (shim_get(handle, kind, &o) != CS_OK)
		return;
	saf_opened(o)->id = id;
	if (error != SA_AIS_OK)
		shim_finalize(o);
	shim_put(o);
}

static inline SaAisErrorT saf_selection_object(uint64_t handle, enum shim_kind kind, SaSelectionObjectT *object)
{
	int fd = -1;
	SaAisErrorT error;

	if (object == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = (SaAisErrorT)shim_fd(handle, kind, &fd);
	if (error == SA_AIS_OK)
		*object = (SaSelectionObjectT)fd;
	return error;
}

/* saf_dispatch waits only if it is to go on for ever, as the standard says. */
static inline SaAisErrorT saf_dispatch(uint64_t handle, enum shim_kind kind, SaDispatchFlagsT flags, shim_deliver deliver)
{
	cs_dispatch_flags_t how = flags == SA_DISPATCH_ONE ? CS_DISPATCH_ONE_NONBLOCKING : (cs_dispatch_flags_t)flags;
	SaAisErrorT error;

	if (flags != SA_DISPATCH_ONE && flags != SA_DISPATCH_ALL && flags != SA_DISPATCH_BLOCKING)
		return SA_AIS_ERR_INVALID_PARAM;
	error = (SaAisErrorT)shim_dispatch(handle, kind, how, deliver);
	return flags == SA_DISPATCH_ONE && error == SA_AIS_ERR_TRY_AGAIN ? SA_AIS_OK : error;
}

/* saf_ask sends a request that is one piece, or two. */
static inline SaAisErrorT saf_ask(uint64_t handle, enum shim_kind kind, const void *request, size_t size, const void *more, size_t length,
	void *reply, size_t room)
{
	struct iovec iov[2] = { shim_bytes(request, size), shim_bytes(more, length) };
	struct core_call call;

	return (SaAisErrorT)legacy_ask(handle, kind, iov, length > 0 ? 2 : 1, reply, room, room, &call);
}

/* saf_ask_name sends a request about a name, which stands first in it. */
static inline SaAisErrorT saf_ask_name(uint64_t handle, enum shim_kind kind, uint32_t number, const SaNameT *name, unsigned char *request,
	size_t size, void *reply, size_t room)
{
	if (saf_bad(name))
		return SA_AIS_ERR_INVALID_PARAM;
	legacy_head(request, number, size);
	saf_name(request, 16, name);
	return saf_ask(handle, kind, request, size, NULL, 0, reply, room);
}

static inline void saf_hang_up(void *connection)
{
	shim_finalize(connection);
	shim_put(connection);
}

/* saf_ask_apart has a connection of its own for a request that may take long. Other threads go on over the first one. */
static inline SaAisErrorT saf_ask_apart(enum shim_kind kind, const struct iovec *iov, unsigned int iovcnt, void *reply, size_t room,
	size_t least, size_t *whole)
{
	struct core_call call = { 0 };
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)legacy_open(kind, &o);

	if (error != SA_AIS_OK)
		return error;
	pthread_cleanup_push(saf_hang_up, o);
	error = (SaAisErrorT)legacy_ask(o->handle, kind, iov, iovcnt, reply, room, least, &call);
	pthread_cleanup_pop(1);
	if (whole != NULL)
		*whole = call.out[0].iov_len;
	return error;
}

#endif
