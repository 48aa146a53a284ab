/*
 * A client of libcman that cman_test.go drives. It reads one command per line, and answers each with one line: what the library
 * returned, or the name of its errno.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include <libcman.h>

/* The layout of cluster 3.1.8 on 64-bit Linux. */
#define LAYOUT(type, size, last, offset) _Static_assert(sizeof(type) == size && offsetof(type, last) == offset, #type)
LAYOUT(cman_node_address_t, 32, cna_address, 4);
LAYOUT(cman_node_t, 320, cn_jointime, 304);
LAYOUT(cman_node_extra_t, 20, cnx_leave_reason, 16);
LAYOUT(cman_version_t, 16, cv_config, 12);
LAYOUT(cman_cluster_t, 24, ci_number, 18);
LAYOUT(cman_extra_info_t, 68, ei_addresses, 64);
LAYOUT(cman_qdev_info_t, 264, qi_votes, 260);

#define PATIENCE_MS 30000

static cman_handle_t h;
static int events, finish_in_callback, received;
static char cookie;

/* ok prints the error of a call that has failed. */
static int ok(int result)
{
	static const struct { int number; const char *name; } names[] = {
#define E(name) { name, #name }
		E(EINVAL), E(EHOSTDOWN), E(EPERM), E(ENOSYS), E(ENOENT), E(EBUSY), E(EADDRINUSE), E(ENOTCONN), E(ECONNREFUSED), E(EAGAIN),
	};

	for (size_t i = 0; result < 0 && i < sizeof(names) / sizeof(*names); i++)
		if (errno == names[i].number) {
			printf("%s", names[i].name);
			return 0;
		}
	if (result < 0)
		printf("%s", strerror(errno));
	return result >= 0;
}

static void show(int result)
{
	if (ok(result))
		printf("%d", result);
}

static void event(cman_handle_t handle, void *privdata)
{
	if (events++ > 0)
		printf("; ");
	if (handle != h || privdata != &cookie)
		printf("wrong handle or private data: ");
	if (finish_in_callback)
		ok(cman_finish(handle));
}

static void notified(cman_handle_t handle, void *privdata, int reason, int arg)
{
	static const char *const reasons[] = { "PORTCLOSED", "STATECHANGE", "PORTOPENED", "TRY_SHUTDOWN", "CONFIG_UPDATE" };

	event(handle, privdata);
	printf("%s %d", reasons[reason], arg);
}

static void print_ids(const char *title, const unsigned int *ids, int count)
{
	printf("%s", title);
	for (int i = 0; i < count; i++)
		printf("%s%u", i > 0 ? "," : "", ids[i]);
}

static void changed(cman_handle_t handle, void *privdata, unsigned int *members, int count, unsigned int *left, int left_count,
	unsigned int *joined, int joined_count)
{
	event(handle, privdata);
	print_ids("members=", members, count);
	print_ids(" left=", left, left_count);
	print_ids(" joined=", joined, joined_count);
}

static void delivered(cman_handle_t handle, void *privdata, char *buf, int len, uint8_t port, int nodeid)
{
	if (len == sizeof(int) && buf[0] == '\0') { /* of flood */
		received++;
		return;
	}
	event(handle, privdata);
	printf("'%.*s' from %d:%d", len, buf, nodeid, port);
}

static int readable(int timeout)
{
	struct pollfd p = { .fd = cman_get_fd(h), .events = POLLIN };

	return poll(&p, 1, timeout) == 1;
}

/* await dispatches as an event loop does, until a counter reaches its target. */
static void await(const int *counter, int target, int flags)
{
	while (*counter < target) {
		if (!readable(PATIENCE_MS)) {
			printf("timeout");
			return;
		}
		if (!ok(cman_dispatch(h, flags)))
			return;
	}
}

