/*
 * The threads of the Go runtime.
 *
 * The runtime aborts the program if it cannot start a thread, and gives each a stack of 8 MB, which mlockall makes
 * resident. So csgo_start starts small threads in advance, where a failure is an error code, and the runtime gets those.
 * They also have the signal mask and the scheduling policy of the loader, whichever thread needs them later.
 */
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "host.h"

#define THREADS 6 /* the runtime uses four, and rarely a fifth; it may start more than these */
#define STACK (256 * 1024)
#define STACK_USED (192 * 1024) /* glibc takes the program's thread-local variables from the rest */

int __real_pthread_create(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);
void *__real_malloc(size_t);
void __real_free(void *);

static struct thread {
	pthread_t id;
	sem_t running, assigned;
	void *(*run)(void *);
	void *argument;
	char *stack_top;
} threads[THREADS];

static unsigned int started;  /* by csgo_start */
static unsigned int assigned; /* to the runtime */

/* own_thread returns the calling thread if it is one of threads, else NULL. */
static struct thread *own_thread(void)
{
	for (struct thread *t = threads; t < threads + THREADS; t++)
		if (pthread_equal(__atomic_load_n(&t->id, __ATOMIC_RELAXED), pthread_self()))
			return t;
	return NULL;
}

static void *run_thread(void *argument)
{
	struct thread *t = argument;

	t->stack_top = __builtin_frame_address(0);
	__atomic_store_n(&t->id, pthread_self(), __ATOMIC_RELAXED);
	sem_post(&t->running);
	while (sem_wait(&t->assigned) != 0)
		;
	keep_signals_blocked();
	return t->run(t->argument);
}

static int start_thread(struct thread *t)
{
	pthread_attr_t attr;
	pthread_t id;
	int error;

	sem_init(&t->running, 0, 0);
	sem_init(&t->assigned, 0, 0);
	pthread_attr_init(&attr);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	pthread_attr_setstacksize(&attr, STACK);
	error = __real_pthread_create(&id, &attr, run_thread, t);
	pthread_attr_destroy(&attr);
	return error;
}

/* A thread that is still starting may hold a lock of the allocator, which a child that is forked then never gets. */
static void await_threads(void)
{
	for (struct thread *t = threads; t < threads + THREADS; t++)
		while (sem_wait(&t->running) != 0)
			;
}

/* The first call comes from the library's constructor, for the runtime's main thread. That waits for csgo_start. */
HIDDEN int __wrap_pthread_create(pthread_t *id, const pthread_attr_t *attr, void *(*run)(void *), void *argument)
{
	unsigned int n = __atomic_fetch_add(&assigned, 1, __ATOMIC_RELAXED);
	struct thread *t = n < THREADS ? &threads[n] : calloc(1, sizeof(*t));
	int error;

	if (t == NULL)
		return EAGAIN;
	if (n >= THREADS && (error = start_thread(t)) != 0) {
		__real_free(t);
		return error;
	}
	t->run = run;
	t->argument = argument;
	*id = 0; /* the threads are detached, so the runtime has no use for it */
	if (n == 0)
		restore_handlers();
	else
		sem_post(&t->assigned);
	return 0;
}

/* csgo_start starts the runtime and waits for it. It returns 0, or an errno after which it may be called again. */
int csgo_start(void)
{
	static pid_t starter;
	struct rlimit files;
	int error;

	if (!has_address_space())
		return ENOMEM;
	/* A child does not have the threads that its parent started before it failed. */
	if (starter != getpid())
		while (started > 0)
			threads[--started].id = 0;
	starter = getpid();
	for (; started < THREADS; started++)
		if ((error = start_thread(&threads[started])) != 0)
			return error;
	/* Package syscall raises this limit. Programs that use select depend on it. */
	error = getrlimit(RLIMIT_NOFILE, &files);
	sem_post(&threads[0].assigned);
	csgo_attach();
	csgo_abi();
	await_threads();
	if (error == 0)
		setrlimit(RLIMIT_NOFILE, &files);
	return 0;
}

/*
 * glibc's function calls malloc, and for the main thread it reads /proc/self/maps, which takes long in a large program.
 * The runtime estimates the stack of a thread for which it gets no answer.
 */
HIDDEN int __wrap_pthread_getattr_np(pthread_t id, pthread_attr_t *attr)
{
	struct thread *t = own_thread();

	pthread_attr_init(attr);
	return t != NULL ? pthread_attr_setstack(attr, t->stack_top - STACK_USED, STACK_USED) : ENOTSUP;
}

/*
 * glibc reserves an arena of 64 MB for each thread that calls malloc or free, and mlockall counts it. The runtime's
 * threads call them only for a few bytes when they start. They take those from here, and free nothing.
 */
static char scratch[1024] __attribute__((aligned(16)));
static size_t scratch_used;

HIDDEN void *__wrap_malloc(size_t size)
{
	if (own_thread() != NULL && size <= sizeof(scratch)) {
		size_t rounded = (size + 15) & ~(size_t)15, at = __atomic_fetch_add(&scratch_used, rounded, __ATOMIC_RELAXED);

		if (at + rounded <= sizeof(scratch))
			return scratch + at;
	}
	return __real_malloc(size);
}

HIDDEN void __wrap_free(void *p)
{
	if (own_thread() == NULL && (uintptr_t)p - (uintptr_t)scratch >= sizeof(scratch))
		__real_free(p);
}
