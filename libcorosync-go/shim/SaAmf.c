/* libSaAmf: the availability management framework of the SA Forum. */
#include <openais/saAmf.h>

#include "saf.h"

enum {
	REGISTER, UNREGISTER, WATCH, UNWATCH, CHECK_START, CHECK_CONFIRM, CHECK_STOP, ROLE, QUIESCED, TRACK, TRACK_STOP, REPORT, CLEAR, RESPOND,
	SET, CHECK, REMOVE, TERMINATE, TRACKED, /* events */
	LEASE = 32, TOKEN,
};

#define KEY 40 /* bytes of a key in a message */
#define SET_HEAD 856
#define TRACK_HEAD 304
#define TRACK_ITEM 280
#define ITEMS_MAX 1024
#define TRACKING (SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY)

static const SaVersionT supported = { 'B', 1, 1 };

_Static_assert(sizeof(SaAmfCallbacksT) <= SAF_ASKED * sizeof(void *), "state fits");
_Static_assert(sizeof(void *) < 8 || sizeof(SaAmfCSIDescriptorT) == 544, "as in 1.1.4");

static SaAmfCallbacksT *callbacks_of(struct shim *o) { return (SaAmfCallbacksT *)&o->extra; }

EXPORT SaAisErrorT saAmfInitialize(SaAmfHandleT *handle, const SaAmfCallbacksT *callbacks, SaVersionT *version)
{
	return saf_open(SHIM_SA_AMF, handle, callbacks, sizeof(*callbacks), version, supported);
}

EXPORT SaAisErrorT saAmfSelectionObjectGet(SaAmfHandleT handle, SaSelectionObjectT *object)
{
	return saf_selection_object(handle, SHIM_SA_AMF, object);
}

EXPORT SaAisErrorT saAmfFinalize(SaAmfHandleT handle) { return (SaAisErrorT)legacy_finalize(handle, SHIM_SA_AMF); }

static SaAisErrorT ask(SaAmfHandleT handle, unsigned char *request, uint32_t number, size_t size)
{
	unsigned char reply[LEGACY_REPLY_HEAD];

	legacy_head(request, number, size);
	return saf_ask(handle, SHIM_SA_AMF, request, size, NULL, 0, reply, sizeof(reply));
}

/* ask_name is a request about a component, and another one or none. */
static SaAisErrorT ask_name(SaAmfHandleT handle, uint32_t number, const SaNameT *name, const SaNameT *other)
{
	unsigned char request[544] = { 0 };

	if (name == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, name);
	if (other != NULL)
		saf_name(request, 280, other);
	return ask(handle, request, number, sizeof(request));
}

EXPORT SaAisErrorT saAmfComponentRegister(SaAmfHandleT handle, const SaNameT *name, const SaNameT *proxy)
{
	SaAisErrorT error = name == NULL ? SA_AIS_ERR_INVALID_PARAM : (SaAisErrorT)shim_lease_watch(handle, SHIM_SA_AMF, LEASE, 0);

	return error != SA_AIS_OK ? error : ask_name(handle, REGISTER, name, proxy);
}

EXPORT SaAisErrorT saAmfComponentUnregister(SaAmfHandleT handle, const SaNameT *name, const SaNameT *proxy)
{
	return ask_name(handle, UNREGISTER, name, proxy);
}

EXPORT SaAisErrorT saAmfComponentNameGet(SaAmfHandleT handle, SaNameT *name)
{
	const char *value = getenv("SA_AMF_COMPONENT_NAME");
	int fd;
	SaAisErrorT error = (SaAisErrorT)shim_fd(handle, SHIM_SA_AMF, &fd);

	if (error != SA_AIS_OK)
		return error;
	if (name == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	if (value == NULL || strlen(value) >= SA_MAX_NAME_LENGTH)
		return SA_AIS_ERR_NOT_EXIST;
	memset(name, 0, sizeof(*name)); /* programs print it as a string */
	name->length = (SaUint16T)strlen(value);
	memcpy(name->value, value, name->length);
	return SA_AIS_OK;
}

EXPORT SaAisErrorT saAmfPmStart(SaAmfHandleT handle, const SaNameT *name, SaUint64T process, SaInt32T depth, SaAmfPmErrorsT errors,
	SaAmfRecommendedRecoveryT recovery)
{
	unsigned char request[312] = { 0 };

	if (name == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, name);
	set64(request, 280, process);
	set32(request, 288, (uint32_t)depth);
	set32(request, 296, errors);
	set32(request, 304, recovery);
	return ask(handle, request, WATCH, sizeof(request));
}

EXPORT SaAisErrorT saAmfPmStop(SaAmfHandleT handle, const SaNameT *name, SaAmfPmStopQualifierT which, SaInt64T process, SaAmfPmErrorsT errors)
{
	unsigned char request[304] = { 0 };

	if (name == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, name);
	set32(request, 280, which);
	set64(request, 288, (uint64_t)process);
	set32(request, 296, errors);
	return ask(handle, request, UNWATCH, sizeof(request));
}

/* ask_check is a request about a health check. */
static SaAisErrorT ask_check(SaAmfHandleT handle, uint32_t number, const SaNameT *name, const SaAmfHealthcheckKeyT *key, uint32_t value,
	uint32_t recovery)
{
	unsigned char request[336] = { 0 };

	if (name == NULL || key == NULL || key->keyLen > SA_AMF_HEALTHCHECK_KEY_MAX)
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, name);
	set32(request, 280, key->keyLen);
	memcpy(request + 288, key->key, key->keyLen);
	set32(request, 280 + KEY, value);
	set32(request, 280 + KEY + 8, recovery);
	return ask(handle, request, number, sizeof(request));
}

