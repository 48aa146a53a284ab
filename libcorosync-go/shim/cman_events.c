/*
 * libcman: notifications and dispatch. Events stay in their connections until they are delivered, so the library has no queue, and
 * an epoll set of the connections is the one descriptor that CMAN's clients poll.
 */
#include <sys/epoll.h>

#include "cman_parts.h"

#define RELOAD_KEY "config.reload_in_progress"

void notify(struct client *c, cman_call_reason_t reason, int argument)
{
	cman_callback_t callback = c->notify;

	if (callback == NULL)
		return;
	c->callbacks++;
	callback(c->handle, c->privdata, (int)reason, argument);
}

static struct client *quorum_client(quorum_handle_t quorum)
{
	const void *c = NULL;

	quorum_context_get(quorum, &c);
	return (struct client *)c;
}

static void quorum_changed(quorum_handle_t quorum, uint32_t quorate, struct quorum_ring_id ring, uint32_t count, const uint32_t *members)
{
	(void)ring, (void)count, (void)members;
	notify(quorum_client(quorum), CMAN_REASON_STATECHANGE, (int)quorate);
}

static void members_changed(quorum_handle_t quorum, struct quorum_ring_id ring, uint32_t count, const uint32_t *members,
	uint32_t joined_count, const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	struct client *c = quorum_client(quorum);
	cman_confchgcallback_t callback = c->confchg;

	(void)ring;
	if (callback == NULL)
		return;
	c->callbacks++;
	callback(c->handle, c->privdata, (unsigned int *)members, (int)count, (unsigned int *)left, (int)left_count,
		(unsigned int *)joined, (int)joined_count);
}

/* A cfg handle has no context, so dispatch_source leaves the client here. */
static __thread struct client *cfg_client;

static void shutdown_requested(corosync_cfg_handle_t cfg, corosync_cfg_shutdown_flags_t flags)
{
	(void)cfg;
	notify(cfg_client, CMAN_REASON_TRY_SHUTDOWN, flags == COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS);
}

static void reload_changed(cmap_handle_t cmap, cmap_track_handle_t track, int32_t event, const char *key, struct cmap_notify_value now,
	struct cmap_notify_value before, void *c)
{
	(void)cmap, (void)track, (void)event, (void)key, (void)before;
	if (now.type == CMAP_VALUETYPE_UINT8 && *(const uint8_t *)now.data == 0)
		notify(c, CMAN_REASON_CONFIG_UPDATE, (int)config_version(c));
}

int watch(struct client *c, enum source source, int fd)
{
	struct epoll_event readable = { .events = EPOLLIN };

	if (epoll_ctl(c->epoll, EPOLL_CTL_ADD, fd, &readable) != 0)
		return errno;
	c->fds[source] = fd;
	return 0;
}

void unwatch(struct client *c, enum source source)
{
	if (c->fds[source] >= 0)
		epoll_ctl(c->epoll, EPOLL_CTL_DEL, c->fds[source], NULL);
	c->fds[source] = -1;
}

int connect_event_sources(struct client *c)
{
	quorum_model_v1_data_t model = { QUORUM_MODEL_V1, quorum_changed, members_changed };
	corosync_cfg_callbacks_t callbacks = { shutdown_requested };
	int fds[SOURCES], error;
	uint32_t type;

	if ((error = to_errno(cmap_initialize(&c->cmap))) != 0 ||
	    (error = to_errno(corosync_cfg_initialize(&c->cfg, &callbacks))) != 0 ||
	    (error = to_errno(quorum_model_initialize(&c->quorum, QUORUM_MODEL_V1, (quorum_model_data_t *)&model, &type, c))) != 0)
		return error;
	quorum_fd_get(c->quorum, &fds[QUORUM]);
	corosync_cfg_fd_get(c->cfg, &fds[CFG]);
	cmap_fd_get(c->cmap, &fds[CMAP]);
	for (enum source s = QUORUM; s < SOURCES && error == 0; s++)
		error = watch(c, s, fds[s]);
	return error;
}

/* subscribe asks the daemon for exactly the events that the callbacks need. The caller holds c->settings. */
static int subscribe(struct client *c)
{
	int error;

	if (c->notify != NULL || c->confchg != NULL)
		error = RETRY(quorum_trackstart(c->quorum, CS_TRACK_CHANGES_ONLY));
	else
		error = RETRY(quorum_trackstop(c->quorum));
	if (error != 0 && error != EALREADY)
		return error;
	if (c->notify != NULL && c->reloads == 0) {
		error = RETRY(corosync_cfg_trackstart(c->cfg, 0));
		return error != 0 ? error :
			RETRY(cmap_track_add(c->cmap, RELOAD_KEY, CMAP_TRACK_ADD | CMAP_TRACK_MODIFY, reload_changed, c, &c->reloads));
	}
	if (c->notify == NULL && c->reloads != 0) {
		error = RETRY(cmap_track_delete(c->cmap, c->reloads));
		c->reloads = 0;
		return error != 0 ? error : RETRY(corosync_cfg_trackstop(c->cfg));
	}
	return 0;
}

