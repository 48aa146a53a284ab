/* See glibc.h. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "glibc.h"

#define SECOND INT64_C(1000000000)

/* A semaphore begins with 64 bits: the value in the low half, the number of waiters in the high half. */
#define WAITER (UINT64_C(1) << 32)
#define VALUE_HALF (__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__)

static int (*clockwait)(sem_t *, clockid_t, const struct timespec *); /* since 2.30 */

__attribute__((constructor)) static void look_up(void)
{
	clockwait = (int (*)(sem_t *, clockid_t, const struct timespec *))dlsym(RTLD_DEFAULT, "sem_clockwait");
	if (clockwait == NULL)
		dlerror(); /* the error is not the program's */
}

int sem_wait_for(sem_t *sem, int64_t ns)
{
	struct timespec limit = { 0, 0 };

	if (clockwait != NULL)
		clock_gettime(CLOCK_MONOTONIC, &limit);
	ns += limit.tv_nsec;
	limit.tv_sec += (time_t)(ns / SECOND);
	limit.tv_nsec = (long)(ns % SECOND);
	if (clockwait != NULL)
		return clockwait(sem, CLOCK_MONOTONIC, &limit);

	/* sem_timedwait would follow the system clock, and a step backwards would prolong a lease. */
	pthread_testcancel();
	__atomic_fetch_add((uint64_t *)sem, WAITER, __ATOMIC_SEQ_CST);
	syscall(SYS_futex, (uint32_t *)sem + VALUE_HALF, FUTEX_WAIT, 0, &limit, NULL, 0);
	__atomic_fetch_sub((uint64_t *)sem, WAITER, __ATOMIC_SEQ_CST);
	return sem_trywait(sem);
}

/* __libc_single_threaded needs 2.32. This directory has two links, and one for each thread. */
int single_threaded(void)
{
	struct statx task;

	return statx(AT_FDCWD, "/proc/self/task", 0, STATX_NLINK, &task) == 0 && task.stx_nlink == 3;
}
