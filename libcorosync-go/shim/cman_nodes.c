/* libcman: the nodes. CMAN knows the configured nodes and the members; here they come from the nodelist and from votequorum. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cman_parts.h"

#define MAX_NODES (2 * MAX_MEMBERS) /* the nodelist, and members that it does not name */
#define UNLISTED (-1)

struct roster {
	struct ring ring;
	int count;
	struct entry {
		uint32_t id;
		int position; /* in the nodelist, or UNLISTED */
	} nodes[MAX_NODES];
};

static void ring_reported(votequorum_handle_t votequorum, uint64_t context, votequorum_ring_id_t id, uint32_t count, uint32_t members[])
{
	struct ring *ring = NULL;

	(void)context;
	votequorum_context_get(votequorum, (void **)&ring);
	ring->id = id;
	ring->count = count < MAX_MEMBERS ? count : MAX_MEMBERS;
	memcpy(ring->members, members, ring->count * sizeof(*members));
}

int connect_votequorum(struct client *c)
{
	votequorum_callbacks_t callbacks = { .votequorum_nodelist_notify_fn = ring_reported };

	return to_errno(votequorum_initialize(&c->votequorum, &callbacks));
}

/* Only an event carries the ring id. The daemon queues that event before it responds. */
int read_ring(struct client *c, struct ring *ring)
{
	LOCKED(&c->ring_request);
	int error = RETRY(votequorum_trackstart(c->votequorum, 0, CS_TRACK_CURRENT));

	ring->id = (votequorum_ring_id_t){ 0 };
	ring->count = 0;
	votequorum_context_set(c->votequorum, ring);
	return error != 0 ? error : to_errno(votequorum_dispatch(c->votequorum, CS_DISPATCH_ALL));
}

cs_error_t read_text(struct client *c, const char *key, char *text, size_t size)
{
	char *value;
	cs_error_t error = cmap_get_string(c->cmap, key, &value);

	if (error == CS_OK) {
		snprintf(text, size, "%s", value);
		free(value);
	}
	return error;
}

static const char *node_key(char key[CMAP_KEYNAME_MAXLEN], int position, const char *name)
{
	snprintf(key, CMAP_KEYNAME_MAXLEN, "nodelist.node.%d.%s", position, name);
	return key;
}

static const struct entry *entry_of(const struct roster *r, uint32_t id)
{
	for (int i = 0; i < r->count; i++)
		if (r->nodes[i].id == id)
			return &r->nodes[i];
	return NULL;
}

static int by_id(const void *a, const void *b)
{
	uint32_t x = ((const struct entry *)a)->id, y = ((const struct entry *)b)->id;

	return (x > y) - (x < y);
}

static int read_roster(struct client *c, struct roster *r)
{
	char key[CMAP_KEYNAME_MAXLEN];
	int error = read_ring(c, &r->ring);
	uint32_t id;

	for (r->count = 0; error == 0 && r->count < MAX_MEMBERS; ) {
		error = RETRY(cmap_get_uint32(c->cmap, node_key(key, r->count, "nodeid"), &id));
		if (error == 0) {
			r->nodes[r->count] = (struct entry){ id, r->count };
			r->count++;
		}
	}
	if (error != 0 && error != ENOENT)
		return error;
	for (uint32_t i = 0; i < r->ring.count; i++)
		if (entry_of(r, r->ring.members[i]) == NULL)
			r->nodes[r->count++] = (struct entry){ r->ring.members[i], UNLISTED };
	qsort(r->nodes, (size_t)r->count, sizeof(*r->nodes), by_id);
	return 0;
}

static int read_addresses(struct client *c, uint32_t id, int capacity, int *count, cman_node_address_t *addresses)
{
	corosync_cfg_node_address_t all[CFG_MAX_LINKS];
	int error = RETRY(corosync_cfg_get_node_addrs(c->cfg, id, CFG_MAX_LINKS, count, all));

	for (int i = 0; error == 0 && i < *count && i < capacity; i++) {
		addresses[i].cna_addrlen = all[i].address_length;
		memcpy(addresses[i].cna_address, all[i].address, sizeof(addresses[i].cna_address));
	}
	return error;
}

static void read_name(struct client *c, const struct entry *e, char name[CMAN_MAX_NODENAME_LEN + 1])
{
	const size_t size = CMAN_MAX_NODENAME_LEN + 1;
	char key[CMAP_KEYNAME_MAXLEN];

	/* cman_tool recognizes the last form, and resolves the node's address instead. */
	if (e->position == UNLISTED || (read_text(c, node_key(key, e->position, "name"), name, size) != CS_OK &&
	    read_text(c, node_key(key, e->position, "ring0_addr"), name, size) != CS_OK))
		snprintf(name, size, "Node%u", e->id);
}

static int describe(struct client *c, const struct roster *r, const struct entry *e, cman_node_t *node)
{
	char key[CMAP_KEYNAME_MAXLEN];
	uint32_t joins = 0;
	int error, count;

	memset(node, 0, sizeof(*node));
	node->cn_nodeid = (int)e->id;
	for (uint32_t i = 0; i < r->ring.count; i++)
		node->cn_member |= r->ring.members[i] == e->id;
	read_name(c, e, node->cn_name);
	snprintf(key, sizeof(key), "runtime.members.%u.join_count", e->id);
	cmap_get_uint32(c->cmap, key, &joins);
	node->cn_incarnation = (int)joins;
	error = read_addresses(c, e->id, 1, &count, &node->cn_address);
	return error == ENOENT ? 0 : error;
}

