/* exchange NODES: when that many clients have joined, each multicasts messages of many sizes and checks all that arrive. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

#include <corosync/cpg.h>

#define MESSAGES 21 /* of 1 byte to 1 MB */
#define OK(call) do { cs_error_t e; while ((e = (call)) == CS_ERR_TRY_AGAIN) usleep(10000); \
	if (e != CS_OK) { printf("%s: error %d\n", #call, e); exit(1); } } while (0)

static size_t members, received, order;
static unsigned char payload[1 << (MESSAGES - 1)];

static void deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if (((unsigned char *)message)[i] != payload[i]) {
			printf("byte %zu of %zu differs\n", i, length);
			exit(1);
		}
	order = order * 31 + node * length;
	received++;
}

static void change(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *list, size_t n,
		   const struct cpg_address *left, size_t n_left, const struct cpg_address *joined, size_t n_joined)
{
	if (n > members)
		members = n;
}

int main(int argc, char **argv)
{
	cpg_callbacks_t callbacks = { deliver, change };
	struct cpg_name group = { 8, "exchange" };
	size_t nodes = (size_t)atoi(argv[1]);
	cpg_handle_t handle;

	alarm(120);
	for (size_t i = 0; i < sizeof(payload); i++)
		payload[i] = (unsigned char)(i % 251);
	OK(cpg_initialize(&handle, &callbacks));
	OK(cpg_join(handle, &group));
	while (members < nodes)
		OK(cpg_dispatch(handle, CS_DISPATCH_ONE));
	for (int i = 0; i < MESSAGES; i++) {
		struct iovec message = { payload, (size_t)1 << i };

		OK(cpg_mcast_joined(handle, CPG_TYPE_AGREED, &message, 1));
		OK(cpg_dispatch(handle, CS_DISPATCH_ALL));
	}
	while (received < nodes * MESSAGES)
		OK(cpg_dispatch(handle, CS_DISPATCH_ONE));
	printf("%zu messages in the order %zx\n", received, order);
	return 0;
}
