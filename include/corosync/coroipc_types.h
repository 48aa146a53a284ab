/* SPDX-License-Identifier: BSD-3-Clause */

/* The headers of messages between a corosync 1.x service and its clients. */
#ifndef COROIPC_TYPES_H_DEFINED
#define COROIPC_TYPES_H_DEFINED

#include <corosync/corotypes.h>

/** Begins each request, and each message that a service multicasts. */
typedef struct {
	int size __attribute__((aligned(8))); /**< of the whole message, in bytes */
	int id __attribute__((aligned(8)));   /**< index of the handler; in a multicast, see SERVICE_ID_MAKE */
} coroipc_request_header_t;

/** Begins each response and each event. */
typedef struct {
	int size __attribute__((aligned(8)));
	int id __attribute__((aligned(8)));   /**< defined by the service */
	cs_error_t error __attribute__((aligned(8)));
} coroipc_response_header_t;

#endif /* COROIPC_TYPES_H_DEFINED */