static int describe_device(struct client *c, cman_node_t *node)
{
	cman_qdev_info_t device;
	int error = read_device(c, &device);

	if (error == 0) {
		memset(node, 0, sizeof(*node));
		memcpy(node->cn_name, device.qi_name, sizeof(node->cn_name));
		node->cn_member = device.qi_state == CLUSTER_NODESTATE_MEMBER;
	}
	return error;
}

int find_node(struct client *c, int id, cman_node_t *node)
{
	const struct entry *e;
	struct roster r;
	int error = read_roster(c, &r);

	if (error != 0)
		return error;
	e = entry_of(&r, id == CMAN_NODEID_US ? c->local_id : (uint32_t)id);
	return e != NULL ? describe(c, &r, e, node) : ENOENT;
}

static int find_node_by_name(struct client *c, cman_node_t *node)
{
	char name[CMAN_MAX_NODENAME_LEN + 1];
	struct roster r;
	int error = read_roster(c, &r);

	if (error != 0)
		return error;
	for (int i = 0; i < r.count; i++) {
		read_name(c, &r.nodes[i], name);
		if (strncmp(name, node->cn_name, sizeof(name)) == 0)
			return describe(c, &r, &r.nodes[i], node);
	}
	return ENOENT;
}

EXPORT int cman_get_node(cman_handle_t handle, int nodeid, cman_node_t *node)
{
	CLIENT(c, handle);

	if (node == NULL)
		return finish_call(EINVAL);
	if (nodeid == CMAN_NODEID_QDISK)
		return finish_call(describe_device(c, node));
	return finish_call(node->cn_name[0] != '\0' ? find_node_by_name(c, node) : find_node(c, nodeid, node));
}

EXPORT int cman_get_node_count(cman_handle_t handle)
{
	CLIENT(c, handle);
	struct roster r;
	int error = read_roster(c, &r);

	return error != 0 ? finish_call(error) : r.count;
}

EXPORT int cman_get_nodes(cman_handle_t handle, int maxnodes, int *retnodes, cman_node_t *nodes)
{
	CLIENT(c, handle);
	struct roster r;
	int n, error = maxnodes < 1 || retnodes == NULL || nodes == NULL ? EINVAL : read_roster(c, &r);

	for (n = 0; error == 0 && n < r.count && n < maxnodes; n++)
		error = describe(c, &r, &r.nodes[n], &nodes[n]);
	if (error != 0)
		return finish_call(error);
	*retnodes = n + (n < maxnodes && describe_device(c, &nodes[n]) == 0);
	return 0;
}

EXPORT int cman_get_disallowed_nodes(cman_handle_t handle, int maxnodes, int *retnodes, cman_node_t *nodes)
{
	CLIENT(c, handle);

	if (maxnodes < 1 || retnodes == NULL || nodes == NULL)
		return finish_call(EINVAL);
	*retnodes = 0;
	return 0;
}

EXPORT int cman_get_node_addrs(cman_handle_t handle, int nodeid, int max_addrs, int *num_addrs, struct cman_node_address *addrs)
{
	CLIENT(c, handle);

	if (num_addrs == NULL || (max_addrs > 0 && addrs == NULL))
		return finish_call(EINVAL);
	return finish_call(read_addresses(c, (uint32_t)nodeid, max_addrs, num_addrs, addrs));
}

/* read_votes is votequorum_getinfo that also covers a configured node which has never joined. */
static int read_votes(struct client *c, uint32_t id, struct votequorum_info *info)
{
	char key[CMAP_KEYNAME_MAXLEN];
	const struct entry *e;
	struct roster r;
	int error = RETRY(votequorum_getinfo(c->votequorum, id, info));

	if (error != ENOENT || (error = read_roster(c, &r)) != 0)
		return error;
	if ((e = entry_of(&r, id)) == NULL)
		return EINVAL;
	error = RETRY(votequorum_getinfo(c->votequorum, 0, info));
	info->node_id = id;
	info->node_state = VOTEQUORUM_NODESTATE_DEAD;
	info->node_votes = 1;
	cmap_get_uint32(c->cmap, node_key(key, e->position, "quorum_votes"), &info->node_votes);
	return error;
}

EXPORT int cman_get_node_extra(cman_handle_t handle, int nodeid, cman_node_extra_t *node)
{
	CLIENT(c, handle);
	struct votequorum_info info;
	int error = node == NULL ? EINVAL : read_votes(c, (uint32_t)nodeid, &info);

	if (error != 0)
		return finish_call(error);
	*node = (cman_node_extra_t){ (int)info.node_id, CLUSTER_NODESTATE_MEMBER, (int)info.node_votes, (int)info.node_expected_votes, 0 };
	if (info.node_state == VOTEQUORUM_NODESTATE_LEAVING) {
		node->cnx_state = CLUSTER_NODESTATE_LEAVING;
	} else if (info.node_state != VOTEQUORUM_NODESTATE_MEMBER) {
		node->cnx_state = CLUSTER_NODESTATE_DEAD;
		node->cnx_leave_reason = CLUSTER_LEAVEREASON_DEAD;
	}
	return 0;
}
