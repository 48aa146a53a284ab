/* libSaLck: the lock service of the SA Forum. */
#include <limits.h>

#include <openais/saLck.h>

#include "saf.h"

enum { OPEN, OPEN_ASYNC, CLOSE, LOCK, LOCK_ASYNC, UNLOCK, UNLOCK_ASYNC, PURGE, LIMIT };
enum { OPENED = 9, GRANTED, WAITER, UNLOCKED };

#define LOCKS_MAX 4096
#define LIMIT_LEASE UINT64_C(0x4c45415345) /* the limit that stands for the lease */
#define WITH_TOKEN 336                     /* a flag behind a request for a lock: the grant has the token appended */

/* Words of a lock's object, behind struct saf_opened. */
enum { TOKEN = 4, HELD };
_Static_assert(sizeof(struct saf_opened) <= TOKEN * sizeof(uint64_t), "state fits");

static const SaVersionT supported = { 'B', 3, 1 };

_Static_assert(sizeof(SaLckCallbacksT) <= SAF_ASKED * sizeof(void *), "state fits");

static SaLckCallbacksT *callbacks_of(struct shim *o) { return (SaLckCallbacksT *)&o->extra; }
/* A lock has the handle of its resource as id, and a copy of the name: the resource may be closed by then. */
#define resource_of saf_opened
#define lock_of saf_opened

/*
 * Locks that have ended lately, and their connections. Whoever unlocks one again learns that it is gone; other ids are wrong. There is no
 * mutex, which a forked child could find taken: two threads at one place would cost the right error, and nothing else.
 */
#define ENDED 256
static struct {
	uint64_t lock, service;
} ended[ENDED];

static void release_lock(struct shim *l)
{
	static unsigned int next;
	unsigned int i = __atomic_fetch_add(&next, 1, __ATOMIC_RELAXED) % ENDED;

	__atomic_store_n(&ended[i].service, lock_of(l)->service, __ATOMIC_RELAXED);
	__atomic_store_n(&ended[i].lock, l->handle, __ATOMIC_RELEASE);
	if (l->extra.words[HELD])
		shim_lease_release(lock_of(l)->service, SHIM_SA_LCK);
	saf_release_opened(l);
}

/* hold is called after a grant, before the application learns of it. */
static SaAisErrorT hold(struct shim *l, uint64_t token)
{
	SaAisErrorT error = (SaAisErrorT)shim_lease_acquire(lock_of(l)->service, SHIM_SA_LCK);

	if (error == SA_AIS_OK) {
		l->extra.words[TOKEN] = token;
		__atomic_store_n(&l->extra.words[HELD], 1, __ATOMIC_RELEASE);
	}
	return error;
}

static SaAisErrorT watch_lease(SaLckHandleT handle) { return (SaAisErrorT)shim_lease_watch(handle, SHIM_SA_LCK, LIMIT, LIMIT_LEASE); }

static SaAisErrorT missing(SaLckLockIdT id)
{
	uint64_t service = 0;
	size_t i;

	for (i = 0; i < ENDED; i++)
		if (__atomic_load_n(&ended[i].lock, __ATOMIC_ACQUIRE) == id)
			service = __atomic_load_n(&ended[i].service, __ATOMIC_RELAXED);
	return service != 0 && saf_asked(service, SHIM_SA_LCK, 1) == SA_AIS_OK ? SA_AIS_ERR_NOT_EXIST : SA_AIS_ERR_BAD_HANDLE;
}

EXPORT SaAisErrorT saLckInitialize(SaLckHandleT *handle, const SaLckCallbacksT *callbacks, SaVersionT *version)
{
	return saf_open(SHIM_SA_LCK, handle, callbacks, sizeof(*callbacks), version, supported);
}

EXPORT SaAisErrorT saLckSelectionObjectGet(SaLckHandleT handle, SaSelectionObjectT *object)
{
	return saf_selection_object(handle, SHIM_SA_LCK, object);
}

