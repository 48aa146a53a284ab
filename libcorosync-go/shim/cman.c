/*
 * libcman: handles and error codes. A handle is a number that is never reused, so a stale one is refused. A client lives until its
 * last call returns, so a callback or another thread may finish the handle.
 */
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "cman_parts.h"

static pthread_mutex_t clients_lock = PTHREAD_MUTEX_INITIALIZER;
static struct client *clients;
static uintptr_t last_handle;

int to_errno(cs_error_t error)
{
	switch (error) {
	case CS_OK:
		return 0;
	case CS_ERR_LIBRARY:
		return EHOSTDOWN;
	case CS_ERR_TRY_AGAIN:
		return EAGAIN;
	case CS_ERR_INVALID_PARAM:
	case CS_ERR_BAD_HANDLE:
		return EINVAL;
	case CS_ERR_NO_MEMORY:
	case CS_ERR_NO_RESOURCES:
		return ENOMEM;
	case CS_ERR_ACCESS:
		return EACCES;
	case CS_ERR_NOT_EXIST:
	case CS_ERR_NAME_NOT_FOUND:
		return ENOENT;
	case CS_ERR_EXIST:
		return EALREADY;
	case CS_ERR_BUSY:
		return EBUSY;
	case CS_ERR_TOO_BIG:
		return EMSGSIZE;
	default:
		return EIO;
	}
}

/* destroy also takes a client that is partly connected: the libraries refuse the handle 0. */
static void destroy(struct client *c)
{
	int saved = errno;

	release_port(c);
	votequorum_finalize(c->votequorum);
	quorum_finalize(c->quorum);
	corosync_cfg_finalize(c->cfg);
	cmap_finalize(c->cmap);
	if (c->epoll >= 0)
		close(c->epoll);
	free(c);
	errno = saved;
}

struct client *get_client(cman_handle_t handle)
{
	LOCKED(&clients_lock);

	for (struct client *c = clients; c != NULL; c = c->next)
		if (c->handle == handle) {
			c->references++;
			return c;
		}
	return NULL;
}

static unsigned int drop_reference(struct client *c)
{
	LOCKED(&clients_lock);

	return --c->references;
}

void put_client(struct client **c)
{
	if (*c != NULL && drop_reference(*c) == 0)
		destroy(*c);
}

cpg_handle_t bound_connection(uint8_t port)
{
	LOCKED(&clients_lock);

	for (struct client *c = clients; c != NULL; c = c->next)
		if (c->port == port)
			return c->data;
	return 0;
}

static cman_handle_t publish(struct client *c)
{
	LOCKED(&clients_lock);

	c->handle = (cman_handle_t)++last_handle;
	c->references++;
	c->next = clients;
	clients = c;
	return c->handle;
}

static cman_handle_t open_client(void *privdata, int admin)
{
	struct client *c __attribute__((cleanup(put_client))) = malloc(sizeof(*c));
	int error;

	if (c == NULL)
		return NULL;
	*c = (struct client){
		.references = 1, .admin = admin, .privdata = privdata, .epoll = epoll_create1(EPOLL_CLOEXEC),
		.settings = PTHREAD_MUTEX_INITIALIZER, .ring_request = PTHREAD_MUTEX_INITIALIZER,
	};
	for (int s = 0; s < SOURCES; s++)
		c->fds[s] = -1;
	error = c->epoll < 0 ? errno : connect_event_sources(c);
	if (error == 0)
		error = connect_votequorum(c);
	if (error == 0)
		error = RETRY(corosync_cfg_local_get(c->cfg, &c->local_id));
	if (error == 0)
		return publish(c);
	errno = error == EHOSTDOWN || error == EAGAIN ? ECONNREFUSED : error;
	return NULL;
}

EXPORT cman_handle_t cman_init(void *privdata) { return open_client(privdata, 0); }

EXPORT cman_handle_t cman_admin_init(void *privdata) { return open_client(privdata, 1); }

static int withdraw(struct client *c)
{
	LOCKED(&clients_lock);

	for (struct client **link = &clients; *link != NULL; link = &(*link)->next)
		if (*link == c) {
			*link = c->next;
			c->references--;
			c->finished = 1;
			return 0;
		}
	return EINVAL; /* another thread was faster */
}

EXPORT int cman_finish(cman_handle_t handle)
{
	CLIENT(c, handle);

	cman_end_recv_data(handle); /* now, so that a callback can bind the port with a new handle */
	return finish_call(withdraw(c));
}

EXPORT int cman_setprivdata(cman_handle_t handle, void *privdata)
{
	CLIENT(c, handle);

	c->privdata = privdata;
	return 0;
}

EXPORT int cman_getprivdata(cman_handle_t handle, void **privdata)
{
	CLIENT(c, handle);

	if (privdata == NULL)
		return finish_call(EINVAL);
	*privdata = c->privdata;
	return 0;
}
