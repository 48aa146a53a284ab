/* libcman: the state of the cluster as a whole, and its administration. */
#include <arpa/inet.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "cman_parts.h"

/* The protocol version of CMAN 3, whose interface this is. */
enum { MAJOR = 6, MINOR = 2, PATCH = 0 };

EXPORT int cman_is_quorate(cman_handle_t handle)
{
	CLIENT(c, handle);
	int quorate, error = RETRY(quorum_getquorate(c->quorum, &quorate));

	return error != 0 ? finish_call(error) : quorate;
}

EXPORT int cman_is_active(cman_handle_t handle) { return cman_is_quorate(handle) < 0 ? -1 : 1; }

EXPORT int cman_get_subsys_count(cman_handle_t handle)
{
	CLIENT(c, handle);
	cmap_handle_t stats;
	uint64_t connections = 0;
	int error = RETRY(cmap_initialize_map(&stats, CMAP_MAP_STATS));

	if (error != 0)
		return finish_call(error);
	error = RETRY(cmap_get_uint64(stats, "stats.ipcs.global.active", &connections));
	cmap_finalize(stats);
	return error != 0 ? finish_call(error) : (int)connections - 1; /* without the one that asked */
}

static int read_version(struct client *c, uint64_t *version)
{
	int error = RETRY(cmap_get_uint64(c->cmap, "totem.config_version", version));

	if (error != 0)
		*version = 0;
	return error == ENOENT ? 0 : error;
}

unsigned int config_version(struct client *c)
{
	uint64_t version;

	read_version(c, &version);
	return (unsigned int)version;
}

EXPORT int cman_get_version(cman_handle_t handle, cman_version_t *version)
{
	CLIENT(c, handle);
	uint64_t config;
	int error = version == NULL ? EINVAL : read_version(c, &config);

	if (error == 0)
		*version = (cman_version_t){ MAJOR, MINOR, PATCH, (unsigned int)config };
	return finish_call(error);
}

/* cluster_id is the configured id, or else the one that CMAN gives a cluster of this name. */
static uint16_t cluster_id(struct client *c, const char *name)
{
	char text[16] = "";
	unsigned int id = 0;

	read_text(c, "cluster.cman.cluster_id", text, sizeof(text));
	for (const char *digit = text; *digit >= '0' && *digit <= '9'; digit++) /* strtoul would need glibc 2.38 if built there */
		id = 10 * id + (unsigned int)(*digit - '0');
	if (id == 0)
		for (; *name != '\0'; name++)
			id = 2 * id + (unsigned int)*name;
	return (uint16_t)id;
}

EXPORT int cman_get_cluster(cman_handle_t handle, cman_cluster_t *clinfo)
{
	CLIENT(c, handle);
	struct ring ring;
	int error = clinfo == NULL ? EINVAL : read_ring(c, &ring);

	if (error != 0)
		return finish_call(error);
	memset(clinfo, 0, sizeof(*clinfo));
	read_text(c, "totem.cluster_name", clinfo->ci_name, sizeof(clinfo->ci_name));
	clinfo->ci_number = cluster_id(c, clinfo->ci_name);
	clinfo->ci_generation = (uint32_t)ring.id.seq;
	return 0;
}

/* multicast_address is that of a link. CMAN reports the broadcast address for a link without one. */
static struct sockaddr_storage multicast_address(struct client *c, int link)
{
	char key[CMAP_KEYNAME_MAXLEN], text[INET6_ADDRSTRLEN] = "";
	union {
		struct sockaddr_storage any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} address = { .any = { .ss_family = AF_INET6 } };

	snprintf(key, sizeof(key), "totem.interface.%d.mcastaddr", link);
	read_text(c, key, text, sizeof(text));
	if (inet_pton(AF_INET6, text, &address.v6.sin6_addr) != 1) {
		address.v4.sin_family = AF_INET;
		if (inet_pton(AF_INET, text, &address.v4.sin_addr) != 1)
			address.v4.sin_addr.s_addr = INADDR_BROADCAST;
	}
	return address.any;
}

