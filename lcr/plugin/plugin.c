/*
 * A process in which a plug-in of corosync 1.x (*.lcrso) runs. It offers what the daemon of 1.x offered:
 * the registry of components, the functions of corosync_api_v1, and the log. What crosses the process
 * goes through a socket to the program that has started this one.
 *
 * There is one thread. So the plug-in's functions are never called at the same time.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#include "host.h"
#include "plugin.h"

enum { LINE = 3 }; /* the socket */

uint32_t this_node;

/* --- frames --- */

static void fail(const char *what)
{
	fprintf(stderr, "corosync-plugin: %s: %s\n", what, strerror(errno));
	exit(1);
}

void tell(int kind, uint32_t number, uint64_t client, const struct iovec *iov, int count)
{
	static pthread_mutex_t writing = PTHREAD_MUTEX_INITIALIZER; /* a plug-in's own threads may log */
	static const char zeros[8];
	struct iovec v[64];
	struct frame f = { .kind = (uint16_t)kind, .number = number, .client = client };
	size_t left;
	ssize_t n;
	int i;

	if (count > 62)
		count = 62;
	v[0].iov_base = &f;
	v[0].iov_len = sizeof f;
	for (i = 0; i < count; i++) {
		v[i + 1] = iov[i];
		f.length += (uint32_t)iov[i].iov_len;
	}
	f.size = (uint32_t)((sizeof f + f.length + 7) & ~(size_t)7);
	v[count + 1].iov_base = (void *)zeros;
	v[count + 1].iov_len = f.size - sizeof f - f.length;
	left = f.size;
	i = 0;
	pthread_mutex_lock(&writing);
	while (left > 0) {
		n = writev(LINE, v + i, count + 2 - i);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			fail("lost the connection to the parent process");
		left -= (size_t)n;
		while (i < count + 2 && (size_t)n >= v[i].iov_len)
			n -= (ssize_t)v[i++].iov_len;
		if (i < count + 2) {
			v[i].iov_base = (char *)v[i].iov_base + n;
			v[i].iov_len -= (size_t)n;
		}
	}
	pthread_mutex_unlock(&writing);
}

static void say(int kind, uint32_t number, uint64_t client) { tell(kind, number, client, NULL, 0); }

/* --- log --- */

/* The host contains liblogsys, and its symbols take precedence over those of a liblogsys.so that a plug-in links. */
static void forward_log(int level, const char *text)
{
	struct iovec v = { (void *)text, strcspn(text, "\n") };

	tell(FROM_LOG, (uint32_t)level, 0, &v, 1);
}

/* --- registry of components --- */

enum { MOST_COMPONENTS = 128 };

static struct lcr_comp *components[MOST_COMPONENTS];
static int component_count;

void lcr_component_register(struct lcr_comp *c)
{
	if (component_count < MOST_COMPONENTS)
		components[component_count++] = c;
}

static struct lcr_iface *find(const char *name, int version, struct lcr_comp **in)
{
	size_t j;
	int i;

	for (i = 0; i < component_count; i++)
		for (j = 0; j < components[i]->iface_count; j++)
			if (strcmp(components[i]->ifaces[j].name, name) == 0 && components[i]->ifaces[j].version == version) {
				if (in != NULL)
					*in = components[i];
				return &components[i]->ifaces[j];
			}
	return NULL;
}

static const char *directory;

/* load_more opens the files of the directory until one has the interface. */
static struct lcr_iface *load_more(const char *name, int version, struct lcr_comp **in)
{
	struct dirent **list;
	struct lcr_iface *found = NULL;
	char path[PATH_MAX];
	int i, n = scandir(directory, &list, NULL, alphasort);

