/* libSaMsg: the message queue service of the SA Forum. */
#include <time.h>

#include <openais/saMsg.h>

#include "saf.h"

enum {
	OPEN, OPEN_ASYNC, CLOSE, STATUS, RETENTION, UNLINK, CREATE, INSERT, REMOVE, DELETE, TRACK, TRACK_STOP, NOTIFICATION_FREE, SEND,
	SEND_ASYNC, GET, DATA_FREE, CANCEL, SEND_RECEIVE, REPLY, REPLY_ASYNC, THRESHOLDS_SET, THRESHOLDS_GET,
};
enum { OPENED = 25, TRACKED, DELIVERED, RECEIVED };
enum { PEEK = 29, ACKNOWLEDGE };

#define PRIORITIES (SA_MSG_MESSAGE_LOWEST_PRIORITY + 1)
#define MESSAGE 304 /* bytes of a message without its data */
#define MESSAGE_MAX 65536
#define GROUP_HEAD 312
#define ITEM 272 /* bytes of a queue in a group */
#define ITEMS_MAX 16
#define TRACKING (SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY)

static const SaVersionT supported = { 'B', 3, 1 };

_Static_assert(sizeof(SaMsgCallbacksT) <= SAF_ASKED * sizeof(void *), "state fits");
_Static_assert(sizeof(SaMsgQueueStatusT) == 120 && sizeof(SaMsgQueueGroupNotificationT) == 264 && sizeof(SaMsgMessageT) == 40, "as in 1.1.4");

EXPORT SaAisErrorT saMsgInitialize(SaMsgHandleT *handle, const SaMsgCallbacksT *callbacks, SaVersionT *version)
{
	return saf_open(SHIM_SA_MSG, handle, callbacks, sizeof(*callbacks), version, supported);
}

EXPORT SaAisErrorT saMsgSelectionObjectGet(SaMsgHandleT handle, SaSelectionObjectT *object)
{
	return saf_selection_object(handle, SHIM_SA_MSG, object);
}

EXPORT SaAisErrorT saMsgFinalize(SaMsgHandleT handle)
{
	SaAisErrorT error = (SaAisErrorT)legacy_finalize(handle, SHIM_SA_MSG);

	if (error == SA_AIS_OK)
		shim_each_finalize(SHIM_SA_QUEUE, 0, handle);
	return error;
}

/* --- queues --- */

static SaAisErrorT check_open(SaMsgHandleT handle, const SaNameT *name, const SaMsgQueueCreationAttributesT *a, SaMsgQueueOpenFlagsT flags)
{
	const SaMsgQueueOpenFlagsT known = SA_MSG_QUEUE_CREATE | SA_MSG_QUEUE_RECEIVE_CALLBACK | SA_MSG_QUEUE_EMPTY;

	if ((flags & ~known) != 0 || (a != NULL && (a->creationFlags & ~SA_MSG_QUEUE_PERSISTENT) != 0))
		return SA_AIS_ERR_BAD_FLAGS;
	if (saf_bad(name) || (a != NULL) != ((flags & SA_MSG_QUEUE_CREATE) != 0))
		return SA_AIS_ERR_INVALID_PARAM;
	if ((flags & SA_MSG_QUEUE_RECEIVE_CALLBACK) == 0)
		return SA_AIS_OK;
	return saf_callback(handle, SHIM_SA_MSG, offsetof(SaMsgCallbacksT, saMsgMessageReceivedCallback));
}

