/* The votequorum functions of corosync 1.4, in libcoroipcc. They send 1.4's messages, which the daemon translates. */
#include <corosync/corodefs.h>
#include <corosync/coroipcc.h>
#include <corosync/votequorum.h>

#include "shim.h"

enum {
	GETINFO, SETEXPECTED, SETVOTES, QDISK_REGISTER, QDISK_UNREGISTER, QDISK_POLL, QDISK_GETINFO, SETSTATE, LEAVING, TRACKSTART,
	TRACKSTOP,
};
enum { NOTIFICATION = 4, EXPECTED_VOTES = 5 };
enum { BUFFER_SIZE = 1 << 20, MAX_EVENT = 48 + (PROCESSOR_COUNT_MAX + 1) * sizeof(votequorum_node_t) };

/* A client's handle is that of its connection. */
struct client {
	struct client *next;
	votequorum_handle_t handle;
	votequorum_callbacks_t callbacks;
	void *context;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct client *clients;

/* find returns the link to a client, or the null link at the end. The caller holds the lock. */
static struct client **find(votequorum_handle_t handle)
{
	struct client **link = &clients;

	while (*link != NULL && (*link)->handle != handle)
		link = &(*link)->next;
	return link;
}

/* get copies a client, which another thread may finalize. */
static cs_error_t get(votequorum_handle_t handle, struct client *copy)
{
	struct client *c;

	pthread_mutex_lock(&lock);
	if ((c = *find(handle)) != NULL)
		*copy = *c;
	pthread_mutex_unlock(&lock);
	return c != NULL ? CS_OK : CS_ERR_BAD_HANDLE;
}

static cs_error_t ask(votequorum_handle_t handle, uint32_t number, unsigned char *m, size_t size, unsigned char *reply, size_t reply_size)
{
	struct iovec request = { m, size };
	struct client c;
	cs_error_t error = get(handle, &c);

	set32(m, 0, (uint32_t)size);
	set32(m, 8, number);
	if (error == CS_OK)
		error = coroipcc_msg_send_reply_receive(handle, &request, 1, reply, reply_size);
	return error == CS_OK ? (cs_error_t)get32(reply, 16) : error;
}

static cs_error_t tell(votequorum_handle_t handle, uint32_t number, unsigned char *m, size_t size)
{
	unsigned char reply[24] = { 0 };

	return ask(handle, number, m, size, reply, sizeof(reply));
}

/* tell_numbers sends a request with at most two arguments. */
static cs_error_t tell_numbers(votequorum_handle_t handle, uint32_t number, uint32_t first, uint32_t second)
{
	unsigned char m[24] = { 0 };

	set32(m, 16, first);
	set32(m, 20, second);
	return tell(handle, number, m, sizeof(m));
}

EXPORT cs_error_t votequorum_1_4_initialize(votequorum_handle_t *handle, votequorum_callbacks_t *callbacks)
{
	struct client *c = calloc(1, sizeof(*c));
	cs_error_t error;

	if (c == NULL)
		return CS_ERR_NO_MEMORY;
	error = coroipcc_service_connect(COROSYNC_SOCKET_NAME, VOTEQUORUM_SERVICE, BUFFER_SIZE, BUFFER_SIZE, BUFFER_SIZE, &c->handle);
	if (error != CS_OK) {
		free(c);
		return error;
	}
	if (callbacks != NULL)
		c->callbacks = *callbacks;
	*handle = c->handle;
	pthread_mutex_lock(&lock);
	c->next = clients;
	clients = c;
	pthread_mutex_unlock(&lock);
	return CS_OK;
}

EXPORT cs_error_t votequorum_1_4_finalize(votequorum_handle_t handle)
{
	struct client **link, *c;

	pthread_mutex_lock(&lock);
	link = find(handle);
	if ((c = *link) != NULL)
		*link = c->next;
	pthread_mutex_unlock(&lock);
	if (c == NULL)
		return CS_ERR_BAD_HANDLE;
	free(c);
	return coroipcc_service_disconnect(handle);
}

EXPORT cs_error_t votequorum_1_4_fd_get(votequorum_handle_t handle, int *fd)
{
	struct client c;
	cs_error_t error = get(handle, &c);

	return error == CS_OK ? coroipcc_fd_get(handle, fd) : error;
}

EXPORT cs_error_t votequorum_1_4_context_get(votequorum_handle_t handle, void **context)
{
	struct client c;
	cs_error_t error = get(handle, &c);

	if (error == CS_OK)
		*context = c.context;
	return error;
}

EXPORT cs_error_t votequorum_1_4_context_set(votequorum_handle_t handle, void *context)
{
	struct client *c;

	pthread_mutex_lock(&lock);
	if ((c = *find(handle)) != NULL)
		c->context = context;
	pthread_mutex_unlock(&lock);
	return c != NULL ? CS_OK : CS_ERR_BAD_HANDLE;
}

EXPORT cs_error_t votequorum_1_4_getinfo(votequorum_handle_t handle, unsigned int nodeid, struct votequorum_info *info)
{
	unsigned char m[24] = { 0 }, reply[56] = { 0 };
	cs_error_t error;

	set32(m, 16, nodeid);
	error = ask(handle, GETINFO, m, sizeof(m), reply, sizeof(reply));
	if (error == CS_OK)
		memcpy(info, reply + 24, sizeof(*info));
	return error;
}

EXPORT cs_error_t votequorum_1_4_qdisk_getinfo(votequorum_handle_t handle, struct votequorum_qdisk_info *info)
{
	unsigned char m[16] = { 0 }, reply[288] = { 0 };
	cs_error_t error = ask(handle, QDISK_GETINFO, m, sizeof(m), reply, sizeof(reply));

	if (error == CS_OK) {
		memcpy(info, reply + 24, sizeof(*info));
		info->name[sizeof(info->name) - 1] = '\0';
	}
	return error;
}

EXPORT cs_error_t votequorum_1_4_qdisk_register(votequorum_handle_t handle, const char *name, unsigned int votes)
{
	unsigned char m[280] = { 0 };
	size_t n = strlen(name);

	if (n >= VOTEQUORUM_MAX_QDISK_NAME_LEN)
		return CS_ERR_INVALID_PARAM;
	set32(m, 16, votes);
	memcpy(m + 20, name, n);
	return tell(handle, QDISK_REGISTER, m, sizeof(m));
}

EXPORT cs_error_t votequorum_1_4_trackstart(votequorum_handle_t handle, uint64_t context, unsigned int flags)
{
	unsigned char m[32] = { 0 };

	set64(m, 16, context);
	set32(m, 24, flags);
	return tell(handle, TRACKSTART, m, sizeof(m));
}

EXPORT cs_error_t votequorum_1_4_setexpected(votequorum_handle_t handle, unsigned int votes) { return tell_numbers(handle, SETEXPECTED, votes, 0); }

EXPORT cs_error_t votequorum_1_4_setvotes(votequorum_handle_t handle, unsigned int nodeid, unsigned int votes)
{
	return tell_numbers(handle, SETVOTES, votes, nodeid);
}

EXPORT cs_error_t votequorum_1_4_qdisk_unregister(votequorum_handle_t handle) { return tell_numbers(handle, QDISK_UNREGISTER, 0, 0); }

EXPORT cs_error_t votequorum_1_4_qdisk_poll(votequorum_handle_t handle, unsigned int state) { return tell_numbers(handle, QDISK_POLL, state, 0); }

EXPORT cs_error_t votequorum_1_4_setstate(votequorum_handle_t handle) { return tell_numbers(handle, SETSTATE, 0, 0); }

EXPORT cs_error_t votequorum_1_4_leaving(votequorum_handle_t handle) { return tell_numbers(handle, LEAVING, 0, 0); }

EXPORT cs_error_t votequorum_1_4_trackstop(votequorum_handle_t handle) { return tell_numbers(handle, TRACKSTOP, 0, 0); }

/* deliver releases the event before its callback, which may dispatch or finalize. */
static cs_error_t deliver(const struct client *c, const unsigned char *event)
{
	unsigned char m[MAX_EVENT] __attribute__((aligned(8)));
	size_t size = get32(event, 0);
	int fits = size >= 40 && size <= sizeof(m);

	if (fits)
		memcpy(m, event, size);
	coroipcc_dispatch_put(c->handle);
	if (fits && get32(m, 8) == NOTIFICATION && size >= 48 && get32(m, 40) <= (size - 48) / sizeof(votequorum_node_t)) {
		if (c->callbacks.votequorum_notify_fn != NULL)
			c->callbacks.votequorum_notify_fn(c->handle, get64(m, 32), get32(m, 24), get32(m, 40), (votequorum_node_t *)(m + 48));
		return CS_OK;
	}
	if (fits && get32(m, 8) == EXPECTED_VOTES) {
		if (c->callbacks.votequorum_expectedvotes_notify_fn != NULL)
			c->callbacks.votequorum_expectedvotes_notify_fn(c->handle, get64(m, 24), get32(m, 32));
		return CS_OK;
	}
	return CS_ERR_LIBRARY;
}

EXPORT cs_error_t votequorum_1_4_dispatch(votequorum_handle_t handle, cs_dispatch_flags_t flags)
{
	int waits = flags == CS_DISPATCH_ONE || flags == CS_DISPATCH_BLOCKING;
	struct client c;
	cs_error_t error = get(handle, &c);

	if (flags < CS_DISPATCH_ONE || flags > CS_DISPATCH_ONE_NONBLOCKING)
		return CS_ERR_INVALID_PARAM;
	while (error == CS_OK) {
		void *event = NULL;

		error = coroipcc_dispatch_get(handle, &event, waits ? -1 : 0);
		if (get(handle, &c) != CS_OK)
			return CS_OK; /* finalized meanwhile */
		if (error == CS_ERR_TRY_AGAIN || (error == CS_OK && event == NULL)) {
			if (!waits)
				return CS_OK;
			error = CS_OK;
		} else if (error == CS_OK) {
			error = deliver(&c, event);
			if (flags == CS_DISPATCH_ONE || flags == CS_DISPATCH_ONE_NONBLOCKING)
				break;
		}
	}
	return error;
}
