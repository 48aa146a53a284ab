/*
 * Loads the Go core, once per process, at the first call that needs it.
 *
 * A Go runtime does not survive fork. So a child that has inherited a loaded core loads another copy; see corefile.c.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <linux/futex.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "glibc.h"
#include "process.h"

#define LOADER_STACK (256 * 1024)

static struct process *process;
static pid_t process_pid; /* looked at only where the kernel cannot wipe the page */
static int wiped;
static uint32_t generations; /* cores loaded by this process and its ancestors */

static void lock(int *word)
{
	int seen = 0;

	if (__atomic_compare_exchange_n(word, &seen, 1, 0, __ATOMIC_ACQUIRE, __ATOMIC_RELAXED))
		return;
	while (__atomic_exchange_n(word, 2, __ATOMIC_ACQUIRE) != 0)
		syscall(SYS_futex, word, FUTEX_WAIT_PRIVATE, 2, NULL, NULL, 0);
}

static void unlock(int *word)
{
	if (__atomic_exchange_n(word, 0, __ATOMIC_RELEASE) == 2)
		syscall(SYS_futex, word, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0);
}

struct process *process_get(void)
{
	struct process *p = __atomic_load_n(&process, __ATOMIC_ACQUIRE);
	struct process *none = NULL;

	if (p == NULL) {
		size_t size = (size_t)sysconf(_SC_PAGESIZE);

		p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		if (p == MAP_FAILED)
			return NULL;
		wiped = madvise(p, size, MADV_WIPEONFORK) == 0;
		process_pid = getpid();
		if (!__atomic_compare_exchange_n(&process, &none, p, 0, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) {
			munmap(p, size);
			p = none;
		}
	}
	if (!wiped && process_pid != getpid()) {
		memset(p, 0, sizeof(*p));
		process_pid = getpid();
	}
	return p;
}

/* ThreadSanitizer, in a program that is built with it, does not see a lock that is no mutex: it is told. */
extern void __tsan_acquire(void *) __attribute__((weak));
extern void __tsan_release(void *) __attribute__((weak));

void process_lock(struct process *p)
{
	lock(&p->lock);
	if (__tsan_acquire != NULL)
		__tsan_acquire(&p->lock);
}

void process_unlock(struct process *p)
{
	if (__tsan_release != NULL)
		__tsan_release(&p->lock);
	unlock(&p->lock);
}

/*
 * The kernel's call and not pthread_sigmask, which would leave the signals of glibc's own (cancellation, setuid in
 * threads) open to run on a small stack. The synchronous ones stay open: a fault in here is to look like one anywhere.
 */
#define BIT(s) (1ULL << ((s) - 1))

core_mask core_enter(void)
{
	static const uint64_t all = ~(BIT(SIGSEGV) | BIT(SIGBUS) | BIT(SIGFPE) | BIT(SIGILL) | BIT(SIGTRAP) | BIT(SIGSYS));
	core_mask old = { 0 };

	syscall(SYS_rt_sigprocmask, SIG_SETMASK, &all, &old.mask, sizeof(all));
	if (process->attach != NULL)
		process->attach();
	return old;
}

void core_leave(core_mask mask)
{
	syscall(SYS_rt_sigprocmask, SIG_SETMASK, &mask.mask, NULL, sizeof(mask.mask));
}

/*
 * A runtime that gets no memory ends the process. So where there is a limit (RLIMIT_AS, or RLIMIT_MEMLOCK after
 * mlockall) it is asked for beforehand, and the caller gets the error.
 */
#define ROOM (32UL * 1024 * 1024)

static int room(void)
{
	void *p = mmap(NULL, ROOM, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (p == MAP_FAILED)
		return 0;
	munmap(p, ROOM);
	return 1;
}

/*
 * A fork waits for a core that is being loaded, and loading for a fork. Otherwise the child might never load anything:
 * glibc gives it the lock of the list of libraries as it was, taken.
 *
 * Each may hold a lock of the program that the other needs. So neither waits longer than LINKER_S.
 */
#define LINKER_S 1

static const pthread_mutex_t unlocked = PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP;
static pthread_mutex_t linker = PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP;

static void linker_lock(void)
{
	struct timespec until;

	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec += LINKER_S;
	pthread_mutex_timedlock(&linker, &until);
}

/* It does nothing for a thread that has waited in vain. */
static void linker_unlock(void)
{
	pthread_mutex_unlock(&linker);
}

/* glibc refuses a child what its parent has locked. ThreadSanitizer has to see an unlock. */
static void linker_renew(void)
{
	linker_unlock();
	linker = unlocked;
}

__attribute__((constructor)) static void watch_forks(void)
{
	pthread_atfork(linker_lock, linker_unlock, linker_renew);
}

static void *waiting; /* a core that was loaded and got no thread */

static cs_error_t load(struct process *p)
{
	static const char *const names[] = { "csgo_open", "csgo_step", "csgo_abort", "csgo_adopt", "csgo_request",
		"csgo_reply", "csgo_events", "csgo_shutdown", "csgo_close" };
	void *library = waiting, **function = (void **)&p->core;
	int (*start)(void), (*abi)(void), error;
	size_t i;

	if (!room())
		return CS_ERR_NO_MEMORY;
	/* Counted before: a child that is forked meanwhile finds half of it, of which nothing will come. */
	waiting = NULL;
	if (library == NULL) {
		linker_lock();
		library = core_open(generations++);
		linker_unlock();
	}
	if (library == NULL)
		return CS_ERR_LIBRARY;
	start = (int (*)(void))dlsym(library, "csgo_start");
	abi = (int (*)(void))dlsym(library, "csgo_abi");
	if (start == NULL || abi == NULL)
		return CS_ERR_VERSION;
	if ((error = start()) != 0) {
		waiting = library;
		return error == ENOMEM ? CS_ERR_NO_MEMORY : CS_ERR_NO_RESOURCES;
	}
	if (abi() != CORE_ABI)
		return CS_ERR_VERSION;
	if ((p->attach = (void (*)(void))dlsym(library, "csgo_attach")) == NULL)
		dlerror(); /* the error is not the program's */
	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if ((function[i] = dlsym(library, names[i])) == NULL)
			return CS_ERR_VERSION;
	return CS_OK;
}

/* The thread that loads. */
enum { NOBODY, HELPER, CALLER };

#define HELPER_S 1 /* how long a helper gets to begin */

/* help loads in a thread of its own, if the dynamic linker can be had, whose lock dladdr takes and gives back. */
static void *help(void *argument)
{
	struct process *p = argument;
	int nobody = NOBODY;
	Dl_info info;

	dladdr((void *)help, &info);
	if (!__atomic_compare_exchange_n(&p->loader, &nobody, HELPER, 0, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE))
		return NULL;
	syscall(SYS_futex, &p->loader, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0);
	return (void *)(uintptr_t)load(p);
}

/* helped waits until the helper has begun. 0: it may not any more. */
static int helped(struct process *p)
{
	struct timespec until;
	int nobody = NOBODY;

	clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_sec += HELPER_S;
	while (__atomic_load_n(&p->loader, __ATOMIC_ACQUIRE) == NOBODY)
		if (syscall(SYS_futex, &p->loader, FUTEX_WAIT_BITSET | FUTEX_PRIVATE_FLAG, NOBODY, &until, NULL, FUTEX_BITSET_MATCH_ANY) != 0 &&
		    errno == ETIMEDOUT)
			break;
	return !__atomic_compare_exchange_n(&p->loader, &nobody, CALLER, 0, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE);
}

/*
 * The runtime's threads inherit the signal mask and the scheduling of the loading thread. So the loader blocks all signals.
 * It does so with pthread_sigmask, which leaves glibc's own signals alone: setuid needs them in all threads.
 *
 * Loading takes a millisecond. A helper thread does it if the program
 *
 * - has other threads: they would get our signals meanwhile
 * - is real-time: the runtime must not be. This thread cannot step down for a while, as it may not be allowed to become
 *   real-time again
 *
 * Exception: in a library's constructor this thread holds the lock of the dynamic linker, and a helper would wait for ever.
 */
static cs_error_t load_quietly(struct process *p)
{
	struct sched_param none = { 0 };
	int policy = sched_getscheduler(0) & ~SCHED_RESET_ON_FORK, rc = -1;
	int real_time = policy != SCHED_OTHER && policy != SCHED_BATCH && policy != SCHED_IDLE;
	pthread_attr_t attr;
	pthread_t thread;
	sigset_t all, old;
	cs_error_t error;
	void *result;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	if (p->loader != CALLER && (real_time || !single_threaded())) {
		p->loader = NOBODY;
		pthread_attr_init(&attr);
		if (real_time) {
			pthread_attr_setinheritsched(&attr, PTHREAD_EXPLICIT_SCHED);
			pthread_attr_setschedpolicy(&attr, SCHED_OTHER);
			pthread_attr_setschedparam(&attr, &none);
		}
		pthread_attr_setstacksize(&attr, LOADER_STACK);
		rc = pthread_create(&thread, &attr, help, p);
		pthread_attr_destroy(&attr);
	}
	if (rc == 0) {
		pthread_sigmask(SIG_SETMASK, &old, NULL);
		if (helped(p)) {
			pthread_join(thread, &result);
			return (cs_error_t)(uintptr_t)result;
		}
		pthread_detach(thread);
		pthread_sigmask(SIG_SETMASK, &all, NULL);
	}
	error = load(p);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return error;
}

struct process *core_get(cs_error_t *error)
{
	struct process *p = process_get();
	int state;

	*error = CS_ERR_NO_MEMORY;
	if (p == NULL)
		return NULL;
	*error = CS_OK;
	if (__atomic_load_n(&p->generation, __ATOMIC_ACQUIRE) != 0)
		return p;
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
	lock(&p->loading);
	if (p->generation == 0) {
		*error = load_quietly(p);
		if (*error == CS_OK)
			__atomic_store_n(&p->generation, generations, __ATOMIC_RELEASE);
	}
	unlock(&p->loading);
	pthread_setcancelstate(state, NULL);
	return *error == CS_OK ? p : NULL;
}