	for (i = 0; i < n; i++) {
		size_t length = strlen(list[i]->d_name);
		int before = component_count;
		void *file;

		if (found == NULL && length > 6 && strcmp(list[i]->d_name + length - 6, ".lcrso") == 0) {
			snprintf(path, sizeof path, "%s/%s", directory, list[i]->d_name);
			file = dlopen(path, RTLD_NOW);
			if (file == NULL)
				log_printf(LOGSYS_LEVEL_ERROR, "%s", dlerror());
			else if ((found = find(name, version, in)) == NULL) {
				component_count = before; /* it is not what was looked for */
				dlclose(file);
			}
		}
		free(list[i]);
	}
	if (n >= 0)
		free(list);
	return found;
}

static void link_engine(struct lcr_iface *iface);

int lcr_ifact_reference(uint64_t *handle, const char *name, int version, void **table, void *context)
{
	struct lcr_comp *in = NULL;
	struct lcr_iface *iface = find(name, version, &in);
	size_t i, length;

	if (iface == NULL)
		iface = load_more(name, version, &in);
	if (iface == NULL)
		return -1;
	if (iface->constructor != NULL)
		iface->constructor(context);
	*handle = (uint64_t)(uintptr_t)iface;
	if (table != NULL)
		*table = iface->interfaces;
	/* NAME_services_api belongs to the engine NAME of the same file, which has to run as well. */
	for (i = 0; i < in->iface_count; i++) {
		length = strlen(in->ifaces[i].name);
		if (&in->ifaces[i] != iface && strncmp(in->ifaces[i].name, name, length) == 0)
			link_engine(&in->ifaces[i]);
	}
	return 0;
}

int lcr_ifact_release(uint64_t handle)
{
	struct lcr_iface *iface = (struct lcr_iface *)(uintptr_t)handle;

	if (iface != NULL && iface->destructor != NULL)
		iface->destructor(NULL);
	return 0;
}

/* --- engines --- */

enum { MOST_ENGINES = 8 };
enum { SERVICE_3X = 32 }; /* from this id on, coroipc carries the services of 3.x */

static struct engine {
	struct corosync_service_engine *e;
	struct lcr_iface *iface;
} engines[MOST_ENGINES]; /* by ascending number */
static int engine_count;
static struct corosync_service_engine *served; /* the one that clients are for */

static void link_engine(struct lcr_iface *iface)
{
	const struct corosync_service_engine_iface_ver0 *table = (void *)iface->interfaces;
	struct corosync_service_engine *e;
	int i;

	for (i = 0; i < engine_count; i++)
		if (engines[i].iface == iface)
			return;
	if (engine_count == MOST_ENGINES)
		return;
	e = table->corosync_get_service_engine_ver0();
	for (i = engine_count++; i > 0 && engines[i - 1].e->id > e->id; i--)
		engines[i] = engines[i - 1];
	engines[i].e = e;
	engines[i].iface = iface;
	if (e->config_init_fn != NULL)
		e->config_init_fn(&api);
	if (e->exec_init_fn != NULL)
		e->exec_init_fn(&api);
}

static int synchronises(const struct corosync_service_engine *e) { return e->sync_init != NULL; }

/* syncing returns the engine with this place among those that synchronise. */
static struct corosync_service_engine *syncing(uint32_t number)
{
	int i;

	for (i = 0; i < engine_count; i++)
		if (synchronises(engines[i].e) && number-- == 0)
			return engines[i].e;
	return NULL;
}

