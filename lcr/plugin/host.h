/*
 * What the program around a plug-in of corosync 1.x and the process in which the plug-in runs tell each
 * other. lcr/internal/plugin/wire.go has the other end.
 */
#ifndef HOST_H
#define HOST_H

#include <stdint.h>

/* The last argument of the host. With it, executables of different releases fail instead of misreading frames. */
#define HOST_PROTOCOL "2"

/* Every frame begins with this. Bodies begin at a multiple of 8. */
struct frame {
	uint32_t size; /* of the whole, padded to a multiple of 8 */
	uint16_t kind;
	uint16_t pad;
	uint32_t length; /* of the body */
	uint32_t number; /* of a node, an engine, an error, ... */
	uint64_t client;
};

enum to_plugin {
	TO_START = 1,      /* number: this node; body: corosync.conf, as a list of struct statement */
	TO_ADDRESSES,      /* body: struct address[] */
	TO_CONFIGURATION,  /* number: 0 regular, 1 transitional; body: struct ring, then lists */
	TO_MESSAGE,        /* number: sender */
	TO_SYNC_INIT,      /* body: struct ring; members, then those that were there before */
	TO_SYNC_PROCESS,   /* number: engine */
	TO_SYNC_ACTIVATE,  /* number: engine; behind the last one, the synchronisation is over */
	TO_SYNC_ABORT,     /* number: engine */
	TO_CONNECT,
	TO_DISCONNECT,
	TO_REQUEST,
	TO_QUORUM,         /* number: 0 or 1 */
	TO_EXIT,
};

enum from_plugin {
	FROM_READY = 1,    /* number: engines that synchronise; body: struct service, then a byte for each request */
	FROM_MESSAGE,      /* number: the how many-th synchronisation it belongs to, or 0 */
	FROM_REPLY,
	FROM_EVENT,
	FROM_CONNECTED,    /* number: 0 if the client is refused */
	FROM_SYNCED,       /* number: engine */
	FROM_LOG,          /* number: priority of syslog */
	FROM_EXIT,
};

enum statement_kind { STATEMENT_KEY = 1, STATEMENT_OPEN, STATEMENT_CLOSE };

/* The name and the value follow, without padding. */
struct statement {
	uint32_t kind;
	uint32_t name_length;
	uint32_t value_length; /* a key's includes its NUL */
};

struct address {
	uint32_t node;
	uint16_t family;
	uint8_t bytes[16];
	uint8_t pad[2];
};

struct ring {
	uint64_t sequence;
	uint32_t representative;
	uint32_t counts[3]; /* of the lists of nodes that follow */
};

struct service {
	uint32_t number;
	uint32_t inquorate; /* requests are served without quorum */
	char name[112];
};

#endif