/* open_queue makes the handle, and asks the service. In the last field is a timeout, or an invocation: then the answer comes later. */
static SaAisErrorT open_queue(SaMsgHandleT handle, const SaNameT *name, const SaMsgQueueCreationAttributesT *a, SaMsgQueueOpenFlagsT flags,
	uint32_t number, uint64_t last, SaMsgQueueHandleT *queue)
{
	unsigned char request[360] = { 0 }, reply[32];
	struct shim *o;
	SaAisErrorT error = check_open(handle, name, a, flags);
	size_t i;

	if (error == SA_AIS_OK && number == OPEN && saf_late((SaTimeT)last))
		error = SA_AIS_ERR_TIMEOUT;
	if (error == SA_AIS_OK)
		error = saf_new_opened(SHIM_SA_QUEUE, handle, name, flags, &o);
	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, number, sizeof(request));
	set64(request, 16, o->handle);
	saf_name(request, 24, name);
	if (a != NULL) {
		request[288] = 1;
		set32(request, 296, a->creationFlags);
		for (i = 0; i < PRIORITIES; i++)
			set64(request, 304 + 8 * i, a->size[i]);
		set64(request, 336, (uint64_t)a->retentionTime);
	}
	set32(request, 344, flags);
	set64(request, 352, last);
	__atomic_store_n(&saf_opened(o)->opening, number == OPEN, __ATOMIC_RELEASE);
	error = saf_ask(handle, SHIM_SA_MSG, request, sizeof(request), NULL, 0, reply, number == OPEN ? sizeof(reply) : LEGACY_REPLY_HEAD);
	if (error == SA_AIS_OK && number == OPEN)
		saf_opened(o)->id = get32(reply, 24);
	return saf_end_open(o, error, queue);
}

EXPORT SaAisErrorT saMsgQueueOpen(SaMsgHandleT handle, const SaNameT *name, const SaMsgQueueCreationAttributesT *attributes,
	SaMsgQueueOpenFlagsT flags, SaTimeT timeout, SaMsgQueueHandleT *queue)
{
	return queue == NULL ? SA_AIS_ERR_INVALID_PARAM : open_queue(handle, name, attributes, flags, OPEN, (uint64_t)timeout, queue);
}

EXPORT SaAisErrorT saMsgQueueOpenAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *name,
	const SaMsgQueueCreationAttributesT *attributes, SaMsgQueueOpenFlagsT flags)
{
	SaMsgQueueHandleT queue;
	SaAisErrorT error = saf_callback(handle, SHIM_SA_MSG, offsetof(SaMsgCallbacksT, saMsgQueueOpenCallback));

	return error != SA_AIS_OK ? error : open_queue(handle, name, attributes, flags, OPEN_ASYNC, invocation, &queue);
}

/* ask_queue sends a request about a queue that the program has open. */
static SaAisErrorT ask_queue(SaMsgQueueHandleT queue, uint32_t number, unsigned char *request, size_t size, void *reply, size_t room)
{
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(queue, SHIM_SA_QUEUE, &o);

	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, number, size);
	saf_name(request, 16, saf_opened(o)->name);
	set32(request, 280, (uint32_t)saf_opened(o)->id);
	error = saf_ask(saf_opened(o)->service, SHIM_SA_MSG, request, size, NULL, 0, reply, room);
	if (number == CLOSE && error == SA_AIS_OK)
		shim_finalize(o);
	shim_put(o);
	return error;
}

EXPORT SaAisErrorT saMsgQueueClose(SaMsgQueueHandleT queue)
{
	unsigned char request[288] = { 0 }, reply[LEGACY_REPLY_HEAD];

	return ask_queue(queue, CLOSE, request, sizeof(request), reply, sizeof(reply));
}