static void start(const char *name, int version)
{
	struct service s = { 0 };
	struct iovec v[2] = { { &s, sizeof s }, { NULL, 0 } };
	uint32_t sync = 0;
	uint64_t handle;
	char *flow;
	int i;

	if (lcr_ifact_reference(&handle, name, version, NULL, NULL) != 0) {
		log_printf(LOGSYS_LEVEL_ERROR, "no plug-in in %s provides service %s, version %d", directory, name, version);
		exit(2);
	}
	link_engine((struct lcr_iface *)(uintptr_t)handle);
	for (i = 0; i < engine_count; i++) {
		if (engines[i].iface == (struct lcr_iface *)(uintptr_t)handle)
			served = engines[i].e;
		sync += (uint32_t)synchronises(engines[i].e);
	}
	if (served->id >= SERVICE_3X) {
		log_printf(LOGSYS_LEVEL_ERROR, "service %s has id %u; it must be below %d", name, served->id, SERVICE_3X);
		exit(2);
	}
	s.number = served->id;
	s.inquorate = served->allow_inquorate == CS_LIB_ALLOW_INQUORATE;
	snprintf(s.name, sizeof s.name, "%s", served->name);
	flow = calloc(1, (size_t)served->lib_engine_count + 1);
	for (i = 0; i < served->lib_engine_count; i++)
		flow[i] = served->lib_engine[i].flow_control == CS_LIB_FLOW_CONTROL_REQUIRED;
	v[1].iov_base = flow;
	v[1].iov_len = (size_t)served->lib_engine_count;
	tell(FROM_READY, sync, 0, v, 2);
	free(flow);
}

/* --- what the program around it tells --- */

static struct memb_ring_id ring_of(const struct ring *r)
{
	struct memb_ring_id id = { .seq = r->sequence };

	address_of(r->representative, &id.rep);
	return id;
}

static void configuration(int transitional, const struct ring *r)
{
	const uint32_t *members = (const uint32_t *)(r + 1), *left = members + r->counts[0], *joined = left + r->counts[1];
	struct memb_ring_id id = ring_of(r);
	int i;

	for (i = 0; i < engine_count; i++)
		if (engines[i].e->confchg_fn != NULL)
			engines[i].e->confchg_fn(transitional, members, r->counts[0], left, r->counts[1], joined, r->counts[2], &id);
}

typedef void (*sync_init_v2)(const unsigned int *before, size_t, const unsigned int *members, size_t, const struct memb_ring_id *);

static void sync_begin(const struct ring *r)
{
	const uint32_t *members = (const uint32_t *)(r + 1), *before = members + r->counts[0];
	struct memb_ring_id id = ring_of(r);
	int i;

	for (i = 0; i < engine_count; i++) {
		struct corosync_service_engine *e = engines[i].e;

		if (!synchronises(e))
			continue;
		if (e->sync_mode == CS_SYNC_V1_APIV2)
			((sync_init_v2)(void *)e->sync_init)(before, r->counts[1], members, r->counts[0], &id);
		else
			e->sync_init(members, r->counts[0], &id);
	}
}

static void message(uint32_t from, const void *body, uint32_t length)
{
	const coroipc_request_header_t *h = body;
	int i;

	if (length < sizeof *h)
		return;
	for (i = 0; i < engine_count; i++)
		if (engines[i].e->id == (uint32_t)h->id >> 16 && (h->id & 0xffff) < engines[i].e->exec_engine_count)
			engines[i].e->exec_engine[h->id & 0xffff].exec_handler_fn(body, from);
}

/*
 * Messages that belong to a synchronisation tell which: the how many-th it is. Others say 0, and are delivered
 * after it.
 */
static uint32_t synchronisations;
uint32_t message_epoch;

static struct corosync_service_engine *processing; /* has not sent all yet */
static uint32_t processing_number;

/* process lets an engine tell the others what it has, as much as there is room for. */
static void process(void)
{
	if (processing->sync_process() == 0) {
		processing = NULL;
		say(FROM_SYNCED, processing_number, 0);
	}
}

