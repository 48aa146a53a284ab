/*
 * What the files of libcman share. The library is an ordinary client of libquorum, libvotequorum, libcfg, libcmap and libcpg.
 *
 * Internal functions return 0 or an errno value, which finish_call turns into the result of an exported function.
 */
#ifndef COROSYNC_GO_CMAN_PARTS_H
#define COROSYNC_GO_CMAN_PARTS_H

#include <errno.h>
#include <poll.h>
#include <pthread.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <libcman.h>

#define EXPORT __attribute__((visibility("default")))

#define MAX_MEMBERS 512 /* of a Totem ring */
#define RETRY_MS 10

/* The connections that carry events. */
enum source { DATA, LISTENERS, QUORUM, CFG, CMAP, SOURCES };

struct client {
	/* Under the lock of the client list. */
	struct client *next;
	unsigned int references;

	/* Constant once the handle exists. */
	cman_handle_t handle;
	int admin;
	int epoll;
	uint32_t local_id;
	quorum_handle_t quorum;
	votequorum_handle_t votequorum;
	corosync_cfg_handle_t cfg;
	cmap_handle_t cmap;

	_Atomic int finished;
	void *_Atomic privdata;
	_Atomic cman_callback_t notify;
	_Atomic cman_confchgcallback_t confchg;
	_Atomic cman_datacallback_t receive;
	_Atomic int fds[SOURCES]; /* -1 without a connection */
	_Atomic unsigned int callbacks; /* counts them, because some events of the connections yield none */
	_Atomic unsigned int turn; /* the source that a dispatch tries first */

	pthread_mutex_t settings; /* serializes changes of the subscriptions and the port */
	cmap_track_handle_t reloads;
	_Atomic cpg_handle_t data, listeners;
	_Atomic uint8_t port; /* 0 if none is bound */
	size_t local_listeners; /* processes of this node in the port's group when this one joined it */

	pthread_mutex_t ring_request; /* one read_ring at a time */
};

struct ring {
	votequorum_ring_id_t id;
	uint32_t count;
	uint32_t members[MAX_MEMBERS];
};

/*
 * The next three macros release what they take when the scope ends, also if the thread is cancelled.
 *
 * CLIENT declares c as the client of a handle, or fails the calling function. ADMIN also requires cman_admin_init.
 */
#define CLIENT(c, handle) \
	struct client *c __attribute__((cleanup(put_client))) = get_client(handle); \
	if (c == NULL) \
		return finish_call(EINVAL)
#define ADMIN(c, handle) \
	CLIENT(c, handle); \
	if (!c->admin) \
		return finish_call(EPERM)
#define LOCKED(mutex) pthread_mutex_t *held __attribute__((cleanup(unlock))) = lock(mutex)

/* RETRY repeats a call during flow control or a membership change, because CMAN's calls block. It yields an errno value. */
#define RETRY(call) ({ \
	cs_error_t result_; \
	while ((result_ = (call)) == CS_ERR_TRY_AGAIN) \
		poll(NULL, 0, RETRY_MS); \
	to_errno(result_); \
})

static inline pthread_mutex_t *lock(pthread_mutex_t *mutex)
{
	pthread_mutex_lock(mutex);
	return mutex;
}

static inline void unlock(pthread_mutex_t **mutex) { pthread_mutex_unlock(*mutex); }

static inline int finish_call(int error)
{
	if (error == 0)
		return 0;
	errno = error;
	return -1;
}

/* cman.c */
struct client *get_client(cman_handle_t handle);
void put_client(struct client **c);
int to_errno(cs_error_t error);
/* bound_connection returns the data connection of the handle in this process that has bound a port, or 0. */
cpg_handle_t bound_connection(uint8_t port);

/* cman_events.c */
int connect_event_sources(struct client *c);
int watch(struct client *c, enum source source, int fd);
void unwatch(struct client *c, enum source source);
void notify(struct client *c, cman_call_reason_t reason, int argument);

/* cman_nodes.c */
int connect_votequorum(struct client *c);
int read_ring(struct client *c, struct ring *ring);
/* find_node fills node for an id, which may be CMAN_NODEID_US. */
int find_node(struct client *c, int id, cman_node_t *node);
/* read_text copies a string from cmap, truncated to size. It leaves text alone if the key is missing. */
cs_error_t read_text(struct client *c, const char *key, char *text, size_t size);

/* cman_cluster.c */
unsigned int config_version(struct client *c);

/* cman_device.c */
int read_device(struct client *c, cman_qdev_info_t *device);

/* cman_data.c */
int read_ports(uint32_t id, char bitmap[32]);
void release_port(struct client *c);

#endif
