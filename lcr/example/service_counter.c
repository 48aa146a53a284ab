/*
 * An example service engine: a counter with a copy on each node.
 *
 * An addition is multicast, and each node applies it on delivery, so all copies pass through the same values. The counter only
 * grows, and only with quorum. After a membership change, the largest value is therefore the most recent one.
 */
#include <inttypes.h>

#include <corosync/engine/coroapi.h>
#include <corosync/engine/logsys.h>
#include <corosync/lcr/lcr_comp.h>
#include <corosync/list.h>

#include "counter.h"

LOGSYS_DECLARE_SUBSYS("COUNT")

enum multicast_id { MULTICAST_ADD, MULTICAST_STATE };

struct multicast {
	coroipc_request_header_t header;
	mar_message_source_t source; /* the client that waits for an addition */
	uint64_t number;
};

/* The private data of a connection. */
struct client {
	struct list_head watching;
	void *conn;
};

static struct corosync_api_v1 *api;
static DECLARE_LIST_INIT(watchers);
static uint64_t counter;
static uint64_t largest; /* of the values received during synchronization */

static void respond(void *conn, cs_error_t error)
{
	struct counter_value response = { { .size = sizeof(response), .error = error }, counter };

	api->ipc_response_send(conn, &response, sizeof(response));
}

static void set_counter(uint64_t value)
{
	struct counter_value event = { { .size = sizeof(event), .error = CS_OK }, value };

	if (value == counter)
		return;
	counter = value;
	for (struct list_head *w = watchers.next; w != &watchers; w = w->next)
		api->ipc_dispatch_send(list_entry(w, struct client, watching)->conn, &event, sizeof(event));
}

static int multicast(enum multicast_id id, void *conn, uint64_t number)
{
	struct multicast m = { .header = { sizeof(m), SERVICE_ID_MAKE(COUNTER_SERVICE, id) }, .number = number };
	struct iovec iov = { &m, sizeof(m) };

	api->ipc_source_set(&m.source, conn);
	return api->totem_mcast(&iov, 1, TOTEM_AGREED);
}

/* --- clients --- */

static int connected(void *conn)
{
	struct client *client = api->ipc_private_data_get(conn);

	client->conn = conn;
	list_init(&client->watching);
	return 0;
}

static int disconnected(void *conn)
{
	struct client *client = api->ipc_private_data_get(conn);

	list_del(&client->watching);
	return 0;
}

static void request_add(void *conn, const void *message)
{
	const struct counter_request *request = message;

	if (request->header.size != sizeof(*request))
		respond(conn, CS_ERR_INVALID_PARAM);
	else if (multicast(MULTICAST_ADD, conn, request->amount) != 0)
		respond(conn, CS_ERR_TRY_AGAIN);
}

static void request_get(void *conn, const void *message)
{
	(void)message;
	respond(conn, CS_OK);
}

static void request_watch(void *conn, const void *message)
{
	struct client *client = api->ipc_private_data_get(conn);

	if (list_empty(&client->watching))
		list_add_tail(&client->watching, &watchers);
	request_get(conn, message);
}

/* --- multicasts, in the same order on all nodes --- */

static void deliver_add(const void *message, unsigned int sender)
{
	const struct multicast *m = message;
	int fits = m->number <= UINT64_MAX - counter;

	(void)sender;
	if (fits)
		set_counter(counter + m->number);
	if (api->ipc_source_is_local(&m->source))
		respond(m->source.conn, fits ? CS_OK : CS_ERR_TOO_BIG);
}

static void deliver_state(const void *message, unsigned int sender)
{
	const struct multicast *m = message;

	(void)sender;
	if (m->number > largest)
		largest = m->number;
}

/* --- synchronization after a membership change --- */

static void sync_init(const unsigned int *members, size_t count, const struct memb_ring_id *ring)
{
	(void)members;
	(void)ring;
	log_printf(LOGSYS_LEVEL_INFO, "synchronizing %zu members", count);
	largest = 0;
}

static int sync_process(void) { return multicast(MULTICAST_STATE, NULL, counter); }

static void sync_activate(void)
{
	set_counter(largest);
	log_printf(LOGSYS_LEVEL_NOTICE, "synchronized at %" PRIu64, counter);
}

static void sync_abort(void) { log_printf(LOGSYS_LEVEL_INFO, "synchronization interrupted"); }

/* --- registration --- */

static int start(struct corosync_api_v1 *host)
{
	api = host;
	return 0;
}

/* Flow control also keeps reads from seeing a value that is not yet synchronized. */
static struct corosync_lib_handler requests[] = {
	[COUNTER_ADD] = { request_add, CS_LIB_FLOW_CONTROL_REQUIRED },
	[COUNTER_GET] = { request_get, CS_LIB_FLOW_CONTROL_REQUIRED },
	[COUNTER_WATCH] = { request_watch, CS_LIB_FLOW_CONTROL_REQUIRED },
};

static struct corosync_exec_handler multicasts[] = {
	[MULTICAST_ADD] = { .exec_handler_fn = deliver_add },
	[MULTICAST_STATE] = { .exec_handler_fn = deliver_state },
};

static struct corosync_service_engine engine = {
	.name = "example counter service",
	.id = COUNTER_SERVICE,
	.private_data_size = sizeof(struct client),
	.allow_inquorate = CS_LIB_DISALLOW_INQUORATE,
	.exec_init_fn = start,
	.lib_init_fn = connected,
	.lib_exit_fn = disconnected,
	.lib_engine = requests,
	.lib_engine_count = sizeof(requests) / sizeof(requests[0]),
	.exec_engine = multicasts,
	.exec_engine_count = sizeof(multicasts) / sizeof(multicasts[0]),
	.sync_mode = CS_SYNC_V2,
	.sync_init = sync_init,
	.sync_process = sync_process,
	.sync_activate = sync_activate,
	.sync_abort = sync_abort,
};

static struct corosync_service_engine *get_engine(void) { return &engine; }

__attribute__((constructor)) static void register_service(void)
{
	static struct corosync_service_engine_iface_ver0 table = { get_engine };
	static struct lcr_iface iface = { .name = "example_counter", .version = 0 };
	static struct lcr_comp component = { &iface, 1 };

	lcr_interfaces_set(&iface, &table);
	lcr_component_register(&component);
}
