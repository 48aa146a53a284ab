/*
 * burst GROUP MEMBERS SIZE COUNT [FILE] waits until the group has that many members, and sends COUNT messages inside that
 * callback. With FILE, it stays there until the file exists. Then it reads and checks the messages of all members.
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cpg.h>

enum { MAX_NODE = 32, SHIFTS = 65521 };

static size_t members, size, count, sent, received, next[MAX_NODE + 1];
static unsigned char *pattern; /* message n starts at offset n % SHIFTS */
static const char *gate;

static double seconds(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec + t.tv_nsec / 1e9;
}

static void deliver(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t length)
{
	if (node > MAX_NODE || length != size || memcmp(data, pattern + next[node]++ % SHIFTS, size) != 0)
		errx(1, "message %zu, from node %u, is damaged or out of order", received, node);
	received++;
}

static void change(cpg_handle_t h, const struct cpg_name *group, const struct cpg_address *all, size_t n_all,
		   const struct cpg_address *left, size_t n_left, const struct cpg_address *joined, size_t n_joined)
{
	double begin = seconds();

	if (n_all < members)
		return;
	while (sent < count) {
		struct iovec v = { pattern + sent % SHIFTS, size };
		cs_error_t e = cpg_mcast_joined(h, CPG_TYPE_AGREED, &v, 1);

		if (e == CS_OK)
			sent++;
		else if (e == CS_ERR_TRY_AGAIN)
			usleep(1000);
		else
			errx(1, "error %d after sending %zu messages", e, sent);
	}
	fprintf(stderr, "sent %zu messages in %.2f s\n", sent, seconds() - begin);
	while (gate != NULL && access(gate, F_OK) != 0)
		usleep(10000);
}

int main(int argc, char **argv)
{
	cpg_callbacks_t callbacks = { deliver, change };
	struct cpg_name group = { 0 };
	cpg_handle_t h;
	cs_error_t e;

	if (argc < 5)
		errx(2, "usage: burst GROUP MEMBERS SIZE COUNT [FILE]");
	group.length = snprintf(group.value, sizeof(group.value), "%.100s", argv[1]);
	members = atol(argv[2]);
	size = atol(argv[3]);
	count = atol(argv[4]);
	gate = argv[5];
	if ((pattern = malloc(size + SHIFTS)) == NULL)
		err(1, "malloc");
	for (size_t i = 0; i < size + SHIFTS; i++)
		pattern[i] = rand();
	if ((e = cpg_initialize(&h, &callbacks)) != CS_OK)
		errx(1, "cpg_initialize: %d", e);
	while ((e = cpg_join(h, &group)) == CS_ERR_TRY_AGAIN)
		usleep(10000);
	while (e == CS_OK && received < members * count)
		e = cpg_dispatch(h, CS_DISPATCH_ONE);
	if (e != CS_OK)
		errx(1, "error %d after receiving %zu messages", e, received);
	return 0;
}
