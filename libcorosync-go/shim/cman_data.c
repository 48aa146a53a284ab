/*
 * libcman: ports and messages. A port is two CPG groups:
 *
 *   cman.port.N   has the handles that have bound the port; its membership says which nodes listen
 *   cman.data.N   carries the messages; it also has other senders while they send, because only a member can multicast
 *
 * A message begins with a header, whose 8 bytes keep the payload aligned for clients that cast it to a struct.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>

#include "cman_parts.h"

#define PORT_GROUP "cman.port."
#define DATA_GROUP "cman.data."

struct header {
	uint32_t target; /* in network byte order; 0 for all nodes */
	uint8_t port;    /* the sender's */
	uint8_t reserved[3];
};

static struct client *client_of(cpg_handle_t connection)
{
	void *c = NULL;

	cpg_context_get(connection, &c);
	return c;
}

static void deliver(cpg_handle_t connection, const struct cpg_name *group, uint32_t sender, uint32_t pid, void *message, size_t length)
{
	struct client *c = client_of(connection);
	cman_datacallback_t callback = c != NULL ? c->receive : NULL;
	struct header h;

	(void)group, (void)pid;
	if (callback == NULL || length < sizeof(h))
		return;
	memcpy(&h, message, sizeof(h));
	if (h.target != CMAN_NODEID_ALL && ntohl(h.target) != c->local_id)
		return;
	c->callbacks++;
	callback(c->handle, c->privdata, (char *)message + sizeof(h), (int)(length - sizeof(h)), h.port, (int)sender);
}

static size_t processes_on(uint32_t id, const struct cpg_address *list, size_t count)
{
	size_t n = 0;

	for (size_t i = 0; i < count; i++)
		n += list[i].nodeid == id;
	return n;
}

/*
 * listeners_changed reports the first process of a node that joins a port's group, and the last that leaves. Any others have lost
 * the race for the port. Before the port is bound, it decides that race.
 */
static void listeners_changed(cpg_handle_t connection, const struct cpg_name *group, const struct cpg_address *members, size_t count,
	const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	struct client *c = client_of(connection);
	uint8_t port = c != NULL ? c->port : 0;

	(void)group;
	if (c != NULL && port == 0 && processes_on(c->local_id, joined, joined_count) > 0)
		c->local_listeners = processes_on(c->local_id, members, count);
	for (size_t i = 0; port != 0 && i < left_count && !c->finished; i++)
		if (processes_on(left[i].nodeid, members, count) == 0)
			notify(c, CMAN_REASON_PORTCLOSED, port);
	for (size_t i = 0; port != 0 && i < joined_count && !c->finished; i++)
		if (processes_on(joined[i].nodeid, members, count) == 1)
			notify(c, CMAN_REASON_PORTOPENED, port);
}

static void disconnect(cpg_handle_t *connection)
{
	int saved = errno;

	cpg_finalize(*connection);
	errno = saved;
}

/* CONNECTION declares a CPG handle that is finalized when the scope ends. */
#define CONNECTION(name) cpg_handle_t name __attribute__((cleanup(disconnect))) = 0

static int connect_cpg(cpg_handle_t *connection, struct client *c, cpg_deliver_fn_t messages, cpg_confchg_fn_t changes)
{
	cpg_model_v1_data_t model = { .model = CPG_MODEL_V1, .cpg_deliver_fn = messages, .cpg_confchg_fn = changes };

	return RETRY(cpg_model_initialize(connection, CPG_MODEL_V1, (cpg_model_data_t *)&model, c));
}

/* join returns EALREADY if another connection of this process is a member. */
static int join(cpg_handle_t connection, const char *prefix, uint8_t port)
{
	struct cpg_name group = { 0 };

	group.length = (uint32_t)snprintf(group.value, sizeof(group.value), "%s%u", prefix, port);
	return RETRY(cpg_join(connection, &group));
}

int read_ports(uint32_t id, char bitmap[32])
{
	const size_t prefix = strlen(PORT_GROUP);
	struct cpg_iteration_description_t member;
	cpg_iteration_handle_t members;
	CONNECTION(connection);
	int error;

	memset(bitmap, 0, 32);
	if ((error = connect_cpg(&connection, NULL, NULL, NULL)) != 0 ||
	    (error = RETRY(cpg_iteration_initialize(connection, CPG_ITERATION_ALL, NULL, &members))) != 0)
		return error;
	while (cpg_iteration_next(members, &member) == CS_OK) {
		uint8_t port = 0;

		if (member.nodeid != id || member.group.length <= prefix || memcmp(member.group.value, PORT_GROUP, prefix) != 0)
			continue;
		for (size_t i = prefix; i < member.group.length; i++)
			port = (uint8_t)(10 * port + member.group.value[i] - '0');
		bitmap[port / 8] |= (char)(1 << port % 8);
	}
	return to_errno(cpg_iteration_finalize(members));
}

