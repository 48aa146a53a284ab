/* A real-time thread and a normal one use the libraries on one CPU. The kernel kills the program if the former spins. */
#include "common.h"

#define RUN_NS 4000000000ull

static uint64_t end;

/* The Go core copies the name of the protocol and refuses it. A long name causes frequent garbage collections. */
static char protocol[100000];

static void call(void)
{
	cmap_handle_t h;

	CHECK(cmap_initialize(&h) != CS_OK);
}

static void *busy(void *unused)
{
	while (now_ns() < end)
		call();
	return unused;
}

int main(void)
{
	struct sched_param rr = { .sched_priority = 10 };
	struct rlimit spin_us = { 300000, 300000 };
	pthread_t thread;
	cpu_set_t cpu;

	memset(protocol, 'x', sizeof(protocol) - 1);
	CHECK(setenv("COROSYNC_IPC", protocol, 1) == 0);
	CPU_ZERO(&cpu);
	CPU_SET(sched_getcpu(), &cpu);
	CHECK(sched_setaffinity(0, sizeof(cpu), &cpu) == 0);
	CHECK(setrlimit(RLIMIT_RTTIME, &spin_us) == 0);
	call();
	end = now_ns() + RUN_NS;
	CHECK(pthread_create(&thread, NULL, busy, NULL) == 0);
	if (sched_setscheduler(0, SCHED_RR, &rr) != 0) {
		printf("skip: SCHED_RR: %s\n", strerror(errno));
		return 0;
	}
	while (now_ns() < end) {
		usleep(10 + rand() % 50);
		call();
	}
	CHECK(pthread_join(thread, NULL) == 0);
	return 0;
}
