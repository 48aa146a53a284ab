/*
 * What the C side (libcorosync-go/shim) and the Go core tell each other. Both are built together. A core with another
 * CORE_ABI is refused.
 *
 * The C side owns all memory that outlives a call. It writes and reads the messages, it waits, and it makes the callbacks. The
 * core connects, moves bytes, and knows the errors. None of its functions waits.
 */
#ifndef COROSYNC_GO_CORE_H
#define COROSYNC_GO_CORE_H

#include <stdint.h>
#include <sys/uio.h>

#define CORE_ABI 10

#define CORE_MAX_MESSAGE (1024 * 1024) /* bytes, what a connection is asked to carry */

/* The protocol a connection speaks. */
enum core_kind { CORE_KIND_QB_SHM = 1, CORE_KIND_QB_SOCKET = 2, CORE_KIND_COROIPC = 3 };

struct core_map {
	void *addr;
	uint64_t len;
};

/*
 * All that a connection is. It lives in memory of the C side, so that the core of a forked child can take up what the
 * parent's core made. Cursors are in the mappings.
 */
struct core_record {
	uint32_t kind;
	const char *service; /* its name over libqb's protocol; NULL: it is there over coroipc only */
	int32_t number;      /* its number over coroipc */
	const char *wanted; /* for open: the protocol that the user named, or NULL */
	int32_t fd;       /* what *_fd_get returns: readable when an event waits; for open: a socket already greeted, or -1 */
	int32_t poll_for; /* while it opens: what to poll fd for */
	int32_t live_fd;  /* hangs up when the daemon is gone */
	int32_t byte_fd;  /* carries one byte with each event, to be received by the C side; -1 if none does */
	int32_t reply_fd; /* readable when a reply waits; -1 if reply_sem tells */
	void *reply_sem;  /* glibc semaphore, posted with each reply, or NULL */
	void *event_sem;  /* glibc semaphore whose value counts events: nothing to ask for at 0; NULL if none tells */
	int32_t answered; /* every request is, multicasts too, and takes the place of an answer that is not yet fetched */
	int32_t fds[4];   /* the protocol's own */
	uint64_t max_message;
	int32_t server_pid;
	uint32_t server_uid, server_gid;
	struct core_map maps[8];
	uint64_t words[8]; /* the protocol's own; libqb's shared memory: size of the three rings in words */
	char path[256];    /* for open: empty, or a coroipc socket; `words` then begins with the sizes of its three buffers */
	void *core; /* the core's own state, valid for the core that made it only */
};

/* Replies and events of all services begin with so many bytes, which have the error at an offset. */
#define REPLY_HEAD 24
#define REPLY_STATUS 16

/* One request and its reply, both with their headers. */
struct core_call {
	struct iovec head; /* the request: this, and behind it the parts of iov */
	const struct iovec *iov;
	uint64_t iovcnt;
	uint32_t bulk;       /* multicasts and their pieces: flow control holds them back first */
	uint32_t status;     /* the error that the reply has; 0: there was no reply */
	struct iovec out[2]; /* room for the reply, in two places; then the first iov_len is the length of the whole */
	uint32_t rest_at;    /* where the reply has the length of what is for the second place, in 8 bytes; 0: all the rest is */
};

/*
 * Events, as core_events puts them into the caller's memory: one after the other, each at a multiple of 16. So the payload of
 * a cpg message, at 184, is at one too.
 *
 * A NUL follows each. A string without an end then does not go on in the next event. And some programs put a NUL behind a
 * message, since 3.1's buffer has 1 MiB.
 */
struct core_event {
	uint32_t size;   /* of the whole, to the next event */
	uint32_t length; /* of the message */
	char data[];     /* the message with its header */
};

/* Results of core_events. */
struct core_batch {
	uint64_t used;  /* bytes written */
	uint64_t count; /* events written */
	uint64_t need;  /* room that the next event needs, if it did not fit */
};

/*
 * The functions of the core. Those that return int give 0 or an errno. EAGAIN: nothing done, wait first.
 */
struct core_functions {
	int (*open)(struct core_record *);                         /* EAGAIN: poll fd for poll_for, then step */
	int (*step)(struct core_record *);
	void (*abort)(struct core_record *);                       /* of an unfinished open */
	int (*adopt)(struct core_record *);                        /* fills in .core */
	int (*request)(struct core_record *, struct core_call *);
	int (*reply)(struct core_record *, struct core_call *, int taken); /* call NULL: throw the reply away */
	int (*events)(struct core_record *, void *room, uint64_t size, uint64_t max, struct core_batch *);
	void (*shutdown)(struct core_record *);                    /* ends the conversation, keeps the memory */
	void (*close)(struct core_record *);
};

#endif