EXPORT SaAisErrorT saAmfHealthcheckStart(SaAmfHandleT handle, const SaNameT *name, const SaAmfHealthcheckKeyT *key,
	SaAmfHealthcheckInvocationT by, SaAmfRecommendedRecoveryT recovery)
{
	return ask_check(handle, CHECK_START, name, key, by, recovery);
}

EXPORT SaAisErrorT saAmfHealthcheckConfirm(SaAmfHandleT handle, const SaNameT *name, const SaAmfHealthcheckKeyT *key, SaAisErrorT result)
{
	return ask_check(handle, CHECK_CONFIRM, name, key, result, 0);
}

EXPORT SaAisErrorT saAmfHealthcheckStop(SaAmfHandleT handle, const SaNameT *name, const SaAmfHealthcheckKeyT *key)
{
	return ask_check(handle, CHECK_STOP, name, key, 0, 0);
}

EXPORT SaAisErrorT saAmfHAStateGet(SaAmfHandleT handle, const SaNameT *name, const SaNameT *part, SaAmfHAStateT *state)
{
	unsigned char request[544] = { 0 }, reply[32];
	SaAisErrorT error;

	if (name == NULL || part == NULL || state == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	legacy_head(request, ROLE, sizeof(request));
	saf_name(request, 16, name);
	saf_name(request, 280, part);
	error = saf_ask(handle, SHIM_SA_AMF, request, sizeof(request), NULL, 0, reply, sizeof(reply));
	if (error == SA_AIS_OK)
		*state = (SaAmfHAStateT)get32(reply, 24);
	return error;
}

EXPORT SaAisErrorT saAmfCSITokenGet(SaAmfHandleT handle, const SaNameT *name, const SaNameT *part, SaUint64T *token)
{
	unsigned char request[544] = { 0 }, reply[32] = { 0 };
	SaAisErrorT error;

	if (name == NULL || part == NULL || token == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	legacy_head(request, TOKEN, sizeof(request));
	saf_name(request, 16, name);
	saf_name(request, 280, part);
	error = saf_ask(handle, SHIM_SA_AMF, request, sizeof(request), NULL, 0, reply, sizeof(reply));
	if (error == SA_AIS_ERR_INVALID_PARAM) /* a service without tokens */
		error = SA_AIS_OK;
	if (error == SA_AIS_OK)
		*token = get64(reply, 24);
	return error;
}

EXPORT SaAisErrorT saAmfLeaseGet(SaAmfHandleT handle, SaTimeT *remaining) { return saf_lease(handle, SHIM_SA_AMF, LEASE, 0, remaining); }

static SaAisErrorT respond(SaAmfHandleT handle, uint32_t number, SaInvocationT invocation, SaAisErrorT error)
{
	unsigned char request[32] = { 0 };

	set64(request, 16, invocation);
	set32(request, 24, error);
	return ask(handle, request, number, sizeof(request));
}

EXPORT SaAisErrorT saAmfCSIQuiescingComplete(SaAmfHandleT handle, SaInvocationT invocation, SaAisErrorT error)
{
	return respond(handle, QUIESCED, invocation, error);
}

EXPORT SaAisErrorT saAmfResponse(SaAmfHandleT handle, SaInvocationT invocation, SaAisErrorT error)
{
	return respond(handle, RESPOND, invocation, error);
}

/* read_members reads who has a part of the work. */
static void read_members(const unsigned char *m, SaAmfProtectionGroupNotificationT *items, uint32_t n)
{
	uint32_t i;

	for (i = 0; i < n; i++) {
		const unsigned char *item = m + TRACK_HEAD + (size_t)i * TRACK_ITEM;

		saf_read_name(item, 0, &items[i].member.compName);
		items[i].member.haState = (SaAmfHAStateT)get32(item, 264);
		items[i].member.rank = 1; /* there is one standby */
		items[i].change = (SaAmfProtectionGroupChangesT)get32(item, 268);
	}
}

EXPORT SaAisErrorT saAmfProtectionGroupTrack(SaAmfHandleT handle, const SaNameT *part, SaUint8T flags,
	SaAmfProtectionGroupNotificationBufferT *buffer)
{
	size_t room = TRACK_HEAD + ITEMS_MAX * TRACK_ITEM;
	unsigned char request[296] = { 0 }, *reply;
	struct core_call call;
	struct iovec iov;
	SaAisErrorT error;
	uint32_t n;

	if (part == NULL || ((flags & SA_TRACK_CURRENT) != 0 && buffer != NULL && buffer->notification != NULL && buffer->numberOfItems == 0))
		return SA_AIS_ERR_INVALID_PARAM;
	if (flags == 0 || (flags & ~(SA_TRACK_CURRENT | TRACKING)) != 0 || (flags & TRACKING) == TRACKING)
		return SA_AIS_ERR_BAD_FLAGS;
	if ((flags & TRACKING) != 0 || buffer == NULL) {
		error = saf_callback(handle, SHIM_SA_AMF, offsetof(SaAmfCallbacksT, saAmfProtectionGroupTrackCallback));
		if (error != SA_AIS_OK)
			return error;
	}
	reply = malloc(room);
	if (reply == NULL)
		return SA_AIS_ERR_NO_MEMORY;
	legacy_head(request, TRACK, sizeof(request));
	saf_name(request, 16, part);
	request[280] = flags;
	set32(request, 288, buffer == NULL);
	iov = shim_bytes(request, sizeof(request));
	error = (SaAisErrorT)legacy_ask(handle, SHIM_SA_AMF, &iov, 1, reply, room, TRACK_HEAD, &call);
	if (error == SA_AIS_OK && (flags & SA_TRACK_CURRENT) != 0 && buffer != NULL) {
		n = get32(reply, 24) < ITEMS_MAX ? get32(reply, 24) : ITEMS_MAX;
		if (buffer->notification == NULL)
			buffer->notification = malloc((n + 1) * sizeof(*buffer->notification));
		else if (buffer->numberOfItems < n)
			error = SA_AIS_ERR_NO_SPACE;
		buffer->numberOfItems = n;
		if (buffer->notification == NULL)
			error = SA_AIS_ERR_NO_MEMORY;
		if (error == SA_AIS_OK)
			read_members(reply, buffer->notification, n);
	}
	free(reply);
	return error;
}

EXPORT SaAisErrorT saAmfProtectionGroupTrackStop(SaAmfHandleT handle, const SaNameT *part)
{
	return ask_name(handle, TRACK_STOP, part, NULL);
}

EXPORT SaAisErrorT saAmfComponentErrorReport(SaAmfHandleT handle, const SaNameT *name, SaTimeT when, SaAmfRecommendedRecoveryT recovery,
	SaNtfIdentifierT notification)
{
	unsigned char request[304] = { 0 };

	if (name == NULL)
		return SA_AIS_ERR_INVALID_PARAM;
	saf_name(request, 16, name);
	set64(request, 280, (uint64_t)when);
	set32(request, 288, recovery);
	set64(request, 296, notification);
	return ask(handle, request, REPORT, sizeof(request));
}

EXPORT SaAisErrorT saAmfComponentErrorClear(SaAmfHandleT handle, const SaNameT *name, SaNtfIdentifierT notification)
{
	(void)notification;
	return ask_name(handle, CLEAR, name, NULL);
}

/* set tells a component of its work. The attributes are pairs of strings at the end of the message. */
static cs_error_t set(struct shim *o, const SaNameT *name, const unsigned char *m, size_t size)
{
	SaAmfCSISetCallbackT callback = callbacks_of(o)->saAmfCSISetCallback;
	uint32_t i, n = get32(m, 848), state = get32(m, 296);
	SaAmfCSIDescriptorT d = { .csiFlags = get32(m, 304) };
	char *text = (char *)m + SET_HEAD, *end = (char *)m + size;

	if (n > (size - SET_HEAD) / 2 || (size > SET_HEAD && end[-1] != '\0'))
		return CS_ERR_LIBRARY;
	d.csiAttr.attr = calloc(n + 1, sizeof(*d.csiAttr.attr));
	if (d.csiAttr.attr == NULL)
		return CS_ERR_NO_MEMORY;
	for (i = 0; i < 2 * n && text < end; i++, text += strlen(text) + 1)
		*(i % 2 == 0 ? &d.csiAttr.attr[i / 2].attrName : &d.csiAttr.attr[i / 2].attrValue) = (SaUint8T *)text;
	d.csiAttr.number = i / 2;
	saf_read_name(m, 312, &d.csiName);
	if (state == SA_AMF_HA_ACTIVE) {
		d.csiStateDescriptor.activeDescriptor.transitionDescriptor = (SaAmfCSITransitionDescriptorT)get32(m, 576);
		saf_read_name(m, 584, &d.csiStateDescriptor.activeDescriptor.activeCompName);
	} else {
		d.csiStateDescriptor.standbyDescriptor.standbyRank = get32(m, 576);
		saf_read_name(m, 584, &d.csiStateDescriptor.standbyDescriptor.activeCompName);
	}
	pthread_cleanup_push(free, d.csiAttr.attr);
	callback(get64(m, 24), name, (SaAmfHAStateT)state, &d);
	pthread_cleanup_pop(1);
	return CS_OK;
}

static cs_error_t tracked(SaAmfProtectionGroupTrackCallbackT callback, const unsigned char *m, size_t size)
{
	SaAmfProtectionGroupNotificationBufferT buffer = { .numberOfItems = get32(m, 24) };
	SaNameT part;

	if (buffer.numberOfItems > (size - TRACK_HEAD) / TRACK_ITEM)
		return CS_ERR_LIBRARY;
	if (callback == NULL)
		return CS_OK;
	buffer.notification = calloc(buffer.numberOfItems + 1, sizeof(*buffer.notification));
	if (buffer.notification == NULL)
		return CS_ERR_NO_MEMORY;
	saf_read_name(m, 32, &part);
	read_members(m, buffer.notification, buffer.numberOfItems);
	pthread_cleanup_push(free, buffer.notification);
	callback(&part, &buffer, get32(m, 296), (SaAisErrorT)get32(m, 16));
	pthread_cleanup_pop(1);
	return CS_OK;
}

static cs_error_t deliver(struct shim *o, struct core_event *e)
{
	const SaAmfCallbacksT c = *callbacks_of(o);
	const unsigned char *m = (const unsigned char *)e->data;
	static const uint32_t sizes[] = { SET_HEAD, 296 + KEY, 568, 296, TRACK_HEAD };
	SaAmfHealthcheckKeyT key = { .keyLen = 0 };
	SaNameT name, part;
	uint32_t id;

	if (e->length < LEGACY_REPLY_HEAD)
		return CS_ERR_LIBRARY;
	id = get32(m, 8);
	if (id < SET || id > TRACKED || e->length < sizes[id - SET])
		return CS_ERR_LIBRARY;
	if (id == TRACKED)
		return tracked(c.saAmfProtectionGroupTrackCallback, m, e->length);
	saf_read_name(m, 32, &name);
	/* It is never released: a component that has had an assignment ends with the lease. */
	if (id == SET && shim_lease_acquire(o->handle, SHIM_SA_AMF) != CS_OK)
		return CS_ERR_LIBRARY;
	if (id == SET && c.saAmfCSISetCallback != NULL)
		return set(o, &name, m, e->length);
	if (id == CHECK && c.saAmfHealthcheckCallback != NULL) {
		key.keyLen = (SaUint16T)(get32(m, 296) < SA_AMF_HEALTHCHECK_KEY_MAX ? get32(m, 296) : SA_AMF_HEALTHCHECK_KEY_MAX);
		memcpy(key.key, m + 304, key.keyLen);
		c.saAmfHealthcheckCallback(get64(m, 24), &name, &key);
	} else if (id == REMOVE && c.saAmfCSIRemoveCallback != NULL) {
		saf_read_name(m, 296, &part);
		c.saAmfCSIRemoveCallback(get64(m, 24), &name, &part, get32(m, 560));
	} else if (id == TERMINATE && c.saAmfComponentTerminateCallback != NULL) {
		c.saAmfComponentTerminateCallback(get64(m, 24), &name);
	} else {
		saAmfResponse(o->handle, get64(m, 24), id == TERMINATE ? SA_AIS_ERR_NOT_SUPPORTED : SA_AIS_OK);
	}
	return CS_OK;
}

EXPORT SaAisErrorT saAmfDispatch(SaAmfHandleT handle, SaDispatchFlagsT flags)
{
	return saf_dispatch(handle, SHIM_SA_AMF, flags, deliver);
}