EXPORT SaAisErrorT saMsgQueueRetentionTimeSet(SaMsgQueueHandleT queue, SaTimeT *retention)
{
	unsigned char request[296] = { 0 }, reply[LEGACY_REPLY_HEAD];

	if (retention == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	set64(request, 288, (uint64_t)*retention);
	return ask_queue(queue, RETENTION, request, sizeof(request), reply, sizeof(reply));
}

EXPORT SaAisErrorT saMsgMessageCancel(SaMsgQueueHandleT queue)
{
	unsigned char request[296] = { 0 }, reply[LEGACY_REPLY_HEAD];

	return ask_queue(queue, CANCEL, request, sizeof(request), reply, sizeof(reply));
}

/* ask_thresholds is for programs that know of thresholds, by their version. */
static SaAisErrorT ask_thresholds(SaMsgQueueHandleT queue, uint32_t number, unsigned char *request, size_t size, void *reply, size_t room)
{
	struct shim *o;
	SaAisErrorT error = (SaAisErrorT)shim_get(queue, SHIM_SA_QUEUE, &o);

	if (error != SA_AIS_OK)
		return error;
	error = saf_asked(saf_opened(o)->service, SHIM_SA_MSG, 3);
	shim_put(o);
	return error != SA_AIS_OK ? error : ask_queue(queue, number, request, size, reply, room);
}

EXPORT SaAisErrorT saMsgQueueCapacityThresholdsSet(SaMsgQueueHandleT queue, const SaMsgQueueThresholdsT *thresholds)
{
	unsigned char request[352] = { 0 }, reply[LEGACY_REPLY_HEAD];
	size_t i;

	if (thresholds == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	for (i = 0; i < PRIORITIES; i++) {
		set64(request, 288 + 8 * i, thresholds->capacityReached[i]);
		set64(request, 320 + 8 * i, thresholds->capacityAvailable[i]);
	}
	return ask_thresholds(queue, THRESHOLDS_SET, request, sizeof(request), reply, sizeof(reply));
}

EXPORT SaAisErrorT saMsgQueueCapacityThresholdsGet(SaMsgQueueHandleT queue, SaMsgQueueThresholdsT *thresholds)
{
	unsigned char request[288] = { 0 }, reply[88];
	SaAisErrorT error;
	size_t i;

	if (thresholds == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = ask_thresholds(queue, THRESHOLDS_GET, request, sizeof(request), reply, sizeof(reply));
	for (i = 0; error == SA_AIS_OK && i < PRIORITIES; i++) {
		thresholds->capacityReached[i] = get64(reply, 24 + 8 * i);
		thresholds->capacityAvailable[i] = get64(reply, 56 + 8 * i);
	}
	return error;
}

EXPORT SaAisErrorT saMsgQueueStatusGet(SaMsgHandleT handle, const SaNameT *name, SaMsgQueueStatusT *status)
{
	unsigned char request[280] = { 0 }, reply[144];
	SaAisErrorT error;
	size_t i;

	if (status == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = saf_ask_name(handle, SHIM_SA_MSG, STATUS, name, request, sizeof(request), reply, sizeof(reply));
	if (error != SA_AIS_OK)
		return error;
	status->creationFlags = get32(reply, 24);
	status->retentionTime = (SaTimeT)get64(reply, 32);
	status->closeTime = (SaTimeT)get64(reply, 40);
	for (i = 0; i < PRIORITIES; i++) {
		status->saMsgQueueUsage[i].queueSize = get64(reply, 48 + 24 * i);
		status->saMsgQueueUsage[i].queueUsed = get64(reply, 56 + 24 * i);
		status->saMsgQueueUsage[i].numberOfMessages = get32(reply, 64 + 24 * i);
	}
	return SA_AIS_OK;
}

EXPORT SaAisErrorT saMsgQueueUnlink(SaMsgHandleT handle, const SaNameT *name)
{
	unsigned char request[280] = { 0 }, reply[LEGACY_REPLY_HEAD];

	return saf_ask_name(handle, SHIM_SA_MSG, UNLINK, name, request, sizeof(request), reply, sizeof(reply));
}

/* --- groups --- */

EXPORT SaAisErrorT saMsgQueueGroupCreate(SaMsgHandleT handle, const SaNameT *group, SaMsgQueueGroupPolicyT policy)
{
	unsigned char request[288] = { 0 }, reply[LEGACY_REPLY_HEAD];

	set32(request, 280, policy);
	return saf_ask_name(handle, SHIM_SA_MSG, CREATE, group, request, sizeof(request), reply, sizeof(reply));
}

EXPORT SaAisErrorT saMsgQueueGroupDelete(SaMsgHandleT handle, const SaNameT *group)
{
	unsigned char request[280] = { 0 }, reply[LEGACY_REPLY_HEAD];

	return saf_ask_name(handle, SHIM_SA_MSG, DELETE, group, request, sizeof(request), reply, sizeof(reply));
}

static SaAisErrorT ask_member(SaMsgHandleT handle, uint32_t number, const SaNameT *group, const SaNameT *queue)
{
	unsigned char request[544] = { 0 }, reply[LEGACY_REPLY_HEAD];

	if (saf_bad(queue))
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 280, queue);
	return saf_ask_name(handle, SHIM_SA_MSG, number, group, request, sizeof(request), reply, sizeof(reply));
}

EXPORT SaAisErrorT saMsgQueueGroupInsert(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue)
{
	return ask_member(handle, INSERT, group, queue);
}

EXPORT SaAisErrorT saMsgQueueGroupRemove(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue)
{
	return ask_member(handle, REMOVE, group, queue);
}

/* read_group reads the queues of a group, which fit. */
static void read_group(const unsigned char *m, SaMsgQueueGroupNotificationT *items, uint32_t n)
{
	uint32_t i;

	for (i = 0; i < n; i++) {
		saf_read_name(m, GROUP_HEAD + (size_t)i * ITEM, &items[i].member.queueName);
		items[i].change = (SaMsgQueueGroupChangesT)get32(m, GROUP_HEAD + (size_t)i * ITEM + 264);
	}
}

EXPORT SaAisErrorT saMsgQueueGroupTrack(SaMsgHandleT handle, const SaNameT *group, SaUint8T flags, SaMsgQueueGroupNotificationBufferT *buffer)
{
	unsigned char request[296] = { 0 }, reply[GROUP_HEAD + ITEMS_MAX * ITEM];
	struct iovec iov = { request, sizeof(request) };
	int filled = (flags & SA_TRACK_CURRENT) != 0 && buffer != NULL;
	struct core_call call;
	SaAisErrorT error = saf_asked(handle, SHIM_SA_MSG, 1);
	uint32_t n;

	if (error != SA_AIS_OK)
		return error;
	if (saf_bad(group) || (filled && buffer->notification != NULL && buffer->numberOfItems == 0))
		return SA_AIS_ERR_INVALID_PARAM;
	if (flags == 0 || (flags & ~(SA_TRACK_CURRENT | TRACKING)) != 0 || (flags & TRACKING) == TRACKING)
		return SA_AIS_ERR_BAD_FLAGS;
	if ((flags & TRACKING) != 0 || buffer == NULL || saf_asked(handle, SHIM_SA_MSG, 3) != SA_AIS_OK)
		error = saf_callback(handle, SHIM_SA_MSG, offsetof(SaMsgCallbacksT, saMsgQueueGroupTrackCallback));
	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, TRACK, sizeof(request));
	saf_name(request, 16, group);
	request[280] = flags;
	request[288] = buffer != NULL;
	error = (SaAisErrorT)legacy_ask(handle, SHIM_SA_MSG, &iov, 1, reply, sizeof(reply), GROUP_HEAD, &call);
	if (error != SA_AIS_OK || !filled)
		return error;
	n = get32(reply, 296);
	if (n > ITEMS_MAX || call.out[0].iov_len < GROUP_HEAD + (size_t)n * ITEM)
		return SA_AIS_ERR_LIBRARY;
	buffer->queueGroupPolicy = (SaMsgQueueGroupPolicyT)get32(reply, 304);
	if (buffer->notification == NULL)
		buffer->notification = malloc((n + 1) * sizeof(*buffer->notification));
	else if (buffer->numberOfItems < n)
		error = SA_AIS_ERR_NO_SPACE;
	buffer->numberOfItems = n;
	if (buffer->notification == NULL)
		return SA_AIS_ERR_NO_MEMORY;
	if (error == SA_AIS_OK)
		read_group(reply, buffer->notification, n);
	return error;
}

EXPORT SaAisErrorT saMsgQueueGroupTrackStop(SaMsgHandleT handle, const SaNameT *group)
{
	unsigned char request[280] = { 0 }, reply[LEGACY_REPLY_HEAD];

	return saf_ask_name(handle, SHIM_SA_MSG, TRACK_STOP, group, request, sizeof(request), reply, sizeof(reply));
}

/* release frees what this library has allocated for a program. */
static SaAisErrorT release(SaMsgHandleT handle, void *memory)
{
	SaAisErrorT error = saf_asked(handle, SHIM_SA_MSG, 1);

	if (error == SA_AIS_OK && memory == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	if (error == SA_AIS_OK)
		free(memory);
	return error;
}

EXPORT SaAisErrorT saMsgQueueGroupNotificationFree(SaMsgHandleT handle, SaMsgQueueGroupNotificationT *notification)
{
	return release(handle, notification);
}

EXPORT SaAisErrorT saMsgMessageDataFree(SaMsgHandleT handle, void *data) { return release(handle, data); }

/* --- messages --- */

static SaAisErrorT write_message(unsigned char *request, size_t at, const SaMsgMessageT *m)
{
	if (m == NULL || m->priority > SA_MSG_MESSAGE_LOWEST_PRIORITY || (m->data == NULL && m->size > 0))
		return SA_AIS_ERR_INVALID_PARAM;
	set32(request, at, m->type);
	set32(request, at + 8, m->version);
	set64(request, at + 16, m->size);
	if (m->senderName != NULL)
		saf_name(request, at + 24, m->senderName);
	request[at + 288] = m->priority;
	return m->size > MESSAGE_MAX ? SA_AIS_ERR_TOO_BIG : SA_AIS_OK;
}

/* read_message gives a program the message in a reply. Too small a buffer learns the size. */
static SaAisErrorT read_message(const unsigned char *reply, size_t whole, size_t at, SaMsgMessageT *m)
{
	size_t n = get64(reply, at + 16);
	size_t room = m->size;

	if (whole < at + MESSAGE || n > whole - at - MESSAGE)
		return SA_AIS_ERR_LIBRARY;
	m->size = n;
	if (m->data == NULL)
		m->data = malloc(n + 1);
	else if (n > room)
		return SA_AIS_ERR_NO_SPACE;
	if (m->data == NULL)
		return SA_AIS_ERR_NO_MEMORY;
	memcpy(m->data, reply + at + MESSAGE, n);
	m->type = get32(reply, at);
	m->version = get32(reply, at + 8);
	m->priority = reply[at + 288];
	if (m->senderName != NULL)
		saf_read_name(reply, at + 24, m->senderName);
	return SA_AIS_OK;
}

/* send_message sends a request that ends with a message, at an offset of its own. */
static SaAisErrorT send_message(SaMsgHandleT handle, uint32_t number, unsigned char *request, size_t size, size_t at, const SaMsgMessageT *m)
{
	unsigned char reply[LEGACY_REPLY_HEAD];
	SaAisErrorT error = write_message(request, at, m);
	size_t length = m != NULL ? m->size : 0;

	if (error == SA_AIS_ERR_TOO_BIG && number == SEND_ASYNC)
		length = 0; /* the service sees the size, and calls back with the error */
	else if (error != SA_AIS_OK)
		return error;
	legacy_head(request, number, size + length);
	return saf_ask(handle, SHIM_SA_MSG, request, size, length > 0 ? m->data : NULL, length, reply, sizeof(reply));
}

/* check_ack says whether a program can be told what it wants to know. */
static SaAisErrorT check_ack(SaMsgHandleT handle, SaMsgAckFlagsT flags)
{
	if ((flags & ~SA_MSG_MESSAGE_DELIVERED_ACK) != 0)
		return SA_AIS_ERR_BAD_FLAGS;
	return flags == 0 ? SA_AIS_OK : saf_callback(handle, SHIM_SA_MSG, offsetof(SaMsgCallbacksT, saMsgMessageDeliveredCallback));
}

EXPORT SaAisErrorT saMsgMessageSend(SaMsgHandleT handle, const SaNameT *destination, const SaMsgMessageT *message, SaTimeT timeout)
{
	unsigned char request[592] = { 0 };

	if (saf_bad(destination))
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, destination);
	set64(request, 280, (uint64_t)timeout);
	return saf_late(timeout) ? SA_AIS_ERR_TIMEOUT : send_message(handle, SEND, request, sizeof(request), 288, message);
}

EXPORT SaAisErrorT saMsgMessageSendAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *destination,
	const SaMsgMessageT *message, SaMsgAckFlagsT flags)
{
	unsigned char request[600] = { 0 };
	SaAisErrorT error = saf_bad(destination) ? SA_AIS_ERR_INVALID_PARAM : check_ack(handle, flags);

	if (error != SA_AIS_OK)
		return error;
	saf_name(request, 16, destination);
	set64(request, 280, invocation);
	set32(request, 592, flags);
	return send_message(handle, SEND_ASYNC, request, sizeof(request), 288, message);
}

EXPORT SaAisErrorT saMsgMessageReply(SaMsgHandleT handle, const SaMsgMessageT *message, const SaMsgSenderIdT *sender, SaTimeT timeout)
{
	unsigned char request[336] = { 0 };

	if (sender == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	set64(request, 320, *sender);
	set64(request, 328, (uint64_t)timeout);
	return send_message(handle, REPLY, request, sizeof(request), 16, message);
}

EXPORT SaAisErrorT saMsgMessageReplyAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaMsgMessageT *message,
	const SaMsgSenderIdT *sender, SaMsgAckFlagsT flags)
{
	unsigned char request[344] = { 0 };
	SaAisErrorT error = sender == NULL ? SA_AIS_ERR_INVALID_PARAM : check_ack(handle, flags);

	if (error != SA_AIS_OK)
		return error;
	set64(request, 320, *sender);
	set64(request, 328, invocation);
	set32(request, 336, flags);
	return send_message(handle, REPLY_ASYNC, request, sizeof(request), 16, message);
}

/* wait_message waits for a message, which stands at an offset of the reply. sent, sender and receipt may be NULL. */
static SaAisErrorT wait_message(const struct iovec *iov, unsigned int iovcnt, size_t at, SaMsgMessageT *message, SaTimeT *sent,
	SaMsgSenderIdT *sender, SaMsgReceiptT *receipt)
{
	size_t room = at + MESSAGE + MESSAGE_MAX, whole = 0;
	unsigned char *reply = malloc(room);
	SaAisErrorT error;

	if (reply == NULL)
		return SA_AIS_ERR_NO_MEMORY;
	pthread_cleanup_push(free, reply);
	error = saf_ask_apart(SHIM_SA_MSG, iov, iovcnt, reply, room, at + MESSAGE, &whole);
	if (error == SA_AIS_OK)
		error = read_message(reply, whole < room ? whole : room, at, message);
	if (error == SA_AIS_OK && sent != NULL)
		*sent = (SaTimeT)get64(reply, 24);
	if (error == SA_AIS_OK && sender != NULL)
		*sender = get64(reply, 32);
	if (error == SA_AIS_OK && receipt != NULL)
		*receipt = get64(reply, 336);
	pthread_cleanup_pop(1);
	return error;
}

/* known translates the result of a service that does not know a request. */
static SaAisErrorT known(SaAisErrorT error) { return error == SA_AIS_ERR_INVALID_PARAM ? SA_AIS_ERR_NOT_SUPPORTED : error; }

/* receive takes the next message. With a receipt it leaves the message in the queue. */
static SaAisErrorT receive(SaMsgQueueHandleT queue, SaMsgMessageT *message, SaTimeT *sent, SaMsgSenderIdT *sender, SaMsgReceiptT *receipt,
	SaTimeT timeout)
{
	unsigned char request[296] = { 0 };
	struct iovec iov = { request, sizeof(request) };
	struct shim *o;
	SaAisErrorT error;

	if (message == NULL || sender == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = (SaAisErrorT)shim_get(queue, SHIM_SA_QUEUE, &o);
	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, receipt != NULL ? PEEK : GET, sizeof(request));
	saf_name(request, 16, saf_opened(o)->name);
	set32(request, 280, (uint32_t)saf_opened(o)->id);
	set64(request, 288, (uint64_t)timeout);
	shim_put(o);
	error = wait_message(&iov, 1, 40, message, sent, sender, receipt);
	return receipt != NULL ? known(error) : error;
}

EXPORT SaAisErrorT saMsgMessageGet(SaMsgQueueHandleT queue, SaMsgMessageT *message, SaTimeT *sent, SaMsgSenderIdT *sender, SaTimeT timeout)
{
	return receive(queue, message, sent, sender, NULL, timeout);
}

EXPORT SaAisErrorT saMsgMessagePeek(SaMsgQueueHandleT queue, SaMsgMessageT *message, SaTimeT *sent, SaMsgSenderIdT *sender,
	SaMsgReceiptT *receipt, SaTimeT timeout)
{
	return receipt == NULL ? SA_AIS_ERR_INVALID_PARAM : receive(queue, message, sent, sender, receipt, timeout);
}

EXPORT SaAisErrorT saMsgMessageAcknowledge(SaMsgQueueHandleT queue, SaMsgReceiptT receipt)
{
	unsigned char request[296] = { 0 }, reply[LEGACY_REPLY_HEAD];

	if (receipt == 0)
		return SA_AIS_ERR_INVALID_PARAM;
	set64(request, 288, receipt);
	return known(ask_queue(queue, ACKNOWLEDGE, request, sizeof(request), reply, sizeof(reply)));
}

EXPORT SaAisErrorT saMsgMessageSendReceive(SaMsgHandleT handle, const SaNameT *destination, const SaMsgMessageT *message,
	SaMsgMessageT *reply, SaTimeT *sent, SaTimeT timeout)
{
	unsigned char request[600] = { 0 };
	struct iovec iov[2] = { { request, sizeof(request) } };
	SaAisErrorT error = saf_asked(handle, SHIM_SA_MSG, 1);

	if (error != SA_AIS_OK)
		return error;
	if (saf_bad(destination) || reply == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	error = write_message(request, 296, message);
	if (error != SA_AIS_OK)
		return error;
	legacy_head(request, SEND_RECEIVE, sizeof(request) + message->size);
	saf_name(request, 16, destination);
	set64(request, 280, (uint64_t)timeout);
	set64(request, 288, reply->data != NULL ? reply->size : 0);
	iov[1] = shim_bytes(message->data, message->size);
	return wait_message(iov, 2, 32, reply, sent, NULL, NULL);
}

/* --- limits --- */

EXPORT SaAisErrorT saMsgMetadataSizeGet(SaMsgHandleT handle, SaUint32T *size)
{
	SaAisErrorT error = saf_asked(handle, SHIM_SA_MSG, 3);

	if (error == SA_AIS_OK && size == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	if (error == SA_AIS_OK)
		*size = 0; /* the room of a queue is for data only */
	return error;
}

EXPORT SaAisErrorT saMsgLimitGet(SaMsgHandleT handle, SaMsgLimitIdT limit, SaLimitValueT *value)
{
	static const SaUint64T limits[] = {
		[SA_MSG_MAX_PRIORITY_AREA_SIZE_ID] = 128000, [SA_MSG_MAX_QUEUE_SIZE_ID] = 512000, [SA_MSG_MAX_NUM_QUEUES_ID] = 1024,
		[SA_MSG_MAX_NUM_QUEUE_GROUPS_ID] = 256, [SA_MSG_MAX_NUM_QUEUES_PER_GROUP_ID] = ITEMS_MAX,
		[SA_MSG_MAX_MESSAGE_SIZE_ID] = MESSAGE_MAX, [SA_MSG_MAX_REPLY_SIZE_ID] = MESSAGE_MAX,
	};

	return saf_limit(handle, SHIM_SA_MSG, 3, limits, sizeof(limits) / sizeof(*limits), limit, value);
}

/* --- callbacks --- */

static cs_error_t deliver_group(const SaMsgCallbacksT *c, const unsigned char *m, uint64_t size, SaAisErrorT error)
{
	SaMsgQueueGroupNotificationT items[ITEMS_MAX + 1];
	SaMsgQueueGroupNotificationBufferT buffer = { 0, items, SA_MSG_QUEUE_GROUP_ROUND_ROBIN };
	SaNameT group;

	buffer.numberOfItems = get32(m, 296);
	if (buffer.numberOfItems > ITEMS_MAX + 1 || size < GROUP_HEAD + (uint64_t)buffer.numberOfItems * ITEM)
		return CS_ERR_LIBRARY;
	buffer.queueGroupPolicy = (SaMsgQueueGroupPolicyT)get32(m, 304);
	saf_read_name(m, 24, &group);
	read_group(m, items, buffer.numberOfItems);
	if (c->saMsgQueueGroupTrackCallback != NULL)
		c->saMsgQueueGroupTrackCallback(&group, &buffer, get32(m, 288), error);
	return CS_OK;
}

static cs_error_t deliver_opened(const SaMsgCallbacksT *c, const unsigned char *m, SaAisErrorT error)
{
	saf_opened_late(get64(m, 24), SHIM_SA_QUEUE, error, get32(m, 40));
	if (c->saMsgQueueOpenCallback != NULL)
		c->saMsgQueueOpenCallback(get64(m, 32), get64(m, 24), error);
	return CS_OK;
}

/*
 * await_open lets saMsgQueueOpen return its handle before another thread calls back for a message that was waiting. The response
 * has been sent by now. The wait is bounded, because the opening thread may have been cancelled.
 */
static void await_open(SaMsgQueueHandleT queue)
{
	const struct timespec pause = { 0, 100000 };
	const int most = 50000;
	struct shim *o;
	int i;

	if (shim_get(queue, SHIM_SA_QUEUE, &o) != CS_OK)
		return;
	for (i = 0; i < most && __atomic_load_n(&saf_opened(o)->opening, __ATOMIC_ACQUIRE); i++)
		nanosleep(&pause, NULL);
	if (i == most)
		__atomic_store_n(&saf_opened(o)->opening, 0, __ATOMIC_RELEASE);
	shim_put(o);
}

static cs_error_t deliver(struct shim *o, struct core_event *e)
{
	static const uint64_t sizes[] = { 48, GROUP_HEAD, 32, 32 };
	const SaMsgCallbacksT c = *(const SaMsgCallbacksT *)&o->extra;
	const unsigned char *m = (const unsigned char *)e->data;
	SaAisErrorT error;
	uint32_t id;

	if (e->length < LEGACY_REPLY_HEAD)
		return CS_ERR_LIBRARY;
	id = get32(m, 8);
	error = (SaAisErrorT)get32(m, 16);
	if (id < OPENED || id > RECEIVED || e->length < sizes[id - OPENED])
		return CS_ERR_LIBRARY;
	if (id == TRACKED)
		return deliver_group(&c, m, e->length, error);
	if (id == OPENED)
		return deliver_opened(&c, m, error);
	if (id == DELIVERED && c.saMsgMessageDeliveredCallback != NULL)
		c.saMsgMessageDeliveredCallback(get64(m, 24), error);
	if (id == RECEIVED && c.saMsgMessageReceivedCallback != NULL) {
		await_open(get64(m, 24));
		c.saMsgMessageReceivedCallback(get64(m, 24));
	}
	return CS_OK;
}

EXPORT SaAisErrorT saMsgDispatch(SaMsgHandleT handle, SaDispatchFlagsT flags)
{
	return saf_dispatch(handle, SHIM_SA_MSG, flags, deliver);
}
