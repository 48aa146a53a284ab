/* The messages between the counter service and its clients. */
#ifndef COUNTER_H
#define COUNTER_H

#include <stdint.h>

#include <corosync/coroipc_types.h>

#define COUNTER_SERVICE 20

enum counter_request_id {
	COUNTER_ADD,   /* adds `amount` on all nodes, and returns the new value */
	COUNTER_GET,   /* returns this node's value */
	COUNTER_WATCH, /* the same, and then sends an event for each change */
};

struct counter_request {
	coroipc_request_header_t header;
	uint64_t amount;
};

/* A response or an event. */
struct counter_value {
	coroipc_response_header_t header;
	uint64_t value;
};

#endif
