/*
 * A component of the availability management framework. It appends what it is told to the file SAYS, each line with its process
 * number, and is healthy until SIGUSR1 comes. SIGUSR2 has it report an error of its own, and SIGTERM unregisters it.
 */
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <openais/saAmf.h>

static SaAmfHandleT amf;
static SaNameT self;
static volatile sig_atomic_t ill, report, leave;

static void on_signal(int number)
{
	if (number == SIGUSR1)
		ill = 1;
	else if (number == SIGUSR2)
		report = 1;
	else
		leave = 1;
}

static void say(const char *format, ...)
{
	const char *file = getenv("SAYS");
	FILE *f = file ? fopen(file, "a") : stdout;
	va_list args;

	if (f == NULL)
		abort();
	va_start(args, format);
	fprintf(f, "%d ", (int)getpid());
	vfprintf(f, format, args);
	fputc('\n', f);
	va_end(args);
	if (f != stdout)
		fclose(f);
}

static void want(const char *what, SaAisErrorT got, SaAisErrorT wanted)
{
	if (got == wanted)
		return;
	say("%s: %d, not %d", what, got, wanted);
	exit(1);
}

/* A response is refused once the service has begun to end the component. That is an error only if no kill follows. */
static void respond(SaInvocationT invocation)
{
	SaAisErrorT error = saAmfResponse(amf, invocation, SA_AIS_OK);
	unsigned seconds = error == SA_AIS_ERR_INVALID_PARAM ? 2 : 0;

	while (seconds > 0)
		seconds = sleep(seconds);
	want("saAmfResponse", error, SA_AIS_OK);
}

static void set(SaInvocationT invocation, const SaNameT *name, SaAmfHAStateT state, SaAmfCSIDescriptorT *d)
{
	SaAmfHAStateT now;
	SaUint32T i;
	char text[1000] = "";

	for (i = 0; i < d->csiAttr.number; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), " %s=%s", d->csiAttr.attr[i].attrName, d->csiAttr.attr[i].attrValue);
	if (name->length != self.length || memcmp(name->value, self.value, name->length) != 0)
		say("called %s", name->value);
	respond(invocation);
	want("saAmfHAStateGet", saAmfHAStateGet(amf, name, &d->csiName, &now), SA_AIS_OK);
	want("state", (SaAisErrorT)now, (SaAisErrorT)state);
	say("%s %s%s", state == SA_AMF_HA_ACTIVE ? "active" : "standby", d->csiName.value, text);
}

static void take(SaInvocationT invocation, const SaNameT *name, const SaNameT *part, SaAmfCSIFlagsT flags)
{
	(void)name;
	(void)flags;
	respond(invocation);
	say("no more %s", part->value);
}

static void check(SaInvocationT invocation, const SaNameT *name, SaAmfHealthcheckKeyT *key)
{
	(void)name;
	if (key->keyLen != 5 || memcmp(key->key, "pulse", 5) != 0)
		say("a strange key");
	if (!ill)
		respond(invocation);
}

static void terminate(SaInvocationT invocation, const SaNameT *name)
{
	(void)name;
	respond(invocation);
	say("terminated");
	exit(0);
}

static void tracked(const SaNameT *part, SaAmfProtectionGroupNotificationBufferT *b, SaUint32T members, SaAisErrorT error)
{
	SaUint32T i;
	char text[1000] = "";

	want("track", error, SA_AIS_OK);
	for (i = 0; i < b->numberOfItems; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), " %.15s:%d%c", b->notification[i].member.compName.value,
			b->notification[i].member.haState, " =+-!"[b->notification[i].change]);
	say("%u do %.14s:%s", members, part->value, text);
}

