/* client NODES PHASE_MS INTERVAL_MS SIZE BURST_COUNT BURST_SIZE STATE_COUNT STATE_SIZE LOOP_MS LOOP_PAUSE_MS LOOP_SIZE
 *
 * Generates a faults.Traffic. SIGUSR1 starts a burst, and SIGUSR2 the closed loop of the scenario's writer.
 * Prints lines of "CLOCK_MONOTONIC_US EVENT VALUE VALUE VALUE", with 0 for unused values:
 *   write      a delivery, except of bursts and state: its sender, its number, and when it was sent
 *   delivered  the number of its own messages so far, at most every 10 ms
 *   group      the size of the process group
 *   left       a node that has left the group
 *   ring       the sequence number and the representative
 *   quorate    0 or 1, the membership with bit N set for node N, and the sequence number of the ring
 *   request    a check of whether the daemon responds
 *   response   the end of that check
 *   error      the result of a call that failed; the process exits
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

static long nodes, phase, interval, size, burst_count, burst_size, state_count, state_size, loop_time, loop_pause, loop_size;
static long writes, awaited, loop_due;
static quorum_handle_t quorum;
static unsigned self;
static volatile sig_atomic_t bursts, loop_requested;

/* Each message starts with this. The number is 0 unless it is a write. */
struct header {
	long number, sent;
};

static long micros(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static long now(void) { return micros() / 1000; }

static void record3(const char *event, long a, long b, long c) { printf("%ld %s %ld %ld %ld\n", micros(), event, a, b, c); }

static void record(const char *event, long value) { record3(event, value, 0, 0); }

static int accepted(cs_error_t result)
{
	if (result != CS_OK && result != CS_ERR_TRY_AGAIN) {
		record("error", result);
		exit(1);
	}
	return result == CS_OK;
}

static int multicast(cpg_handle_t cpg, long number, long length)
{
	static char payload[1 << 20];
	memcpy(payload, &(struct header){ number, micros() }, sizeof(struct header));
	return accepted(cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &(struct iovec){ payload, length }, 1));
}

static int submit(cpg_handle_t cpg, long length)
{
	int sent = multicast(cpg, writes + 1, length);
	writes += sent;
	return sent;
}

static void read_quorum(void) { accepted(quorum_dispatch(quorum, CS_DISPATCH_ALL)); }

static void on_message(cpg_handle_t cpg, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t length)
{
	static long count, last;
	struct header header;
	memcpy(&header, data, sizeof header);
	if (header.number) {
		read_quorum();
		record3("write", node, header.number, header.sent);
	}
	if (node != self)
		return;
	if (awaited && header.number == awaited) {
		awaited = 0;
		loop_due = now() + loop_pause;
	}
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
	for (size_t i = 0; i < n_left; i++)
		record("left", left[i].nodeid);
	for (size_t i = 0; i < n_members; i++)
		stayed |= 1u << members[i].nodeid;
	for (size_t i = 0; i < n_joined; i++)
		stayed &= ~(1u << joined[i].nodeid);
	if (formed && n_joined && 2 * __builtin_popcount(stayed) >= nodes && __builtin_ctz(stayed) == self)
		for (long i = 0; i < state_count; i++)
			while (!multicast(cpg, 0, state_size)) {
				read_quorum();
				usleep(10000);
			}
	formed |= n_members == nodes;
}

static void on_ring(cpg_handle_t cpg, struct cpg_ring_id ring, uint32_t n_members, const uint32_t *members)
{
	record3("ring", ring.seq, ring.nodeid, 0);
}

static void on_quorum(quorum_handle_t quorum, uint32_t quorate, uint64_t ring, uint32_t n_members, uint32_t *members)
{
	long set = 0;
	for (uint32_t i = 0; i < n_members; i++)
		set |= 1L << members[i];
	record3("quorate", quorate, set, ring);
}

static void on_signal(int number)
{
	if (number == SIGUSR1)
		bursts++;
	else
		loop_requested = 1;
}

/* Only votequorum also responds during a synchronization. */
static void watch_daemon(void)
{
	votequorum_handle_t votes;
	while (votequorum_initialize(&votes, NULL) != CS_OK)
		usleep(200000);
	for (struct votequorum_info info;; usleep(500000)) {
		record("request", 0);
		accepted(votequorum_getinfo(votes, 0, &info));
		record("response", 0);
	}
}

/* Returns whether the closed loop has a write left to submit. */
static int continue_loop(cpg_handle_t cpg)
{
	static long end;
	if (loop_requested) {
		loop_requested = awaited = 0;
		end = now() + loop_time;
	}
	if (awaited || now() >= end)
		return 0;
	if (now() >= loop_due && submit(cpg, loop_size))
		awaited = writes;
	return !awaited;
}

static void generate_traffic(void)
{
	cpg_handle_t cpg;
	cpg_model_v1_data_t model = { CPG_MODEL_V1, on_message, on_group, on_ring, CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF };
	struct pollfd events[] = { { .events = POLLIN }, { .events = POLLIN } };
	uint32_t type;
	while (quorum_initialize(&quorum, &(quorum_callbacks_t){ on_quorum }, &type) != CS_OK)
		usleep(200000);
	while (!accepted(quorum_trackstart(quorum, CS_TRACK_CURRENT | CS_TRACK_CHANGES)))
		usleep(100000);
	while (cpg_model_initialize(&cpg, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL) != CS_OK)
		usleep(200000);
	while (!accepted(cpg_local_get(cpg, &self)) || !accepted(cpg_join(cpg, &(struct cpg_name){ 7, "compare" })))
		usleep(100000);
	cpg_fd_get(cpg, &events[0].fd);
	quorum_fd_get(quorum, &events[1].fd);
	for (long due = 0, burst_sent = 0;;) {
		/* All nodes send at the same moments. The token then rests in between, which saves most of the CPU time. */
		if (now() >= due && submit(cpg, size))
			due = ((now() - phase) / interval + 1) * interval + phase;
		int quota = 16;
		for (; quota && burst_sent < bursts * burst_count && multicast(cpg, 0, burst_size); quota--)
			burst_sent++;
		long wait = due - now();
		if (wait < 0 || burst_sent < bursts * burst_count)
			wait = quota ? 10 : 0;
		if (continue_loop(cpg) && wait > loop_pause)
			wait = loop_pause;
		if (poll(events, 2, wait) <= 0)
			continue;
		if (events[1].revents)
			read_quorum();
		accepted(events[0].revents & POLLHUP ? CS_ERR_LIBRARY : cpg_dispatch(cpg, CS_DISPATCH_ALL));
	}
}

int main(int argc, char **argv)
{
	long *arguments[] = { &nodes, &phase, &interval, &size, &burst_count, &burst_size, &state_count, &state_size,
			      &loop_time, &loop_pause, &loop_size };
	if (argc - 1 != sizeof arguments / sizeof *arguments)
		return 2;
	for (int i = 1; i < argc; i++)
		*arguments[i - 1] = atol(argv[i]);
	setlinebuf(stdout);
	signal(SIGUSR1, on_signal);
	signal(SIGUSR2, on_signal);
	if (fork() == 0)
		watch_daemon();
	generate_traffic();
}