EXPORT SaAisErrorT saLckOptionCheck(SaLckHandleT handle, SaLckOptionsT *options)
{
	int fd;
	SaAisErrorT error = (SaAisErrorT)shim_fd(handle, SHIM_SA_LCK, &fd);

	if (error == SA_AIS_OK && options == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	if (error == SA_AIS_OK)
		*options = SA_LCK_OPT_ORPHAN_LOCKS;
	return error;
}

EXPORT SaAisErrorT saLckFinalize(SaLckHandleT handle)
{
	SaAisErrorT error = (SaAisErrorT)legacy_finalize(handle, SHIM_SA_LCK);

	if (error == SA_AIS_OK) {
		shim_each_finalize(SHIM_SA_RESOURCE, 0, handle);
		shim_each_finalize(SHIM_SA_LOCK, 0, handle);
	}
	return error;
}

/* open_resource makes the handle, and asks the service. */
static SaAisErrorT open_resource(SaLckHandleT handle, const SaNameT *name, SaLckResourceOpenFlagsT flags, const SaInvocationT *invocation,
	SaLckResourceHandleT *resource)
{
	unsigned char request[304] = { 0 }, reply[32];
	size_t size = invocation != NULL ? 304 : 296;
	struct shim *o;
	SaAisErrorT error;

	if ((flags & ~(SaLckResourceOpenFlagsT)SA_LCK_RESOURCE_CREATE) != 0)
		return SA_AIS_ERR_BAD_FLAGS;
	error = saf_new_opened(SHIM_SA_RESOURCE, handle, name, flags, &o);
	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, invocation != NULL ? OPEN_ASYNC : OPEN, size);
	saf_name(request, 16, name);
	set32(request, 280, flags);
	set64(request, 288, o->handle);
	if (invocation != NULL)
		set64(request, 296, *invocation);
	error = saf_ask(handle, SHIM_SA_LCK, request, size, NULL, 0, reply, sizeof(reply));
	if (error == SA_AIS_OK)
		resource_of(o)->id = get64(reply, 24);
	return saf_end_open(o, error, resource);
}

EXPORT SaAisErrorT saLckResourceOpen(SaLckHandleT handle, const SaNameT *name, SaLckResourceOpenFlagsT flags, SaTimeT timeout,
	SaLckResourceHandleT *resource)
{
	if (saf_bad(name) || resource == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	return saf_late(timeout) ? SA_AIS_ERR_TIMEOUT : open_resource(handle, name, flags, NULL, resource);
}

EXPORT SaAisErrorT saLckResourceOpenAsync(SaLckHandleT handle, SaInvocationT invocation, const SaNameT *name, SaLckResourceOpenFlagsT flags)
{
	SaLckResourceHandleT resource;
	SaAisErrorT error;

	if (saf_bad(name))
		return SA_AIS_ERR_INVALID_PARAM;
	error = saf_callback(handle, SHIM_SA_LCK, offsetof(SaLckCallbacksT, saLckResourceOpenCallback));
	return error != SA_AIS_OK ? error : open_resource(handle, name, flags, &invocation, &resource);
}

EXPORT SaAisErrorT saLckResourceClose(SaLckResourceHandleT resource)
{
	unsigned char request[296] = { 0 }, reply[LEGACY_REPLY_HEAD];
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(resource, SHIM_SA_RESOURCE, &o);

	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, CLOSE, sizeof(request));
	set64(request, 16, resource_of(o)->id);
	saf_name(request, 24, resource_of(o)->name);
	set64(request, 288, resource);
	error = saf_ask(resource_of(o)->service, SHIM_SA_LCK, request, sizeof(request), NULL, 0, reply, sizeof(reply));
	if (error == SA_AIS_OK) {
		shim_finalize(o);
		shim_each_finalize(SHIM_SA_LOCK, 1, resource);
	}
	shim_put(o);
	return error;
}

