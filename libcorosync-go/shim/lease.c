/*
 * Ends a connection when the node's lease expires while the client owns something. Package internal/lease does the same for Go.
 *
 * The service may hang and the application may be blocked in select, so a thread polls the lease. It has a connection of its
 * own, because a forked child may be using the application's. At the deadline it shuts the application's socket down. That
 * makes the selection object readable and fails every call.
 *
 * There is no mutex, which a forked child could find locked.
 */
#define _GNU_SOURCE
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "direct.h"
#include "glibc.h"
#include "legacy.h"
#include "process.h"

#define MS INT64_C(1000000)
#define MIN_INTERVAL (20 * MS)
#define MAX_INTERVAL (1000 * MS)
#define FIRST_LEASE (2500 * MS) /* how long an owner waits for its first lease when a rolling upgrade enables leases */
#define CATCH_UP (2000 * MS)    /* how long a response may take when the known deadline is out of date */
#define WAIT_STEP_NS 200000L
#define STACK (256 * 1024)

#define REMAINING_AT 24
#define LIMITED_AT 32
#define RESPONSE_SIZE 40

#define load(p) __atomic_load_n(p, __ATOMIC_SEQ_CST)
#define store(p, v) __atomic_store_n(p, v, __ATOMIC_SEQ_CST)

struct shim_lease {
	struct shim *owner;      /* the application's connection; it outlives the thread */
	struct shim *connection; /* the thread's */
	unsigned char request[24];
	pid_t pid; /* the process that has the thread; 0: none */
	pthread_t thread;
	sem_t wake;
	int64_t deadline __attribute__((aligned(8)));
	int64_t catch_up __attribute__((aligned(8))); /* until then, a deadline inherited by fork ends nothing */
	int owned;
	int status; /* 0 until the thread's first poll, then a cs_error_t */
};

/* CLOCK_BOOTTIME continues while the machine is suspended. */
static int64_t now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_BOOTTIME, &t);
	return t.tv_sec * 1000 * MS + t.tv_nsec;
}

static int64_t smaller(int64_t a, int64_t b) { return a < b ? a : b; }

static void expire(struct shim_lease *l)
{
	store(&l->owner->expired, 1);
	shutdown(l->owner->record.live_fd, SHUT_RDWR);
}

/* enforce ends the connection if that is due. It returns the time until the next check, or 0 once the connection has ended. */
static int64_t enforce(struct shim_lease *l)
{
	int64_t deadline = load(&l->deadline), catch_up = load(&l->catch_up);
	int64_t remaining = (deadline > catch_up ? deadline : catch_up) - now();

	if (remaining <= 0 && load(&l->owned) > 0)
		expire(l);
	if (shim_hung_up(l->owner))
		return 0;
	return remaining > 0 ? smaller(remaining, MAX_INTERVAL) : MAX_INTERVAL;
}

static int timeout(void *lease) { return (int)((enforce(lease) + MS - 1) / MS); }

/* poll_service updates the deadline. An error or a short response comes from a service without leases. */
static cs_error_t poll_service(struct shim_lease *l)
{
	unsigned char response[RESPONSE_SIZE] = { 0 };
	struct core_call call = { .head = { l->request, sizeof(l->request) }, .out = { { response, sizeof(response) } } };
	int64_t asked = now(), remaining;
	cs_error_t error = shim_call_raw(l->connection, &call);

	if (error != CS_OK)
		return error;
	enforce(l); /* a late response does not revive ownership */
	remaining = (int64_t)get64(response, REMAINING_AT);
	if (call.status != CS_OK || get32(response, LIMITED_AT) == 0)
		store(&l->deadline, SHIM_UNLIMITED);
	else if (remaining > 0)
		store(&l->deadline, asked + remaining);
	else if (load(&l->deadline) == SHIM_UNLIMITED)
		store(&l->deadline, asked + FIRST_LEASE);
	store(&l->catch_up, 0);
	return CS_OK;
}

/* await_poll waits for a quarter of the remaining time, so that a late renewal is still seen. It returns 0 to stop the thread. */
static int await_poll(struct shim_lease *l)
{
	int64_t remaining = load(&l->deadline) - now(), wait = enforce(l);

	if (wait == 0)
		return 0;
	if (remaining > 0)
		wait = smaller(wait, remaining / 4 > MIN_INTERVAL ? remaining / 4 : MIN_INTERVAL);
	sem_wait_for(&l->wake, wait);
	return enforce(l) != 0;
}

static void *watch(void *lease)
{
	struct shim_lease *l = lease;
	struct shim *c = NULL;
	cs_error_t error;

	do {
		error = c != NULL ? CS_OK : shim_open_timed(l->owner->kind, timeout, l, &c);
		store(&l->connection, c);
		if (error == CS_OK && (error = poll_service(l)) != CS_OK)
			expire(l);
		store(&l->status, (int)error);
	} while (await_poll(l));
	if (c != NULL) {
		store(&l->connection, NULL);
		shim_finalize(c);
		shim_put(c);
	}
	return NULL;
}

