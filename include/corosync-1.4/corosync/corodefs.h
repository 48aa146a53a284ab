/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * Daemon constants as corosync 1.4 defines them. This file replaces the
 * corodefs.h of corosync 3, which gives some of these names other values.
 */
#ifndef CORODEFS_H_DEFINED
#define CORODEFS_H_DEFINED

#include <netinet/in.h>

/** The daemon's socket, for coroipcc_service_connect. */
#define COROSYNC_SOCKET_NAME "corosync.ipc"

/** The assigned service ids. 18 to 31 are free for other services. */
enum corosync_service_types {
	EVS_SERVICE = 0,
	CLM_SERVICE = 1,
	AMF_SERVICE = 2,
	CKPT_SERVICE = 3,
	EVT_SERVICE = 4,
	LCK_SERVICE = 5,
	MSG_SERVICE = 6,
	CFG_SERVICE = 7,
	CPG_SERVICE = 8,
	CMAN_SERVICE = 9,
	PCMK_SERVICE = 10,
	CONFDB_SERVICE = 11,
	QUORUM_SERVICE = 12,
	PLOAD_SERVICE = 13,
	TMR_SERVICE = 14,
	VOTEQUORUM_SERVICE = 15,
	NTF_SERVICE = 16,
	AMF_V2_SERVICE = 17
};

/** The maximum number of nodes. */
#define PROCESSOR_COUNT_MAX 384

/** Size of an IPv4 or IPv6 address buffer, in bytes. */
#define TOTEMIP_ADDRLEN (sizeof(struct in6_addr))

#endif /* CORODEFS_H_DEFINED */
