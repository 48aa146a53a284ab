/* The functions of corosync_api_v1: clients, timers, the ring. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "host.h"
#include "plugin.h"

/* --- clients --- */

/*
 * Plug-ins send the address of a client through the ring, and use it when the message comes back. The
 * client may be gone by then. So the memory of the last ones stays, and answers to them go nowhere.
 */
enum { REMEMBERED = 1024 };

struct client {
	uint64_t id;
	struct client *next;
	void *data;
};

static struct client *clients, *ended[REMEMBERED];
static unsigned int ended_at;

struct client *client_new(uint64_t id, unsigned int private_size)
{
	struct client *c = calloc(1, sizeof *c);

	if (c == NULL || (c->data = calloc(1, private_size + 1)) == NULL)
		abort();
	c->id = id;
	c->next = clients;
	return clients = c;
}

struct client *client_of(uint64_t id)
{
	struct client *c = clients;

	while (c != NULL && c->id != id)
		c = c->next;
	return c;
}

void client_end(struct client *c)
{
	struct client **p = &clients, *oldest = ended[ended_at];

	while (*p != c)
		p = &(*p)->next;
	*p = c->next;
	c->id = 0;
	ended[ended_at] = c;
	ended_at = (ended_at + 1) % REMEMBERED;
	if (oldest != NULL) {
		free(oldest->data);
		free(oldest);
	}
}

static void *ipc_private_data_get(void *conn) { return ((struct client *)conn)->data; }

static int send_iov(int kind, struct client *c, const struct iovec *iov, unsigned int count)
{
	if (c->id != 0)
		tell(kind, 0, c->id, iov, (int)count);
	return 0;
}

static int ipc_response_iov_send(void *conn, const struct iovec *iov, unsigned int count) { return send_iov(FROM_REPLY, conn, iov, count); }
static int ipc_dispatch_iov_send(void *conn, const struct iovec *iov, unsigned int count) { return send_iov(FROM_EVENT, conn, iov, count); }

static int ipc_response_send(void *conn, const void *msg, size_t length)
{
	struct iovec v = { (void *)msg, length };

	return send_iov(FROM_REPLY, conn, &v, 1);
}

static int ipc_dispatch_send(void *conn, const void *msg, size_t length)
{
	struct iovec v = { (void *)msg, length };

	return send_iov(FROM_EVENT, conn, &v, 1);
}

static void ipc_refcnt(void *conn) { (void)conn; }

static void ipc_source_set(mar_message_source_t *s, void *conn)
{
	memset(s, 0, sizeof *s); /* plug-ins compare sources with memcmp, padding included */
	s->nodeid = this_node;
	s->conn = conn;
}

static int ipc_source_is_local(const mar_message_source_t *s) { return s->nodeid == this_node; }

/* --- timers, and work for later --- */

struct work {
	uint64_t handle, at; /* nanoseconds of the time of day; 0 is at once */
	void (*timer)(void *data);
	int (*again)(const void *data); /* -1: call it again */
	int (*token)(enum totem_callback_token_type type, const void *data); /* likewise */
	enum totem_callback_token_type type;
	void *data;
	struct work *next;
};

static struct work *works; /* the earliest first */
static uint64_t last_handle;

static unsigned long long now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (uint64_t)t.tv_sec * 1000000000ull + (uint64_t)t.tv_nsec;
}

static void insert(struct work *w)
{
	struct work **p = &works;

	while (*p != NULL && (*p)->at <= w->at)
		p = &(*p)->next;
	w->next = *p;
	*p = w;
}

static struct work *add(uint64_t at, void (*timer)(void *), int (*again)(const void *), const void *data)
{
	struct work *w = calloc(1, sizeof *w);

	if (w == NULL)
		abort();
	w->handle = ++last_handle;
	w->at = at;
	w->timer = timer;
	w->again = again;
	w->data = (void *)data;
	insert(w);
	return w;
}

static int timer_add_absolute(unsigned long long at, void *data, void (*fn)(void *), corosync_timer_handle_t *handle)
{
	*handle = (void *)(uintptr_t)add(at, fn, NULL, data)->handle;
	return 0;
}

static int timer_add_duration(unsigned long long duration, void *data, void (*fn)(void *), corosync_timer_handle_t *handle)
{
	return timer_add_absolute(now() + duration, data, fn, handle);
}

static struct work **find_work(uint64_t handle)
{
	struct work **p = &works;