static const char *address(const void *sockaddr)
{
	static char text[INET_ADDRSTRLEN];
	struct sockaddr_in in;

	memcpy(&in, sockaddr, sizeof(in));
	return in.sin_family == AF_INET ? inet_ntop(AF_INET, &in.sin_addr, text, sizeof(text)) : "-";
}

static void print_node(const cman_node_t *n)
{
	printf("[%d %c %d %s %s]", n->cn_nodeid, n->cn_member ? 'M' : 'X', n->cn_incarnation, n->cn_name, address(n->cn_address.cna_address));
}

static void nodes(int capacity)
{
	cman_node_t *list = calloc((size_t)capacity, sizeof(*list));
	int count;

	if (ok(cman_get_nodes(h, capacity, &count, list)))
		for (int i = 0; i < count; i++)
			print_node(&list[i]);
	free(list);
}

static void node(int id, const char *name)
{
	cman_node_t n = { 0 };

	strcpy(n.cn_name, name);
	if (ok(cman_get_node(h, id, &n)))
		print_node(&n);
}

static void addresses(int id, int capacity)
{
	cman_node_address_t list[8];
	int count;

	if (!ok(cman_get_node_addrs(h, id, capacity, &count, list)))
		return;
	printf("%d", count);
	for (int i = 0; i < count && i < capacity; i++)
		printf(" %s", address(list[i].cna_address));
}

static void extra(int id)
{
	cman_node_extra_t x;

	if (ok(cman_get_node_extra(h, id, &x)))
		printf("id=%d state=%d votes=%d", x.cnx_nodeid, x.cnx_state, x.cnx_votes);
}

static void info(const char *what, int size)
{
	cman_extra_info_t *x = malloc((size_t)size);

	if (!ok(cman_get_extra_info(h, x, size))) {
	} else if (strcmp(what, "votes") == 0) {
		printf("members=%d total=%d expected=%d quorum=%d quorate=%d", x->ei_members, x->ei_total_votes, x->ei_expected_votes,
			x->ei_quorum, cman_is_quorate(h));
	} else {
		for (int i = 0; i < 2 * x->ei_num_addresses; i++)
			printf("%s ", address((char *)x + offsetof(cman_extra_info_t, ei_addresses) + i * sizeof(struct sockaddr_storage)));
		printf("ports");
		for (int port = 0; port < 256; port++)
			if (x->ei_ports[port / 8] >> port % 8 & 1)
				printf(" %d", port);
	}
	free(x);
}

static void cluster(void)
{
	cman_cluster_t c;
	cman_version_t v;

	if (ok(cman_get_cluster(h, &c)) && ok(cman_get_version(h, &v)))
		printf("%s id=%d %u.%u.%u config=%u", c.ci_name, c.ci_number, v.cv_major, v.cv_minor, v.cv_patch, v.cv_config);
}

static int generation(void)
{
	cman_cluster_t c;

	return cman_get_cluster(h, &c) < 0 ? -1 : (int)c.ci_generation;
}

static int reload(void)
{
	cman_version_t v;

	return cman_get_version(h, &v) < 0 ? -1 : cman_set_version(h, &v);
}

static void device(void)
{
	cman_qdev_info_t d;

	if (ok(cman_get_quorum_device(h, &d)))
		printf("%s state=%d votes=%d", d.qi_name, d.qi_state, d.qi_votes);
}

static void *flood(void *count)
{
	static const char message[sizeof(int)];

	for (int i = 0; i < *(int *)count; i++)
		if (!ok(cman_send_data(h, message, sizeof(message), 0, 0, CMAN_NODEID_ALL)) || !ok(cman_get_node_count(h)))
			break;
	return NULL;
}

/* threads sends and queries from two threads while this one dispatches. */
static void threads(int count)
{
	pthread_t senders[2];

	for (int i = 0; i < 2; i++)
		pthread_create(&senders[i], NULL, flood, &count);
	await(&received, 2 * count, CMAN_DISPATCH_ALL);
	for (int i = 0; i < 2; i++)
		pthread_join(senders[i], NULL);
	printf("%d", received);
}

