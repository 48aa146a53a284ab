/* SPDX-License-Identifier: BSD-3-Clause */

/* The quorum.h of corosync 3, and the forms that only corosync 1.4 has. Link with -lquorum. */
#ifndef COROSYNC_QUORUM_1_4_H_DEFINED
#define COROSYNC_QUORUM_1_4_H_DEFINED

#include "../../corosync/quorum.h"

typedef struct {
	uint32_t nodeid;
	uint32_t state;
} quorum_node_t;

static __inline__ cs_error_t quorum_initialize_1_4(quorum_handle_t *handle, quorum_callbacks_t *callbacks)
{
	uint32_t type;

	return quorum_initialize(handle, callbacks, &type);
}

/* quorum_initialize has two arguments in 1.4, and three later. Both compile. */
#define QUORUM_FOURTH_ARGUMENT(a, b, c, d, ...) d
#define quorum_initialize(...) QUORUM_FOURTH_ARGUMENT(__VA_ARGS__, (quorum_initialize), quorum_initialize_1_4, 0)(__VA_ARGS__)

#endif /* COROSYNC_QUORUM_1_4_H_DEFINED */