static void handle(const struct frame *f, void *body)
{
	struct corosync_service_engine *e = NULL;
	struct client *c = client_of(f->client);
	const coroipc_request_header_t *h = body;
	int i;

	if (f->kind >= TO_SYNC_PROCESS && f->kind <= TO_SYNC_ABORT && (e = syncing(f->number)) == NULL) {
		message_epoch = 0; /* all have been activated */
		return;
	}
	switch (f->kind) {
	case TO_ADDRESSES:
		addresses_set(body, f->length / sizeof(struct address));
		break;
	case TO_CONFIGURATION:
		configuration((int)f->number, body);
		break;
	case TO_MESSAGE:
		message(f->number, body, f->length);
		break;
	case TO_SYNC_INIT:
		processing = NULL;
		message_epoch = ++synchronisations;
		sync_begin(body);
		break;
	case TO_SYNC_PROCESS:
		processing = e;
		processing_number = f->number;
		process();
		break;
	case TO_SYNC_ACTIVATE:
		e->sync_activate();
		break;
	case TO_SYNC_ABORT:
		processing = NULL;
		e->sync_abort();
		break;
	case TO_CONNECT:
		c = client_new(f->client, served->private_data_size);
		say(FROM_CONNECTED, served->lib_init_fn == NULL || served->lib_init_fn(c) == 0, f->client);
		break;
	case TO_DISCONNECT:
		if (c != NULL) {
			for (i = 0; i < 100 && served->lib_exit_fn != NULL && served->lib_exit_fn(c) != 0; i++)
				;
			client_end(c);
		}
		break;
	case TO_REQUEST:
		if (c != NULL && f->length >= sizeof *h && h->id >= 0 && h->id < served->lib_engine_count)
			served->lib_engine[h->id].lib_handler_fn(c, body);
		break;
	case TO_QUORUM:
		quorum_set((int)f->number);
		break;
	case TO_EXIT:
		for (i = 0; i < engine_count; i++)
			if (engines[i].e->exec_exit_fn != NULL)
				engines[i].e->exec_exit_fn();
		say(FROM_EXIT, 0, 0);
		exit(0);
	}
}

/* --- the loop --- */

static char *inbox;
static size_t got, room;

/* receive reads what has come, and returns -1 at the end of the socket. */
static int receive(void)
{
	ssize_t n;

	if (room - got < 65536) {
		room = room * 2 + 131072;
		inbox = realloc(inbox, room);
		if (inbox == NULL)
			fail("memory");
	}
	n = read(LINE, inbox + got, room - got);
	if (n < 0)
		return errno == EINTR || errno == EAGAIN ? 0 : -1;
	got += (size_t)n;
	return n == 0 ? -1 : 0;
}

/* next returns a frame that is complete, or NULL. It is a copy: handlers may keep the program here for long, and change it. */
static struct frame *next(void)
{
	static struct frame *copy;
	struct frame *f = (struct frame *)inbox;

	if (got < sizeof *f || got < f->size)
		return NULL;
	copy = realloc(copy, f->size);
	if (copy == NULL)
		fail("memory");
	memcpy(copy, f, f->size);
	got -= f->size;
	memmove(inbox, inbox + copy->size, got);
	return copy;
}

int main(int argc, char **argv)
{
	struct pollfd p = { .fd = LINE, .events = POLLIN };
	struct frame *f;

	if (argc != 5 || strcmp(argv[4], HOST_PROTOCOL) != 0) {
		fprintf(stderr, "corosync-plugin-host is an internal helper of corosync-plugin of the same release; do not run it directly\n");
		return 2;
	}
	directory = argv[1];
	log_sink = forward_log;
	while ((f = next()) == NULL)
		if (receive() != 0)
			return 1;
	this_node = f->number;
	if (configuration_load((char *)(f + 1), f->length) != 0) {
		fprintf(stderr, "%s: malformed configuration\n", argv[0]);
		return 1;
	}
	while ((f = next()) == NULL) /* the engines ask for addresses when they begin */
		if (receive() != 0)
			return 1;
	handle(f, f + 1);
	start(argv[2], atoi(argv[3]));
	for (;;) {
		if (processing != NULL)
			process();
		if (poll(&p, 1, processing != NULL ? 1 : work_due()) > 0 && receive() != 0)
			return 0;
		while ((f = next()) != NULL)
			handle(f, f + 1);
		work_run();
	}
}