/* each calls every function that takes a handle, and prints the names of those that fail, or do not fail, with an error. */
static void each(cman_handle_t x, int error, int wanted)
{
	union { cman_extra_info_t info; char bytes[4096]; } space;
	cman_version_t version = { 0 };
	cman_node_address_t addr;
	cman_node_extra_t node_extra;
	cman_node_t n = { 0 };
	cman_cluster_t c;
	cman_qdev_info_t d;
	uint64_t when;
	void *data;
	int i, calls = 0;

	/* The administrative calls have arguments that change nothing. */
#define CALL(f, ...) do { calls++; if ((f(x, ##__VA_ARGS__) == -1 && errno == error) == wanted) printf("%s ", #f); } while (0)
	CALL(cman_barrier_change, "b", 0, 0);
	CALL(cman_barrier_delete, "b");
	CALL(cman_barrier_register, "b", 0, 1);
	CALL(cman_barrier_wait, "b");
	CALL(cman_dispatch, CMAN_DISPATCH_ALL);
	CALL(cman_end_recv_data);
	CALL(cman_get_cluster, &c);
	CALL(cman_get_disallowed_nodes, 1, &i, &n);
	CALL(cman_get_extra_info, &space.info, sizeof(space));
	CALL(cman_get_fd);
	CALL(cman_get_fenceinfo, 1, &when, &i, space.bytes);
	CALL(cman_get_node, 1, &n);
	CALL(cman_get_node_addrs, 1, 1, &i, &addr);
	CALL(cman_get_node_count);
	CALL(cman_get_node_extra, 1, &node_extra);
	CALL(cman_get_nodes, 1, &i, &n);
	CALL(cman_get_quorum_device, &d);
	CALL(cman_get_subsys_count);
	CALL(cman_get_version, &(cman_version_t){ 0 });
	CALL(cman_getprivdata, &data);
	CALL(cman_is_active);
	CALL(cman_is_listening, 1, 99);
	CALL(cman_is_quorate);
	CALL(cman_kill_node, 99);
	CALL(cman_node_fenced, 1, 0, "agent");
	CALL(cman_poll_quorum_device, 0);
	CALL(cman_register_quorum_device, "", 0);
	CALL(cman_replyto_shutdown, 1);
	CALL(cman_send_data, "", 0, 0, 99, 1);
	CALL(cman_set_debuglog, 0);
	CALL(cman_set_dirty);
	CALL(cman_set_expected_votes, 0);
	CALL(cman_set_version, &version);
	CALL(cman_set_votes, 1, 99);
	CALL(cman_setprivdata, &cookie);
	CALL(cman_start_confchg, changed);
	CALL(cman_start_notification, notified);
	CALL(cman_start_recv_data, delivered, 98);
	CALL(cman_stop_confchg);
	CALL(cman_stop_notification);
	CALL(cman_unregister_quorum_device);
	CALL(cman_update_quorum_device, "", 0);
	if (error != ENOSYS) { /* these two have a flag that is not supported */
		CALL(cman_leave_cluster, CMAN_LEAVEFLAG_REMOVED);
		CALL(cman_shutdown, CMAN_SHUTDOWN_REMOVED);
	}
	CALL(cman_finish);
	printf("of %d", calls);
}

static cman_handle_t finished_handle(void)
{
	cman_handle_t x = cman_admin_init(NULL);

	cman_finish(x);
	return x;
}

static int open_handle(cman_handle_t x)
{
	h = x;
	return x != NULL ? 0 : -1;
}

/* second calls one function with another handle of this process. */
static void second(const char *what, uint8_t port)
{
	cman_handle_t x = cman_init(&cookie);

	show(strcmp(what, "bind") == 0 ? cman_start_recv_data(x, delivered, port) : cman_send_data(x, what, (int)strlen(what), 0, port, 0));
	cman_finish(x);
}

