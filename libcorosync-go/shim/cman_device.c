/*
 * libcman: the quorum device.
 *
 * In CMAN, each node has its own name and votes for the device: the name is the path of a disk, and with master_wins only qdiskd's
 * master has votes. In votequorum both are cluster-wide. So all nodes register one name there, and keep their own values in cmap,
 * where they outlive the handle as they do in CMAN. A device with no votes on this node is polled without casting the vote.
 */
#include <stdio.h>
#include <string.h>

#include "cman_parts.h"

#define SHARED_NAME "cman-qdisk" /* the daemon does not make membership changes wait for this device */
#define NAME_KEY "runtime.cman.device.name"
#define VOTES_KEY "runtime.cman.device.votes"

struct device {
	cman_qdev_info_t local;
	struct votequorum_info info;
	int ours; /* libcman has registered it, and not for instance corosync-qdevice */
};

/* read_state returns ENOENT if no device is registered. d->info is valid then too. */
static int read_state(struct client *c, struct device *d)
{
	uint32_t votes;
	int error = RETRY(votequorum_getinfo(c->votequorum, 0, &d->info));

	d->ours = 0;
	if (error != 0)
		return error;
	if (!(d->info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED))
		return ENOENT;
	snprintf(d->local.qi_name, sizeof(d->local.qi_name), "%s", d->info.qdevice_name);
	votes = d->info.qdevice_votes;
	d->ours = strcmp(d->info.qdevice_name, SHARED_NAME) == 0;
	if (d->ours) {
		read_text(c, NAME_KEY, d->local.qi_name, sizeof(d->local.qi_name));
		cmap_get_uint32(c->cmap, VOTES_KEY, &votes);
	}
	d->local.qi_votes = votes > 0 ? (int)d->info.qdevice_votes : 0;
	d->local.qi_state = d->info.flags & (votes > 0 ? VOTEQUORUM_INFO_QDEVICE_CAST_VOTE : VOTEQUORUM_INFO_QDEVICE_ALIVE) ?
		CLUSTER_NODESTATE_MEMBER : CLUSTER_NODESTATE_DEAD;
	return 0;
}

int read_device(struct client *c, cman_qdev_info_t *device)
{
	struct device d;
	int error = read_state(c, &d);

	if (error == 0)
		*device = d.local;
	return error;
}

/* read_own_state returns EINVAL unless libcman has registered a device. */
static int read_own_state(struct client *c, struct device *d)
{
	int error = read_state(c, d);

	return error == ENOENT || (error == 0 && !d->ours) ? EINVAL : error;
}

/* vote polls for the current ring: CMAN's devices do not know about rings. */
static int vote(struct client *c, int cast)
{
	struct ring ring;
	cs_error_t result;

	for (;;) {
		int error = read_ring(c, &ring);

		if (error != 0)
			return error;
		result = votequorum_qdevice_poll(c->votequorum, SHARED_NAME, (unsigned int)cast, ring.id);
		if (result != CS_ERR_MESSAGE_ERROR && result != CS_ERR_TRY_AGAIN)
			return to_errno(result);
		poll(NULL, 0, RETRY_MS);
	}
}

/* configure stores the local name and votes. Votes are withdrawn at once, and cast at the next poll. */
static int configure(struct client *c, const struct device *d, const char *name, int votes)
{
	uint32_t configured = d->info.qdevice_votes;
	int error;

	cmap_get_uint32(c->cmap, "quorum.device.votes", &configured);
	if (votes < 0 || (votes > 0 && (uint32_t)votes != configured))
		return EINVAL;
	if ((error = RETRY(cmap_set_string(c->cmap, NAME_KEY, name))) != 0 ||
	    (error = RETRY(cmap_set_uint32(c->cmap, VOTES_KEY, (uint32_t)votes))) != 0)
		return error;
	return votes == 0 && d->info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE ? vote(c, 0) : 0;
}

static int valid_name(const char *name) { return name != NULL && name[0] != '\0' && strlen(name) <= CMAN_MAX_NODENAME_LEN; }

EXPORT int cman_register_quorum_device(cman_handle_t handle, char *name, int votes)
{
	ADMIN(c, handle);
	struct device d;
	int error = valid_name(name) ? read_state(c, &d) : EINVAL;

	if (error == 0)
		return finish_call(d.ours && strcmp(name, d.local.qi_name) == 0 ? configure(c, &d, name, votes) : EBUSY);
	if (error == ENOENT && (error = configure(c, &d, name, votes)) == 0)
		error = RETRY(votequorum_qdevice_register(c->votequorum, SHARED_NAME));
	return finish_call(error == EALREADY ? EBUSY : error);
}

EXPORT int cman_update_quorum_device(cman_handle_t handle, char *name, int votes)
{
	ADMIN(c, handle);
	struct device d;
	int error = valid_name(name) ? read_own_state(c, &d) : EINVAL;

	return finish_call(error != 0 ? error : configure(c, &d, name, votes));
}

EXPORT int cman_poll_quorum_device(cman_handle_t handle, int isavailable)
{
	ADMIN(c, handle);
	struct device d;
	int error = read_own_state(c, &d);

	return finish_call(error != 0 ? error : vote(c, isavailable && d.local.qi_votes > 0));
}

/* The refusal lets qdiskd restart within the timeout without a loss of votes. */
EXPORT int cman_unregister_quorum_device(cman_handle_t handle)
{
	ADMIN(c, handle);
	struct device d;
	int error = read_own_state(c, &d);

	if (error == 0 && d.info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE)
		error = EBUSY;
	return finish_call(error != 0 ? error : RETRY(votequorum_qdevice_unregister(c->votequorum, SHARED_NAME)));
}

EXPORT int cman_get_quorum_device(cman_handle_t handle, struct cman_qdev_info *info)
{
	CLIENT(c, handle);

	return finish_call(info == NULL ? EINVAL : read_device(c, info));
}