static int set_notify(cman_handle_t handle, cman_callback_t callback)
{
	CLIENT(c, handle);
	LOCKED(&c->settings);

	c->notify = callback;
	return finish_call(subscribe(c));
}

static int set_confchg(cman_handle_t handle, cman_confchgcallback_t callback)
{
	CLIENT(c, handle);
	LOCKED(&c->settings);

	c->confchg = callback;
	return finish_call(subscribe(c));
}

EXPORT int cman_start_notification(cman_handle_t handle, cman_callback_t callback)
{
	return callback != NULL ? set_notify(handle, callback) : finish_call(EINVAL);
}

EXPORT int cman_stop_notification(cman_handle_t handle) { return set_notify(handle, NULL); }

EXPORT int cman_start_confchg(cman_handle_t handle, cman_confchgcallback_t callback)
{
	return callback != NULL ? set_confchg(handle, callback) : finish_call(EINVAL);
}

EXPORT int cman_stop_confchg(cman_handle_t handle) { return set_confchg(handle, NULL); }

EXPORT int cman_replyto_shutdown(cman_handle_t handle, int yesno)
{
	CLIENT(c, handle);

	return finish_call(RETRY(corosync_cfg_replyto_shutdown(c->cfg, yesno ? COROSYNC_CFG_SHUTDOWN_FLAG_YES : COROSYNC_CFG_SHUTDOWN_FLAG_NO)));
}

EXPORT int cman_get_fd(cman_handle_t handle)
{
	CLIENT(c, handle);

	return c->epoll;
}

static cs_error_t dispatch_source(struct client *c, enum source source)
{
	switch (source) {
	case DATA:
		return cpg_dispatch(c->data, CS_DISPATCH_ONE_NONBLOCKING);
	case LISTENERS:
		return cpg_dispatch(c->listeners, CS_DISPATCH_ONE_NONBLOCKING);
	case QUORUM:
		return quorum_dispatch(c->quorum, CS_DISPATCH_ONE_NONBLOCKING);
	case CFG:
		cfg_client = c;
		return corosync_cfg_dispatch(c->cfg, CS_DISPATCH_ONE_NONBLOCKING);
	default:
		return cmap_dispatch(c->cmap, CS_DISPATCH_ONE_NONBLOCKING);
	}
}

/* next_source finds a readable connection, or returns EAGAIN. They take turns, so that a flood of messages delays no notification. */
static int next_source(struct client *c, int flags, enum source *source)
{
	const int filtered = flags & (CMAN_DISPATCH_IGNORE_DATA | CMAN_DISPATCH_IGNORE_EVENT);
	/* The epoll set also covers a port that another thread binds during the wait. */
	struct pollfd fds[SOURCES + 1] = { [SOURCES] = { .fd = filtered ? -1 : c->epoll, .events = POLLIN } };
	unsigned int first = c->turn;

	for (enum source s = 0; s < SOURCES; s++) {
		int ignored = flags & (s == DATA ? CMAN_DISPATCH_IGNORE_DATA : CMAN_DISPATCH_IGNORE_EVENT);

		fds[s] = (struct pollfd){ .fd = ignored ? -1 : c->fds[s], .events = POLLIN };
	}
	if (poll(fds, SOURCES + 1, flags & CMAN_DISPATCH_BLOCKING ? -1 : 0) < 0)
		return errno;
	for (unsigned int i = 0; i < SOURCES; i++) {
		*source = (first + i) % SOURCES;
		if (fds[*source].revents != 0) {
			c->turn = *source + 1;
			return 0;
		}
	}
	return EAGAIN;
}

EXPORT int cman_dispatch(cman_handle_t handle, int flags)
{
	CLIENT(c, handle);
	const unsigned int before = c->callbacks;

	while (!c->finished && (c->callbacks == before || flags & CMAN_DISPATCH_ALL)) {
		enum source source = DATA;
		int error = next_source(c, flags, &source);

		if (error == 0)
			error = to_errno(dispatch_source(c, source));
		if (error == EINTR || (error == EAGAIN && !(flags & CMAN_DISPATCH_BLOCKING)))
			break;
		if (error != 0 && error != EAGAIN && error != EINVAL) /* EINVAL: the port was released meanwhile */
			return finish_call(error);
	}
	return c->callbacks != before;
}