/* while_connected is a shim_timeout that lasts as long as the connection of a handle. */
static int while_connected(void *handle)
{
	int64_t ns;

	/* After saLckFinalize, the service responds with the error for that. */
	if (shim_lease_remaining(*(const uint64_t *)handle, SHIM_SA_LCK, &ns) == CS_ERR_LIBRARY)
		return 0;
	return ns > 0 && ns < (int64_t)SA_TIME_ONE_SECOND ? (int)(ns / SA_TIME_ONE_MILLISECOND) + 1 : INT_MAX;
}

/* ask_waiting is saf_ask_apart for a request that fails when the lease ends the first connection. */
static SaAisErrorT ask_waiting(uint64_t handle, const struct iovec *request, void *reply, size_t room, size_t least)
{
	struct core_call call;
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_open_timed(SHIM_SA_LCK, while_connected, &handle, &o);

	if (error != SA_AIS_OK)
		return (SaAisErrorT)legacy_open_error((cs_error_t)error);
	pthread_cleanup_push(saf_hang_up, o);
	error = (SaAisErrorT)legacy_ask(o->handle, SHIM_SA_LCK, request, 1, reply, room, least, &call);
	pthread_cleanup_pop(1);
	return error;
}

/*
 * ask_lock asks for a lock. A thread that waits has a connection of its own: others may go on over the first one, which is named by
 * what was opened over it.
 */
static SaAisErrorT ask_lock(SaLckResourceHandleT resource, SaLckLockIdT *id, SaLckLockModeT mode, SaLckLockFlagsT flags,
	SaLckWaiterSignalT signal, uint32_t number, uint64_t last, SaLckLockStatusT *status)
{
	unsigned char request[344] = { 0 }, reply[40] = { 0 };
	struct iovec iov = { request, sizeof(request) };
	struct shim *o, *l;
	SaAisErrorT error;

	if (id == NULL || (number == LOCK && status == NULL) || (mode != SA_LCK_PR_LOCK_MODE && mode != SA_LCK_EX_LOCK_MODE))
		return SA_AIS_ERR_INVALID_PARAM;
	if ((flags & ~(SaLckLockFlagsT)(SA_LCK_LOCK_NO_QUEUE | SA_LCK_LOCK_ORPHAN)) != 0)
		return SA_AIS_ERR_BAD_FLAGS;
	error = (SaAisErrorT)shim_get(resource, SHIM_SA_RESOURCE, &o);
	if (error != SA_AIS_OK)
		return error;
	if (number == LOCK_ASYNC)
		error = saf_callback(resource_of(o)->service, SHIM_SA_LCK, offsetof(SaLckCallbacksT, saLckLockGrantCallback));
	if (error == SA_AIS_OK)
		error = watch_lease(resource_of(o)->service);
	if (error == SA_AIS_OK)
		error = saf_new_opened(SHIM_SA_LOCK, resource_of(o)->service, resource_of(o)->name, flags, &l);
	if (error != SA_AIS_OK) {
		shim_put(o);
		return error;
	}
	l->release = release_lock;
	lock_of(l)->id = resource;
	*id = l->handle; /* the callback may come before this call returns */
	legacy_head(request, number, sizeof(request));
	set64(request, 16, resource_of(o)->id);
	saf_name(request, 24, resource_of(o)->name);
	set64(request, 288, l->handle);
	set32(request, 296, mode);
	set32(request, 304, flags);
	set64(request, 312, signal);
	set64(request, 320, resource);
	set64(request, 328, last);
	set32(request, WITH_TOKEN, 1);
	if (number == LOCK)
		error = ask_waiting(resource_of(o)->service, &iov, reply, sizeof(reply), 32);
	else
		error = saf_ask(resource_of(o)->service, SHIM_SA_LCK, request, sizeof(request), NULL, 0, reply, LEGACY_REPLY_HEAD);
	if (error == SA_AIS_OK && number == LOCK && get32(reply, 24) == SA_LCK_LOCK_GRANTED)
		error = hold(l, get64(reply, 32));
	if (error == SA_AIS_OK && status != NULL)
		*status = (SaLckLockStatusT)get32(reply, 24);
	if (error != SA_AIS_OK)
		shim_finalize(l);
	shim_put(l);
	shim_put(o);
	return error;
}

