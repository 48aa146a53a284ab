/* safemember cpg|evs: the program of testdata/safemember, with one of the C libraries. */
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cpg.h>
#include <corosync/evs.h>

static int use_evs;
static uint64_t handle;

static void must(cs_error_t error)
{
	if (error != CS_OK) {
		printf("error %d\n", error);
		exit(1);
	}
}

static void cpg_message(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid, void *msg, size_t length)
{
	puts(msg);
}

static void cpg_view(cpg_handle_t h, const struct cpg_name *group, const struct cpg_address *members, size_t count,
		     const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	printf("members %zu\n", count);
}

static void evs_message(hdb_handle_t h, unsigned int node, const void *msg, size_t length)
{
	puts(msg);
}

static void evs_view(hdb_handle_t h, const unsigned int *members, size_t count, const unsigned int *left, size_t left_count,
		     const unsigned int *joined, size_t joined_count, const struct evs_ring_id *ring)
{
	printf("members %zu\n", count);
}

static void *dispatch(void *unused)
{
	must(use_evs ? evs_dispatch(handle, CS_DISPATCH_BLOCKING) : cpg_dispatch(handle, CS_DISPATCH_BLOCKING));
	return NULL;
}

int main(int argc, char **argv)
{
	cpg_callbacks_t cpg_callbacks = { cpg_message, cpg_view };
	evs_callbacks_t evs_callbacks = { evs_message, evs_view };
	struct cpg_name cpg_group = { 6, "safe-c" };
	struct evs_group evs_group = { "safe" };
	pthread_t thread;
	sigset_t signals;
	int which;

	setlinebuf(stdout);
	sigemptyset(&signals);
	sigaddset(&signals, SIGUSR1);
	sigaddset(&signals, SIGUSR2);
	pthread_sigmask(SIG_BLOCK, &signals, NULL);
	use_evs = argc > 1 && strcmp(argv[1], "evs") == 0;
	must(use_evs ? evs_initialize(&handle, &evs_callbacks) : cpg_initialize(&handle, &cpg_callbacks));
	must(use_evs ? evs_join(handle, &evs_group, 1) : cpg_join(handle, &cpg_group));
	pthread_create(&thread, NULL, dispatch, NULL);
	while (sigwait(&signals, &which) == 0) {
		char text[1000] = { 0 };
		struct iovec iov = { text, sizeof text };
		int safe = which == SIGUSR2;

		strcpy(text, safe ? "safe" : "agreed");
		must(use_evs ? evs_mcast_joined(handle, safe ? EVS_TYPE_SAFE : EVS_TYPE_AGREED, &iov, 1) :
			       cpg_mcast_joined(handle, safe ? CPG_TYPE_SAFE : CPG_TYPE_AGREED, &iov, 1));
	}
	return 1;
}
