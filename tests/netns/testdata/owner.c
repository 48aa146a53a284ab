/*
 * The C counterpart of testdata/owner: owner MODE LOG NAME.
 *
 *   lock   takes a lock synchronously, then waits for the selection object
 *   async  takes it asynchronously, then blocks in a second request for it
 *   fork   takes it, leaves it to a child that blocks in dispatch, and exits
 *   amf    is a component that was started by hand
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <openais/saAmf.h>
#include <openais/saLck.h>

#define EXPECT(call, want) expect(#call, call, want)
#define RETRY(call) do { SaAisErrorT e; while ((e = (call)) == SA_AIS_ERR_TRY_AGAIN) usleep(50000); expect(#call, e, SA_AIS_OK); } while (0)

static FILE *events;
static SaNameT name;
static SaAmfHandleT amf;

static void expect(const char *what, int got, int want)
{
	if (got != want) {
		printf("%s: %d, want %d\n", what, got, want);
		exit(1);
	}
}

static void record(const char *event, SaUint64T token)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	fprintf(events, "%s %lld %llu\n", event, t.tv_sec * 1000000000LL + t.tv_nsec, (unsigned long long)token);
	fflush(events);
}

static void await(SaSelectionObjectT object)
{
	struct pollfd fd = { (int)object, POLLIN, 0 };

	poll(&fd, 1, -1);
}

static void granted(SaInvocationT invocation, SaLckLockStatusT status, SaAisErrorT error)
{
	EXPECT(error, SA_AIS_OK);
	EXPECT(status, SA_LCK_LOCK_GRANTED);
}

static void wanted(SaLckWaiterSignalT signal, SaLckLockIdT id, SaLckLockModeT held, SaLckLockModeT requested) { record("wanted", 0); }

static void lock(const char *mode)
{
	SaLckCallbacksT callbacks = { .saLckLockGrantCallback = granted, .saLckLockWaiterCallback = wanted };
	SaVersionT version = { 'B', 3, 1 };
	SaLckResourceHandleT resource;
	SaSelectionObjectT object;
	SaLckLockStatusT status;
	SaLckLockIdT id, second;
	SaLckHandleT handle;
	SaTimeT remaining;
	SaUint64T token;

	RETRY(saLckInitialize(&handle, &callbacks, &version));
	EXPECT(saLckSelectionObjectGet(handle, &object), SA_AIS_OK);
	RETRY(saLckResourceOpen(handle, &name, SA_LCK_RESOURCE_CREATE, SA_TIME_END, &resource));
	if (strcmp(mode, "async") == 0) {
		RETRY(saLckResourceLockAsync(resource, 1, &id, SA_LCK_EX_LOCK_MODE, 0, 0));
		EXPECT(saLckLockTokenGet(id, &token), SA_AIS_ERR_NOT_EXIST);
		await(object);
		EXPECT(saLckDispatch(handle, SA_DISPATCH_ONE), SA_AIS_OK);
	} else {
		RETRY(saLckResourceLock(resource, &id, SA_LCK_EX_LOCK_MODE, 0, 0, SA_TIME_END, &status));
		EXPECT(status, SA_LCK_LOCK_GRANTED);
	}
	if (strcmp(mode, "fork") == 0 && fork() != 0)
		_exit(0);
	EXPECT(saLckLockTokenGet(id, &token), SA_AIS_OK);
	EXPECT(saLckLeaseGet(handle, &remaining), SA_AIS_OK);
	EXPECT(remaining > 0, 1);
	record("owns", token);
	if (strcmp(mode, "async") == 0) {
		EXPECT(saLckResourceLock(resource, &second, SA_LCK_PR_LOCK_MODE, 0, 0, SA_TIME_END, &status) != SA_AIS_OK, 1);
	} else if (strcmp(mode, "fork") == 0) {
		EXPECT(saLckDispatch(handle, SA_DISPATCH_BLOCKING), SA_AIS_ERR_LIBRARY);
	} else {
		do
			await(object);
		while (saLckDispatch(handle, SA_DISPATCH_ALL) == SA_AIS_OK);
		EXPECT(saLckLeaseGet(handle, &remaining), SA_AIS_ERR_LIBRARY);
		EXPECT(remaining == 0, 1);
		EXPECT(saLckResourceUnlock(id, SA_TIME_END), SA_AIS_ERR_LIBRARY);
	}
	record("lost", 0);
	EXPECT(saLckFinalize(handle), SA_AIS_OK);
	record("finalized", 0);
}

static void assigned(SaInvocationT invocation, const SaNameT *component, SaAmfHAStateT state, SaAmfCSIDescriptorT *csi)
{
	SaUint64T token = 0;
	SaTimeT remaining;

	EXPECT(saAmfCSITokenGet(amf, component, &csi->csiName, &token), state == SA_AMF_HA_ACTIVE ? SA_AIS_OK : SA_AIS_ERR_NOT_EXIST);
	EXPECT(saAmfLeaseGet(amf, &remaining), SA_AIS_OK);
	EXPECT(remaining > 0, 1);
	record(state == SA_AMF_HA_ACTIVE ? "owns" : "standby", token);
	saAmfResponse(amf, invocation, SA_AIS_OK);
}

static void component(void)
{
	SaAmfCallbacksT callbacks = { .saAmfCSISetCallback = assigned };
	SaVersionT version = { 'B', 1, 1 };
	SaSelectionObjectT object;

	RETRY(saAmfInitialize(&amf, &callbacks, &version));
	EXPECT(saAmfSelectionObjectGet(amf, &object), SA_AIS_OK);
	RETRY(saAmfComponentRegister(amf, &name, NULL));
	do
		await(object);
	while (saAmfDispatch(amf, SA_DISPATCH_ALL) == SA_AIS_OK);
	record("lost", 0);
}

int main(int argc, char **argv)
{
	EXPECT(argc == 4 && (events = fopen(argv[2], "a")) != NULL, 1);
	name.length = (SaUint16T)snprintf((char *)name.value, sizeof(name.value), "%s", argv[3]);
	if (strcmp(argv[1], "amf") == 0)
		component();
	else
		lock(argv[1]);
	return 0;
}