EXPORT SaAisErrorT saLckResourceLock(SaLckResourceHandleT resource, SaLckLockIdT *id, SaLckLockModeT mode, SaLckLockFlagsT flags,
	SaLckWaiterSignalT signal, SaTimeT timeout, SaLckLockStatusT *status)
{
	return saf_late(timeout) ? SA_AIS_ERR_TIMEOUT : ask_lock(resource, id, mode, flags, signal, LOCK, (uint64_t)timeout, status);
}

EXPORT SaAisErrorT saLckResourceLockAsync(SaLckResourceHandleT resource, SaInvocationT invocation, SaLckLockIdT *id, SaLckLockModeT mode,
	SaLckLockFlagsT flags, SaLckWaiterSignalT signal)
{
	return ask_lock(resource, id, mode, flags, signal, LOCK_ASYNC, invocation, NULL);
}

static SaAisErrorT unlock(SaLckLockIdT id, const SaInvocationT *invocation)
{
	unsigned char request[304] = { 0 }, reply[LEGACY_REPLY_HEAD];
	size_t size = invocation != NULL ? 304 : 296;
	struct shim *l;
	SaAisErrorT error = (SaAisErrorT)shim_get(id, SHIM_SA_LOCK, &l);

	if (error != SA_AIS_OK)
		return error == SA_AIS_ERR_BAD_HANDLE ? missing(id) : error;
	if (invocation != NULL)
		error = saf_callback(lock_of(l)->service, SHIM_SA_LCK, offsetof(SaLckCallbacksT, saLckResourceUnlockCallback));
	if (error == SA_AIS_OK) {
		legacy_head(request, invocation != NULL ? UNLOCK_ASYNC : UNLOCK, size);
		saf_name(request, 16, lock_of(l)->name);
		set64(request, 280, lock_of(l)->id);
		set64(request, 288, id);
		if (invocation != NULL)
			set64(request, 296, *invocation);
		error = saf_ask(lock_of(l)->service, SHIM_SA_LCK, request, size, NULL, 0, reply, sizeof(reply));
		if (error == SA_AIS_OK && invocation == NULL)
			shim_finalize(l);
	}
	shim_put(l);
	return error;
}

EXPORT SaAisErrorT saLckResourceUnlock(SaLckLockIdT id, SaTimeT timeout)
{
	return saf_late(timeout) ? SA_AIS_ERR_TIMEOUT : unlock(id, NULL);
}

EXPORT SaAisErrorT saLckResourceUnlockAsync(SaInvocationT invocation, SaLckLockIdT id) { return unlock(id, &invocation); }

EXPORT SaAisErrorT saLckLockPurge(SaLckResourceHandleT resource)
{
	unsigned char request[288] = { 0 }, reply[LEGACY_REPLY_HEAD];
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(resource, SHIM_SA_RESOURCE, &o);

	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, PURGE, sizeof(request));
	saf_name(request, 16, resource_of(o)->name);
	set64(request, 280, resource);
	error = saf_ask(resource_of(o)->service, SHIM_SA_LCK, request, sizeof(request), NULL, 0, reply, sizeof(reply));
	shim_put(o);
	return error;
}

EXPORT SaAisErrorT saLckLimitGet(SaLckHandleT handle, SaLckLimitIdT limit, SaLimitValueT *value)
{
	static const SaUint64T limits[] = { [SA_LCK_MAX_NUM_LOCKS_ID] = LOCKS_MAX };

	return saf_limit(handle, SHIM_SA_LCK, 3, limits, sizeof(limits) / sizeof(*limits), limit, value);
}

