/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The interface of a quorum plug-in. It is declared so that source trees with
 * such a plug-in build. The daemon loads none; see corosync_component(7) for
 * quorum providers.
 */
#ifndef QUORUM_H_DEFINED
#define QUORUM_H_DEFINED

#include <corosync/engine/coroapi.h>

typedef void (*quorum_set_quorate_fn_t)(const unsigned int *members, size_t count, int quorate, struct memb_ring_id *ring);

struct quorum_services_api_ver1 {
	void (*init)(struct corosync_api_v1 *api, quorum_set_quorate_fn_t set_quorate);
};

#endif /* QUORUM_H_DEFINED */