	while (*p != NULL && (*p)->handle != handle)
		p = &(*p)->next;
	return p;
}

static void work_delete(uint64_t handle)
{
	struct work **p = find_work(handle), *w = *p;

	if (w != NULL) {
		*p = w->next;
		free(w);
	}
}

static void timer_cancel(corosync_timer_handle_t handle) { work_delete((uintptr_t)handle); }

static unsigned long long timer_expire_time_get(corosync_timer_handle_t handle)
{
	struct work *w = *find_work((uintptr_t)handle);

	return w != NULL ? w->at : 0;
}

static int schedwrk_create(uint64_t *handle, int (*fn)(const void *), const void *context)
{
	*handle = add(0, NULL, fn, context)->handle;
	return 0;
}

static int totem_callback_token_create(void **out, enum totem_callback_token_type type, int once,
				       int (*fn)(enum totem_callback_token_type, const void *), const void *data)
{
	struct work *w = add(0, NULL, NULL, data);

	(void)once;
	w->token = fn;
	w->type = type;
	*out = (void *)(uintptr_t)w->handle;
	return 0;
}

int work_due(void)
{
	uint64_t t;

	if (works == NULL)
		return -1;
	t = now();
	if (works->at == 0)
		return 1; /* a turn of the token later */
	if (works->at <= t)
		return 0;
	t = (works->at - t) / 1000000 + 1;
	return t > 3600000 ? 3600000 : (int)t;
}

void work_run(void)
{
	uint64_t t = now(), last = last_handle;
	struct work *w;
	struct work *again = NULL;

	while ((w = works) != NULL && w->at <= t && w->handle <= last) {
		works = w->next;
		if ((w->again != NULL && w->again(w->data) == -1) || (w->token != NULL && w->token(w->type, w->data) == -1)) {
			w->next = again;
			again = w;
			continue;
		}
		if (w->timer != NULL)
			w->timer(w->data);
		free(w);
	}
	while ((w = again) != NULL) {
		again = w->next;
		insert(w);
	}
}

/* --- the ring --- */

static struct address *addresses;
static size_t address_count;

void addresses_set(const struct address *list, size_t count)
{
	addresses = realloc(addresses, (count + 1) * sizeof *list);
	if (addresses == NULL)
		abort();
	memcpy(addresses, list, count * sizeof *list);
	address_count = count;
}

void address_of(uint32_t node, struct totem_ip_address *out)
{
	size_t i;

	memset(out, 0, sizeof *out);
	out->nodeid = node;
	out->family = AF_INET;
	for (i = 0; i < address_count; i++)
		if (addresses[i].node == node) {
			out->family = addresses[i].family;
			memcpy(out->addr, addresses[i].bytes, sizeof out->addr);
		}
}

static unsigned int totem_nodeid_get(void) { return this_node; }

static int totem_family_get(void)
{
	struct totem_ip_address a;

	address_of(this_node, &a);
	return a.family;
}

static int totem_mcast(const struct iovec *iov, unsigned int count, unsigned int guarantee)
{
	tell(FROM_MESSAGE, message_epoch, guarantee == TOTEM_SAFE, iov, (int)count);
	return 0;
}

static int totem_ifaces_get(unsigned int node, struct totem_ip_address *list, char ***status, unsigned int *count)
{
	static char *state[] = { "OK", "" };

	address_of(node, list);
	if (status != NULL)
		*status = state;
	*count = 1;
	return 0;
}

static const char *totem_ip_print(const struct totem_ip_address *a)
{
	static char text[INET6_ADDRSTRLEN];

	return inet_ntop(a->family, a->addr, text, sizeof text) != NULL ? text : "";
}

static const char *totem_ifaces_print(unsigned int node)
{
	static char text[INET6_ADDRSTRLEN + 16];
	struct totem_ip_address a;

	address_of(node, &a);
	snprintf(text, sizeof text, "r(0) ip(%s) ", totem_ip_print(&a));
	return text;
}

/* --- quorum --- */

static struct {
	quorum_callback_fn_t fn;
	void *context;
} watchers[16];
static int quorate = 1, watcher_count;

void quorum_set(int now_quorate)
{
	int i;

	quorate = now_quorate;
	for (i = 0; i < watcher_count; i++)
		watchers[i].fn(quorate, watchers[i].context);
}

static int quorum_is_quorate(void) { return quorate; }

