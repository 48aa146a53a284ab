/* client NODES PHASE_MS INTERVAL_MS SIZE BURST_COUNT BURST_SIZE STATE_COUNT STATE_SIZE
 *
 * Generates a faults.Traffic; SIGUSR1 starts a burst. Prints lines of "CLOCK_MONOTONIC_MS EVENT VALUE":
 *   delivered  the number of its own messages so far, at most every 10 ms
 *   group      the size of the process group
 *   quorate    0 or 1
 *   members    the membership, with bit N set for node N
 *   error      the result of a call that failed; the process exits
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>

static long nodes, phase, interval, size, burst_count, burst_size, state_count, state_size;
static unsigned self;
static volatile sig_atomic_t bursts;

static long now(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void record(const char *event, long value) { printf("%ld %s %ld\n", now(), event, value); }

static int accepted(cs_error_t result)
{
	if (result != CS_OK && result != CS_ERR_TRY_AGAIN) {
		record("error", result);
		exit(1);
	}
	return result == CS_OK;
}

static int multicast(cpg_handle_t cpg, long length)
{
	static char payload[1 << 20];
	return accepted(cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &(struct iovec){ payload, length }, 1));
}

static void on_message(cpg_handle_t cpg, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t length)
{
	static long count, last;
	if (node != self)
		return;
	count++;
	if (now() - last >= 10) {
		last = now();
		record("delivered", count);
	}
}

/* After a merge, the lowest node of the larger side sends the state from within the callback. */
static void on_group(cpg_handle_t cpg, const struct cpg_name *group, const struct cpg_address *members, size_t n_members,
		     const struct cpg_address *left, size_t n_left, const struct cpg_address *joined, size_t n_joined)
{
	static int formed;
	unsigned stayed = 0;
	record("group", n_members);
	for (size_t i = 0; i < n_members; i++)
		stayed |= 1u << members[i].nodeid;
	for (size_t i = 0; i < n_joined; i++)
		stayed &= ~(1u << joined[i].nodeid);
	if (formed && n_joined && 2 * __builtin_popcount(stayed) >= nodes && __builtin_ctz(stayed) == self)
		for (long i = 0; i < state_count; i++)
			while (!multicast(cpg, state_size))
				usleep(10000);
	formed |= n_members == nodes;
}

static void on_quorum(quorum_handle_t quorum, uint32_t quorate, uint64_t ring, uint32_t n_members, uint32_t *members)
{
	long set = 0;
	for (uint32_t i = 0; i < n_members; i++)
		set |= 1L << members[i];
	record("quorate", quorate);
	record("members", set);
}

static void on_signal(int number) { bursts++; }

static void watch_quorum(void)
{
	quorum_handle_t quorum;
	uint32_t type;
	while (quorum_initialize(&quorum, &(quorum_callbacks_t){ on_quorum }, &type) != CS_OK)
		usleep(200000);
	while (!accepted(quorum_trackstart(quorum, CS_TRACK_CURRENT | CS_TRACK_CHANGES)))
		usleep(100000);
	for (;;)
		accepted(quorum_dispatch(quorum, CS_DISPATCH_BLOCKING));
}

static void generate_traffic(void)
{
	cpg_handle_t cpg;
	struct pollfd events = { .events = POLLIN };
	while (cpg_initialize(&cpg, &(cpg_callbacks_t){ on_message, on_group }) != CS_OK)
		usleep(200000);
	while (!accepted(cpg_local_get(cpg, &self)) || !accepted(cpg_join(cpg, &(struct cpg_name){ 7, "compare" })))
		usleep(100000);
	cpg_fd_get(cpg, &events.fd);
	for (long due = 0, burst_sent = 0;;) {
		/* All nodes send at the same moments. The token then rests in between, which saves most of the CPU time. */
		if (now() >= due && multicast(cpg, size))
			due = ((now() - phase) / interval + 1) * interval + phase;
		int quota = 16;
		for (; quota && burst_sent < bursts * burst_count && multicast(cpg, burst_size); quota--)
			burst_sent++;
		long wait = due - now();
		if (wait < 0 || burst_sent < bursts * burst_count)
			wait = quota ? 10 : 0;
		if (poll(&events, 1, wait) > 0)
			accepted(events.revents & POLLHUP ? CS_ERR_LIBRARY : cpg_dispatch(cpg, CS_DISPATCH_ALL));
	}
}

int main(int argc, char **argv)
{
	long *arguments[] = { &nodes, &phase, &interval, &size, &burst_count, &burst_size, &state_count, &state_size };
	if (argc - 1 != sizeof arguments / sizeof *arguments)
		return 2;
	for (int i = 1; i < argc; i++)
		*arguments[i - 1] = atol(argv[i]);
	setlinebuf(stdout);
	signal(SIGUSR1, on_signal);
	/* A separate process sees quorum changes even while a state transfer blocks. */
	if (fork() == 0)
		watch_quorum();
	generate_traffic();
}