/* others calls the functions that a component rarely needs. */
static void others(void)
{
	SaAmfHealthcheckKeyT own = { "own", 3 };
	SaAmfProtectionGroupNotificationBufferT b = { 0, NULL };
	SaNameT part = { 33, "safCsi=address,safSi=site,safApp=web" }, none = { 4, "none" };
	SaVersionT version = { 'B', 1, 1 };
	SaAmfHandleT second;

	part.length = (SaUint16T)strlen((char *)part.value);
	want("saAmfHealthcheckStart", saAmfHealthcheckStart(amf, &self, &own, SA_AMF_HEALTHCHECK_COMPONENT_INVOKED, SA_AMF_COMPONENT_RESTART), SA_AIS_OK);
	want("saAmfHealthcheckConfirm", saAmfHealthcheckConfirm(amf, &self, &own, SA_AIS_OK), SA_AIS_OK);
	want("saAmfHealthcheckStop", saAmfHealthcheckStop(amf, &self, &own), SA_AIS_OK);
	want("saAmfPmStart", saAmfPmStart(amf, &self, (SaUint64T)getpid(), 0, SA_AMF_PM_ALL_ERRORS, SA_AMF_COMPONENT_FAILOVER), SA_AIS_OK);
	want("saAmfPmStop", saAmfPmStop(amf, &self, SA_AMF_PM_PROC, getpid(), SA_AMF_PM_ALL_ERRORS), SA_AIS_OK);
	want("saAmfCSIQuiescingComplete", saAmfCSIQuiescingComplete(amf, 0, SA_AIS_OK), SA_AIS_ERR_INVALID_PARAM);
	want("saAmfComponentErrorClear", saAmfComponentErrorClear(amf, &self, 0), SA_AIS_OK);
	want("no flags", saAmfProtectionGroupTrack(amf, &part, 0, &b), SA_AIS_ERR_BAD_FLAGS);
	want("no part", saAmfProtectionGroupTrack(amf, &none, SA_TRACK_CURRENT, &b), SA_AIS_ERR_NOT_EXIST);
	want("saAmfProtectionGroupTrack", saAmfProtectionGroupTrack(amf, &part, SA_TRACK_CURRENT, &b), SA_AIS_OK);
	free(b.notification);
	want("saAmfProtectionGroupTrackStop", saAmfProtectionGroupTrackStop(amf, &part), SA_AIS_ERR_NOT_EXIST);
	want("saAmfProtectionGroupTrack", saAmfProtectionGroupTrack(amf, &part, SA_TRACK_CHANGES, NULL), SA_AIS_OK);
	want("saAmfInitialize", saAmfInitialize(&second, NULL, &version), SA_AIS_OK);
	want("saAmfFinalize", saAmfFinalize(second), SA_AIS_OK);
	want("saAmfFinalize again", saAmfFinalize(second), SA_AIS_ERR_BAD_HANDLE);
}

int main(void)
{
	SaAmfCallbacksT callbacks = { .saAmfCSISetCallback = set, .saAmfCSIRemoveCallback = take, .saAmfHealthcheckCallback = check,
		.saAmfComponentTerminateCallback = terminate, .saAmfProtectionGroupTrackCallback = tracked };
	SaVersionT version = { 'B', 1, 1 };
	SaNameT strange = { 3, "xyz" };
	SaAmfHealthcheckKeyT key = { "pulse", 5 };
	SaSelectionObjectT object;
	SaAisErrorT error;
	const char *delay = getenv("START_DELAY_MS");

	if (delay != NULL)
		poll(NULL, 0, atoi(delay));
	signal(SIGUSR1, on_signal);
	signal(SIGUSR2, on_signal);
	signal(SIGTERM, on_signal);
	want("saAmfInitialize", saAmfInitialize(&amf, &callbacks, &version), SA_AIS_OK);
	want("saAmfSelectionObjectGet", saAmfSelectionObjectGet(amf, &object), SA_AIS_OK);
	want("saAmfComponentNameGet", saAmfComponentNameGet(amf, &self), SA_AIS_OK);
	want("a strange name", saAmfComponentRegister(amf, &strange, NULL), SA_AIS_ERR_INVALID_PARAM);
	while ((error = saAmfComponentRegister(amf, &self, NULL)) == SA_AIS_ERR_TRY_AGAIN)
		usleep(10000);
	want("saAmfComponentRegister", error, SA_AIS_OK);
	want("saAmfHealthcheckStart", saAmfHealthcheckStart(amf, &self, &key, SA_AMF_HEALTHCHECK_AMF_INVOKED, SA_AMF_COMPONENT_FAILOVER), SA_AIS_OK);
	others();
	want("scheduling", (SaAisErrorT)sched_getscheduler(0), (SaAisErrorT)SCHED_OTHER);
	say("registered");
	for (;;) {
		struct pollfd p = { .fd = (int)object, .events = POLLIN };

		if (poll(&p, 1, -1) == 1)
			want("saAmfDispatch", saAmfDispatch(amf, SA_DISPATCH_ALL), SA_AIS_OK);
		if (report) {
			report = 0;
			want("saAmfComponentErrorReport", saAmfComponentErrorReport(amf, &self, 0, SA_AMF_COMPONENT_RESTART, 0), SA_AIS_OK);
		}
		if (leave) {
			leave = 0;
			want("saAmfComponentUnregister", saAmfComponentUnregister(amf, &self, NULL), SA_AIS_OK);
		}
	}
}