EXPORT int cman_get_extra_info(cman_handle_t handle, cman_extra_info_t *info, int maxlen)
{
	CLIENT(c, handle);
	const size_t head = offsetof(cman_extra_info_t, ei_addresses), each = sizeof(struct sockaddr_storage);
	corosync_cfg_node_address_t local[CFG_MAX_LINKS];
	struct votequorum_info votes;
	struct ring ring;
	int links, error;

	if ((error = RETRY(corosync_cfg_get_node_addrs(c->cfg, c->local_id, CFG_MAX_LINKS, &links, local))) != 0 ||
	    (error = RETRY(votequorum_getinfo(c->votequorum, 0, &votes))) != 0 || (error = read_ring(c, &ring)) != 0)
		return finish_call(error);
	if (info == NULL || maxlen < (int)(head + 2 * (size_t)links * each))
		return finish_call(EINVAL);
	memset(info, 0, head + 2 * (size_t)links * each);
	info->ei_node_state = CLUSTER_NODESTATE_MEMBER;
	info->ei_flags = votes.flags & VOTEQUORUM_INFO_TWONODE ? CMAN_EXTRA_FLAG_2NODE : 0;
	info->ei_node_votes = (int)votes.node_votes;
	info->ei_total_votes = (int)votes.total_votes;
	info->ei_expected_votes = (int)votes.highest_expected;
	info->ei_quorum = (int)votes.quorum;
	info->ei_members = (int)ring.count;
	info->ei_num_addresses = links;
	for (int i = 0; i < links; i++) {
		struct sockaddr_storage group = multicast_address(c, i);

		memcpy((char *)info + head + (size_t)i * each, &group, each);
		memcpy((char *)info + head + (size_t)(links + i) * each, local[i].address, sizeof(local[i].address));
	}
	return finish_call(read_ports(c->local_id, info->ei_ports));
}

EXPORT int cman_set_version(cman_handle_t handle, const cman_version_t *version)
{
	ADMIN(c, handle);

	if (version == NULL || version->cv_major != MAJOR || version->cv_minor != MINOR || version->cv_patch != PATCH)
		return finish_call(EINVAL);
	return finish_call(RETRY(corosync_cfg_reload_config(c->cfg)));
}

EXPORT int cman_set_votes(cman_handle_t handle, int votes, int nodeid)
{
	ADMIN(c, handle);
	uint32_t id = nodeid == CMAN_NODEID_US ? c->local_id : (uint32_t)nodeid; /* to votequorum, 0 is the device */

	return finish_call(votes < 0 ? EINVAL : RETRY(votequorum_setvotes(c->votequorum, id, (unsigned int)votes)));
}

EXPORT int cman_set_expected_votes(cman_handle_t handle, int expected_votes)
{
	ADMIN(c, handle);

	return finish_call(expected_votes < 1 ? EINVAL : RETRY(votequorum_setexpected(c->votequorum, (unsigned int)expected_votes)));
}

EXPORT int cman_kill_node(cman_handle_t handle, int nodeid)
{
	ADMIN(c, handle);
	int error = RETRY(corosync_cfg_kill_node(c->cfg, (unsigned int)nodeid, "cman_kill_node was called"));

	return finish_call(error == ENOENT ? EINVAL : error);
}

EXPORT int cman_shutdown(cman_handle_t handle, int flags)
{
	ADMIN(c, handle);

	if (flags & CMAN_SHUTDOWN_REMOVED) /* votequorum lowers the expected votes for all departures or for none */
		return finish_call(ENOSYS);
	return finish_call(RETRY(corosync_cfg_try_shutdown(c->cfg,
		flags & CMAN_SHUTDOWN_ANYWAY ? COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS : COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST)));
}

EXPORT int cman_leave_cluster(cman_handle_t handle, int reason)
{
	return cman_shutdown(handle, (reason & CMAN_LEAVEFLAG_FORCE ? CMAN_SHUTDOWN_ANYWAY : 0) |
		((reason & ~CMAN_LEAVEFLAG_FORCE) == CMAN_LEAVEFLAG_REMOVED ? CMAN_SHUTDOWN_REMOVED : 0));
}