EXPORT SaAisErrorT saLckLockTokenGet(SaLckLockIdT id, SaUint64T *token)
{
	struct shim *l;
	SaAisErrorT error;

	if (token == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = (SaAisErrorT)shim_get(id, SHIM_SA_LOCK, &l);
	if (error != SA_AIS_OK)
		return error == SA_AIS_ERR_BAD_HANDLE ? missing(id) : error;
	if (__atomic_load_n(&l->extra.words[HELD], __ATOMIC_ACQUIRE))
		*token = l->extra.words[TOKEN];
	else
		error = SA_AIS_ERR_NOT_EXIST;
	shim_put(l);
	return error;
}

EXPORT SaAisErrorT saLckLeaseGet(SaLckHandleT handle, SaTimeT *remaining)
{
	return saf_lease(handle, SHIM_SA_LCK, LIMIT, LIMIT_LEASE, remaining);
}

/* hold_async is hold for a grant that comes as an event. */
static SaAisErrorT hold_async(const struct core_event *e)
{
	const unsigned char *m = (const unsigned char *)e->data;
	struct shim *l;
	SaAisErrorT error;

	if (shim_get(get64(m, 48), SHIM_SA_LOCK, &l) != CS_OK)
		return SA_AIS_ERR_NOT_EXIST;
	error = hold(l, e->length >= 64 ? get64(m, 56) : 0);
	shim_put(l);
	return error;
}

/* alive says whether a program still has what an event is about, and ends it if it is over. */
static int alive(uint64_t handle, enum shim_kind kind, int over)
{
	struct shim *o;

	if (shim_get(handle, kind, &o) != CS_OK)
		return 0;
	if (over)
		shim_finalize(o);
	shim_put(o);
	return 1;
}

static cs_error_t deliver(struct shim *o, struct core_event *e)
{
	const SaLckCallbacksT c = *callbacks_of(o);
	const unsigned char *m = (const unsigned char *)e->data;
	static const uint64_t sizes[] = { 48, 56, 64, 48 };
	uint32_t id;
	SaAisErrorT error;

	if (e->length < LEGACY_REPLY_HEAD)
		return CS_ERR_LIBRARY;
	id = get32(m, 8);
	error = (SaAisErrorT)get32(m, 16);
	if (id < OPENED || id > UNLOCKED || e->length < sizes[id - OPENED])
		return CS_ERR_LIBRARY;
	if (!alive(get64(m, 24), SHIM_SA_RESOURCE, id == OPENED && error != SA_AIS_OK) && id != OPENED)
		return CS_OK; /* closed meanwhile */
	switch (id) {
	case OPENED:
		if (c.saLckResourceOpenCallback != NULL)
			c.saLckResourceOpenCallback(get64(m, 32), get64(m, 24), error);
		break;
	case GRANTED:
		if (error == SA_AIS_OK && get32(m, 40) == SA_LCK_LOCK_GRANTED && (error = hold_async(e)) == SA_AIS_ERR_LIBRARY)
			return CS_ERR_LIBRARY;
		if (!alive(get64(m, 48), SHIM_SA_LOCK, error != SA_AIS_OK))
			error = SA_AIS_ERR_NOT_EXIST;
		if (c.saLckLockGrantCallback != NULL)
			c.saLckLockGrantCallback(get64(m, 32), (SaLckLockStatusT)get32(m, 40), error);
		break;
	case WAITER:
		if (c.saLckLockWaiterCallback != NULL)
			c.saLckLockWaiterCallback(get64(m, 32), get64(m, 40), (SaLckLockModeT)get32(m, 48), (SaLckLockModeT)get32(m, 56));
		break;
	case UNLOCKED:
		if (!alive(get64(m, 40), SHIM_SA_LOCK, error == SA_AIS_OK))
			error = SA_AIS_ERR_NOT_EXIST;
		if (c.saLckResourceUnlockCallback != NULL)
			c.saLckResourceUnlockCallback(get64(m, 32), error);
		break;
	}
	return CS_OK;
}

EXPORT SaAisErrorT saLckDispatch(SaLckHandleT handle, SaDispatchFlagsT flags)
{
	return saf_dispatch(handle, SHIM_SA_LCK, flags, deliver);
}
