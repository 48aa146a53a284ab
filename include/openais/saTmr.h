/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The timer service of the SA Forum, A.01.01. Link with -lSaTmr.
 *
 * Timers belong to one process and expire through a callback. They are local to
 * the node.
 */
#ifndef OPENAIS_SATMR_H
#define OPENAIS_SATMR_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaTmrHandleT;
typedef SaUint64T SaTmrTimerIdT;

typedef enum {
	SA_TIME_ABSOLUTE = 1,
	SA_TIME_DURATION = 2
} SaTmrTimeTypeT;

/** Without a period the timer expires once. */
typedef struct {
	SaTmrTimeTypeT type; /* of initialExpirationTime */
	SaTimeT initialExpirationTime;
	SaTimeT timerPeriodDuration;
} SaTmrTimerAttributesT;

/** timerData is the pointer passed to saTmrTimerStart. */
typedef void (*SaTmrTimerExpiredCallbackT)(SaTmrTimerIdT timerId, const void *timerData, SaUint64T expirationCount);

typedef struct {
	SaTmrTimerExpiredCallbackT saTmrTimerExpiredCallback;
} SaTmrCallbacksT;

SaAisErrorT saTmrInitialize(SaTmrHandleT *timerHandle, const SaTmrCallbacksT *timerCallbacks, SaVersionT *version);
SaAisErrorT saTmrSelectionObjectGet(SaTmrHandleT timerHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saTmrDispatch(SaTmrHandleT timerHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saTmrFinalize(SaTmrHandleT timerHandle);

/** callTime is when the timer was started, in ns since 1970. */
SaAisErrorT saTmrTimerStart(SaTmrHandleT timerHandle, const SaTmrTimerAttributesT *timerAttributes, const void *timerData,
	SaTmrTimerIdT *timerId, SaTimeT *callTime);
SaAisErrorT saTmrTimerReschedule(SaTmrHandleT timerHandle, SaTmrTimerIdT timerId, const SaTmrTimerAttributesT *timerAttributes,
	SaTimeT *callTime);
SaAisErrorT saTmrTimerCancel(SaTmrHandleT timerHandle, SaTmrTimerIdT timerId, void **timerDataP);

/** The next expiration is counted, but does not invoke the callback. */
SaAisErrorT saTmrPeriodicTimerSkip(SaTmrHandleT timerHandle, SaTmrTimerIdT timerId);
SaAisErrorT saTmrTimerRemainingTimeGet(SaTmrHandleT timerHandle, SaTmrTimerIdT timerId, SaTimeT *remainingTime);
SaAisErrorT saTmrTimerAttributesGet(SaTmrHandleT timerHandle, SaTmrTimerIdT timerId, SaTmrTimerAttributesT *timerAttributes);

SaAisErrorT saTmrTimeGet(SaTmrHandleT timerHandle, SaTimeT *currentTime);
SaAisErrorT saTmrClockTickGet(SaTmrHandleT timerHandle, SaTimeT *clockTick);

#ifdef __cplusplus
}
#endif

#endif