static int descriptors(void)
{
	int count = 0;

	for (int fd = 0; fd < 1024; fd++) {
		struct pollfd p = { .fd = fd };

		count += poll(&p, 1, 0) >= 0 && !(p.revents & POLLNVAL);
	}
	return count;
}

static void run(const char *command, char *word, int a, int b, int c)
{
#define ON(name) else if (strcmp(command, name) == 0)
	if (strcmp(command, "init") == 0) show(open_handle(cman_init(&cookie)));
	ON("admin") show(open_handle(cman_admin_init(&cookie)));
	ON("finish") show(cman_finish(h));
	ON("finish-in-callback") show(finish_in_callback = 1);
	ON("descriptors") show(descriptors());
	ON("active") show(cman_is_active(h));
	ON("count") show(cman_get_node_count(h));
	ON("connections") show(cman_get_subsys_count(h));
	ON("generation") show(generation());
	ON("cluster") cluster();
	ON("nodes") nodes(a);
	ON("node") node(a, "");
	ON("named") node(0, word);
	ON("addresses") addresses(a, b);
	ON("extra") extra(a);
	ON("votes") info("votes", 4096);
	ON("links") info("links", a);
	ON("notify") show(a ? cman_start_notification(h, notified) : cman_stop_notification(h));
	ON("confchg") show(a ? cman_start_confchg(h, changed) : cman_stop_confchg(h));
	ON("await") await(&events, a, CMAN_DISPATCH_ONE);
	ON("block") ok(cman_dispatch(h, CMAN_DISPATCH_ONE | CMAN_DISPATCH_BLOCKING));
	ON("pending") show(readable(PATIENCE_MS));
	ON("idle") show(!readable(0) && cman_dispatch(h, CMAN_DISPATCH_ALL) == 0);
	ON("ignore-data") show(cman_dispatch(h, CMAN_DISPATCH_ALL | CMAN_DISPATCH_IGNORE_DATA));
	ON("bind") show(cman_start_recv_data(h, delivered, (uint8_t)a));
	ON("unbind") show(cman_end_recv_data(h));
	ON("listening") show(cman_is_listening(h, a, (uint8_t)b));
	ON("send") show(cman_send_data(h, word, (int)strlen(word), 0, (uint8_t)b, c));
	ON("second") second(word, (uint8_t)b);
	ON("threads") threads(a);
	ON("reload") show(reload());
	ON("set-votes") show(cman_set_votes(h, a, b));
	ON("set-expected") show(cman_set_expected_votes(h, a));
	ON("kill") show(cman_kill_node(h, a));
	ON("shutdown") show(cman_shutdown(h, a));
	ON("leave") show(cman_leave_cluster(h, a));
	ON("reply") show(cman_replyto_shutdown(h, a));
	ON("register") show(cman_register_quorum_device(h, word, b));
	ON("update") show(cman_update_quorum_device(h, word, b));
	ON("unregister") show(cman_unregister_quorum_device(h));
	ON("poll") show(cman_poll_quorum_device(h, a));
	ON("device") device();
	ON("enosys") each(cman_admin_init(&cookie), ENOSYS, 1);
	ON("eperm") each(cman_init(&cookie), EPERM, 1);
	ON("accepting-null") each(NULL, EINVAL, 0);
	ON("accepting-garbage") each(&cookie, EINVAL, 0);
	ON("accepting-finished") each(finished_handle(), EINVAL, 0);
	else printf("unknown command");
}

int main(void)
{
	char line[512];

	while (fgets(line, sizeof(line), stdin) != NULL) {
		char command[32] = "", word[256] = "";
		int b = 0, c = 0;

		sscanf(line, "%31s %255s %d %d", command, word, &b, &c);
		events = 0;
		run(command, word, atoi(word), b, c);
		printf("\n");
		fflush(stdout);
	}
	return 0;
}