static int quorum_register_callback(quorum_callback_fn_t fn, void *context)
{
	if (watcher_count == 16)
		return -1;
	watchers[watcher_count].fn = fn;
	watchers[watcher_count++].context = context;
	return 0;
}

/* --- ends --- */

__attribute__((noreturn)) static void error_memory_failure(void)
{
	fprintf(stderr, "corosync-plugin: out of memory\n");
	exit(1);
}

__attribute__((noreturn)) static void fatal_error(cs_fatal_error_t error, const char *file, unsigned int line)
{
	fprintf(stderr, "corosync-plugin: fatal error %d at %s:%u\n", error, file, line);
	exit(1);
}

/* --- the table --- */

/* The functions that the host lacks, with the value that reports a failure. Each logs its first call. */
#define UNSUPPORTED(X) \
	X(object_priv_set, -1) X(object_priv_get, -1) X(object_destroy, -1) X(object_valid_set, -1) X(object_key_valid_set, -1) \
	X(object_key_replace, -1) X(object_key_delete, -1) X(object_iter_reset, -1) X(object_iter, -1) X(object_key_iter_reset, -1) \
	X(object_key_iter, -1) X(object_key_iter_from, -1) X(object_dump, -1) X(object_track_start, -1) X(object_track_stop, -1) \
	X(object_write_config, -1) X(object_reload_config, -1) X(object_key_increment, -1) X(object_key_decrement, -1) \
	X(object_key_create_typed, -1) X(object_key_get_typed, -1) X(object_key_iter_typed, -1) \
	X(totem_ring_reenable, -1) X(totem_crypto_set, -1) X(totem_get_stats, 0) \
	X(tpg_init, -1) X(tpg_exit, -1) X(tpg_join, -1) X(tpg_leave, -1) X(tpg_joined_mcast, -1) X(tpg_joined_reserve, -1) \
	X(tpg_joined_release, -1) X(tpg_groups_mcast, -1) X(tpg_groups_reserve, -1) X(tpg_groups_release, -1) \
	X(sync_request, -1) X(quorum_unregister_callback, -1) X(quorum_initialize, -1) \
	X(service_link_and_init, -1) X(service_unlink_and_exit, -1) X(shutdown_request, -1) X(state_dump, -1) \
	X(poll_handle_get, -1) X(poll_dispatch_add, -1) X(poll_dispatch_delete, -1)

#define DEFINE(name, failure) \
	static long no_##name(void) \
	{ \
		static int logged; \
		if (!logged) \
			log_printf(LOGSYS_LEVEL_WARNING, "the plug-in has called " #name ", which is not supported"); \
		logged = 1; \
		return failure; \
	}
UNSUPPORTED(DEFINE)

#define MEMBER(name) .name = name
#define NO_MEMBER(name, failure) .name = (void *)no_##name,

struct corosync_api_v1 api = {
	MEMBER(object_create), MEMBER(object_key_create), MEMBER(object_key_get), MEMBER(object_parent_get), MEMBER(object_name_get),
	MEMBER(object_find_create), MEMBER(object_find_next), MEMBER(object_find_destroy),
	MEMBER(timer_add_duration), MEMBER(timer_add_absolute), MEMBER(timer_expire_time_get),
	.timer_delete = timer_cancel, .timer_time_get = now,
	MEMBER(ipc_source_set), MEMBER(ipc_source_is_local), MEMBER(ipc_private_data_get),
	MEMBER(ipc_response_send), MEMBER(ipc_response_iov_send), MEMBER(ipc_dispatch_send), MEMBER(ipc_dispatch_iov_send),
	.ipc_refcnt_inc = ipc_refcnt, .ipc_refcnt_dec = ipc_refcnt,
	MEMBER(totem_nodeid_get), MEMBER(totem_family_get), MEMBER(totem_mcast), MEMBER(totem_ifaces_get), MEMBER(totem_ifaces_print),
	MEMBER(totem_ip_print), MEMBER(totem_callback_token_create),
	MEMBER(schedwrk_create), .schedwrk_create_nolock = schedwrk_create, .schedwrk_destroy = work_delete,
	MEMBER(quorum_is_quorate), MEMBER(quorum_register_callback),
	.plugin_interface_reference = lcr_ifact_reference, .plugin_interface_release = lcr_ifact_release,
	MEMBER(error_memory_failure), MEMBER(fatal_error),
	UNSUPPORTED(NO_MEMBER)
};
