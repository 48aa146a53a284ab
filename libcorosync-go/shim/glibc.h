/* Replacements for what glibc 2.28 lacks. */
#ifndef COROSYNC_GO_GLIBC_H
#define COROSYNC_GO_GLIBC_H

#include <semaphore.h>
#include <stdint.h>

/*
 * sem_wait_for takes a process-shared semaphore and returns 0. It returns -1 after `ns` nanoseconds, or earlier after a
 * signal. Setting the system clock does not affect it. It is a cancellation point.
 */
int sem_wait_for(sem_t *sem, int64_t ns);

/* single_threaded returns 1 if the process is known to have one thread. */
int single_threaded(void);

#endif