EXPORT int cman_is_listening(cman_handle_t handle, int nodeid, uint8_t port)
{
	CLIENT(c, handle);
	cman_node_t node;
	char bitmap[32];
	int error = find_node(c, nodeid, &node);

	if (error == 0)
		error = node.cn_member ? read_ports((uint32_t)node.cn_nodeid, bitmap) : ENOTCONN;
	return error != 0 ? finish_call(error) : bitmap[port / 8] >> port % 8 & 1;
}

void release_port(struct client *c)
{
	c->port = 0;
	c->receive = NULL;
	unwatch(c, LISTENERS);
	unwatch(c, DATA);
	cpg_finalize(c->listeners);
	cpg_finalize(c->data);
	c->listeners = c->data = 0;
}

/* bind_port joins the data group first, so that a node that is seen to listen receives. On failure the caller releases the port. */
static int bind_port(struct client *c, uint8_t port)
{
	cpg_handle_t connection;
	int error, data_fd, listeners_fd;

	if ((error = connect_cpg(&connection, c, deliver, NULL)) != 0)
		return error;
	c->data = connection;
	while ((error = join(c->data, DATA_GROUP, port)) == EALREADY) { /* another thread is sending to the port, or binding it */
		if (bound_connection(port) != 0)
			return EADDRINUSE;
		poll(NULL, 0, RETRY_MS);
	}
	if (error != 0 || (error = connect_cpg(&connection, c, NULL, listeners_changed)) != 0)
		return error;
	c->listeners = connection;
	while ((error = join(c->listeners, PORT_GROUP, port)) == EALREADY) /* the previous owner's departure is not yet ordered */
		poll(NULL, 0, RETRY_MS);
	for (c->local_listeners = 0; error == 0 && c->local_listeners == 0; )
		error = to_errno(cpg_dispatch(c->listeners, CS_DISPATCH_ONE));
	if (error != 0 || c->local_listeners > 1)
		return error != 0 ? error : EADDRINUSE;
	c->port = port;
	cpg_fd_get(c->data, &data_fd);
	cpg_fd_get(c->listeners, &listeners_fd);
	error = watch(c, DATA, data_fd);
	return error != 0 ? error : watch(c, LISTENERS, listeners_fd);
}

EXPORT int cman_start_recv_data(cman_handle_t handle, cman_datacallback_t callback, uint8_t port)
{
	CLIENT(c, handle);
	LOCKED(&c->settings);
	int error;

	if (callback == NULL || port == 0 || c->port != 0)
		return finish_call(callback == NULL || port == 0 ? EINVAL : EADDRINUSE);
	c->receive = callback;
	if ((error = bind_port(c, port)) != 0)
		release_port(c);
	return finish_call(error);
}

EXPORT int cman_end_recv_data(cman_handle_t handle)
{
	CLIENT(c, handle);
	LOCKED(&c->settings);

	release_port(c);
	return 0;
}

/* send_as_visitor discards what the group sends meanwhile: the daemon would have to queue it. */
static int send_as_visitor(cpg_handle_t visitor, const struct iovec message[2])
{
	return RETRY((cpg_dispatch(visitor, CS_DISPATCH_ALL), cpg_mcast_joined(visitor, CPG_TYPE_AGREED, message, 2)));
}

/* send_to uses the connection that has bound the port if this process has one, because a process can join a group only once. */
static int send_to(uint8_t port, const struct iovec message[2])
{
	CONNECTION(visitor);

	for (;; poll(NULL, 0, RETRY_MS)) {
		cpg_handle_t member = bound_connection(port);
		int error = 0;

		if (member != 0)
			return RETRY(cpg_mcast_joined(member, CPG_TYPE_AGREED, message, 2));
		if (visitor == 0)
			error = connect_cpg(&visitor, NULL, NULL, NULL);
		if (error == 0)
			error = join(visitor, DATA_GROUP, port);
		if (error == 0)
			return send_as_visitor(visitor, message);
		if (error != EALREADY)
			return error;
	}
}

EXPORT int cman_send_data(cman_handle_t handle, const void *buf, int len, int flags, uint8_t port, int nodeid)
{
	CLIENT(c, handle);
	struct header h = { .target = htonl((uint32_t)nodeid), .port = c->port };
	const struct iovec message[2] = { { &h, sizeof(h) }, { (void *)buf, (size_t)len } };

	(void)flags;
	if (port == 0)
		port = h.port;
	return finish_call(port == 0 || len < 0 || (buf == NULL && len > 0) ? EINVAL : send_to(port, message));
}