/* forget closes a child's copy of its parent's connection, and leaves the parent's open. */
static void forget(struct shim_lease *l)
{
	if (l->connection != NULL) {
		shim_put(l->connection); /* the handle's reference */
		shim_put(l->connection); /* the thread's */
		l->connection = NULL;
	}
}

cs_error_t lease_run(struct shim *o)
{
	struct shim_lease *l = load(&o->lease);
	pid_t previous;
	pthread_attr_t attr;
	sigset_t all, old;
	int rc;

	if (l == NULL || (previous = load(&l->pid)) == getpid() ||
	    !__atomic_compare_exchange_n(&l->pid, &previous, getpid(), 0, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST))
		return CS_OK;
	forget(l);
	sem_init(&l->wake, 1, 0);
	store(&l->status, 0);
	store(&l->catch_up, now() + CATCH_UP);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	rc = pthread_create(&l->thread, &attr, watch, l);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	pthread_attr_destroy(&attr);
	if (rc == 0)
		return CS_OK;
	store(&l->status, CS_ERR_NO_RESOURCES);
	store(&l->pid, 0);
	return CS_ERR_NO_RESOURCES;
}

void lease_destroy(struct shim *o)
{
	struct shim_lease *l = o->lease;
	int state;

	if (l == NULL)
		return;
	if (l->pid == getpid()) {
		pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
		sem_post(&l->wake);
		pthread_join(l->thread, NULL);
		pthread_setcancelstate(state, NULL);
	}
	forget(l);
	free(l);
}

/* first_poll starts the thread if this process has none, and waits for its first result. */
static cs_error_t first_poll(struct shim *o)
{
	struct shim_lease *l = load(&o->lease);
	cs_error_t error = lease_run(o);

	if (error != CS_OK)
		return error;
	while (load(&l->status) == 0 && !shim_hung_up(o)) {
		pthread_testcancel();
		direct_pause(WAIT_STEP_NS);
	}
	return shim_hung_up(o) ? CS_ERR_LIBRARY : (cs_error_t)load(&l->status);
}

static void put(void *object) { shim_put(object); }

cs_error_t shim_lease_watch(uint64_t handle, enum shim_kind kind, uint32_t number, uint64_t argument)
{
	struct shim_lease *l, *none = NULL;
	struct shim *o;
	cs_error_t error = shim_get(handle, kind, &o);

	if (error != CS_OK)
		return error;
	if (load(&o->lease) == NULL && (l = calloc(1, sizeof(*l))) != NULL) {
		l->owner = o;
		legacy_head(l->request, number, sizeof(l->request));
		set64(l->request, 16, argument);
		if (!__atomic_compare_exchange_n(&o->lease, &none, l, 0, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST))
			free(l);
	}
	pthread_cleanup_push(put, o);
	error = load(&o->lease) != NULL ? first_poll(o) : CS_ERR_NO_MEMORY;
	pthread_cleanup_pop(1);
	return error;
}

/* acquire waits for a poll if the deadline is out of date: the service grants nothing without a lease. */
static cs_error_t acquire(struct shim_lease *l)
{
	int64_t until = now() + CATCH_UP;

	while (load(&l->deadline) <= now() && now() < until && !shim_hung_up(l->owner)) {
		sem_post(&l->wake);
		direct_pause(MIN_INTERVAL);
	}
	__atomic_add_fetch(&l->owned, 1, __ATOMIC_SEQ_CST);
	if (load(&l->deadline) <= now())
		expire(l);
	return shim_hung_up(l->owner) ? CS_ERR_LIBRARY : CS_OK;
}

cs_error_t shim_lease_acquire(uint64_t handle, enum shim_kind kind)
{
	struct shim *o;
	cs_error_t error = shim_get(handle, kind, &o);

	if (error != CS_OK)
		return error;
	error = load(&o->lease) != NULL ? acquire(o->lease) : CS_ERR_LIBRARY;
	shim_put(o);
	return error;
}

void shim_lease_release(uint64_t handle, enum shim_kind kind)
{
	struct shim *o;

	if (shim_get(handle, kind, &o) != CS_OK)
		return;
	__atomic_sub_fetch(&o->lease->owned, 1, __ATOMIC_SEQ_CST);
	shim_put(o);
}

cs_error_t shim_lease_remaining(uint64_t handle, enum shim_kind kind, int64_t *remaining)
{
	struct shim *o;
	int64_t deadline;
	cs_error_t error = shim_get(handle, kind, &o);

	*remaining = 0;
	if (error != CS_OK)
		return error;
	/* In this order: the service disconnects the owners before a later lease begins. */
	deadline = load(&o->lease->deadline);
	if (enforce(o->lease) == 0)
		error = CS_ERR_LIBRARY;
	else if ((*remaining = deadline == SHIM_UNLIMITED ? deadline : deadline - now()) < 0)
		*remaining = 0;
	shim_put(o);
	return error;
}
