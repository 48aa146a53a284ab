/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The event service of the SA Forum, B.01.01 and B.03.01. Link with -lSaEvt.
 *
 * Publishers send events to a named channel. Subscribers select events with
 * filters that match the events' patterns.
 */
#ifndef OPENAIS_SAEVT_H
#define OPENAIS_SAEVT_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaEvtHandleT;
typedef SaUint64T SaEvtEventHandleT;
typedef SaUint64T SaEvtChannelHandleT;
typedef SaUint32T SaEvtSubscriptionIdT;

#define SA_EVT_CHANNEL_PUBLISHER 0x1
#define SA_EVT_CHANNEL_SUBSCRIBER 0x2
#define SA_EVT_CHANNEL_CREATE 0x4
typedef SaUint8T SaEvtChannelOpenFlagsT;

/** allocatedSize is used only if the pattern is an output argument. */
typedef struct {
	SaSizeT allocatedSize;
	SaSizeT patternSize;
	SaUint8T *pattern;
} SaEvtEventPatternT;

typedef struct {
	SaSizeT allocatedNumber;
	SaSizeT patternsNumber;
	SaEvtEventPatternT *patterns;
} SaEvtEventPatternArrayT;

#define SA_EVT_HIGHEST_PRIORITY 0
#define SA_EVT_LOWEST_PRIORITY 3
typedef SaUint8T SaEvtEventPriorityT;

/** Ids up to 1000 are reserved. NONE: not published yet. LOST: the service has dropped events. */
#define SA_EVT_EVENTID_NONE 0
#define SA_EVT_EVENTID_LOST 1
typedef SaUint64T SaEvtEventIdT;

/** The pattern of the event that reports lost events. */
#define SA_EVT_LOST_EVENT "SA_EVT_LOST_EVENT_PATTERN"

#define SA_EVT_DATA_MAX_LEN (64 * 1024)

typedef enum {
	SA_EVT_PREFIX_FILTER = 1,
	SA_EVT_SUFFIX_FILTER = 2,
	SA_EVT_EXACT_FILTER = 3,
	SA_EVT_PASS_ALL_FILTER = 4
} SaEvtEventFilterTypeT;

typedef struct {
	SaEvtEventFilterTypeT filterType;
	SaEvtEventPatternT filter;
} SaEvtEventFilterT;

/** Filters are matched against patterns by position. */
typedef struct {
	SaSizeT filtersNumber;
	SaEvtEventFilterT *filters;
} SaEvtEventFilterArrayT;

typedef enum {
	SA_EVT_MAX_NUM_CHANNELS_ID = 1,
	SA_EVT_MAX_EVT_SIZE_ID = 2,
	SA_EVT_MAX_PATTERN_SIZE_ID = 3,
	SA_EVT_MAX_NUM_PATTERNS_ID = 4,
	SA_EVT_MAX_RETENTION_DURATION_ID = 5
} SaEvtLimitIdT;

typedef void (*SaEvtChannelOpenCallbackT)(SaInvocationT invocation, SaEvtChannelHandleT channelHandle, SaAisErrorT error);
/** The application must free the event. */
typedef void (*SaEvtEventDeliverCallbackT)(SaEvtSubscriptionIdT subscriptionId, SaEvtEventHandleT eventHandle, SaSizeT eventDataSize);

typedef struct {
	SaEvtChannelOpenCallbackT saEvtChannelOpenCallback;
	SaEvtEventDeliverCallbackT saEvtEventDeliverCallback;
} SaEvtCallbacksT;

SaAisErrorT saEvtInitialize(SaEvtHandleT *evtHandle, const SaEvtCallbacksT *callbacks, SaVersionT *version);
SaAisErrorT saEvtSelectionObjectGet(SaEvtHandleT evtHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saEvtDispatch(SaEvtHandleT evtHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saEvtFinalize(SaEvtHandleT evtHandle);

SaAisErrorT saEvtChannelOpen(SaEvtHandleT evtHandle, const SaNameT *channelName, SaEvtChannelOpenFlagsT channelOpenFlags,
	SaTimeT timeout, SaEvtChannelHandleT *channelHandle);
SaAisErrorT saEvtChannelOpenAsync(SaEvtHandleT evtHandle, SaInvocationT invocation, const SaNameT *channelName,
	SaEvtChannelOpenFlagsT channelOpenFlags);
SaAisErrorT saEvtChannelClose(SaEvtChannelHandleT channelHandle);
SaAisErrorT saEvtChannelUnlink(SaEvtHandleT evtHandle, const SaNameT *channelName);

SaAisErrorT saEvtEventAllocate(SaEvtChannelHandleT channelHandle, SaEvtEventHandleT *eventHandle);
SaAisErrorT saEvtEventFree(SaEvtEventHandleT eventHandle);
SaAisErrorT saEvtEventAttributesSet(SaEvtEventHandleT eventHandle, const SaEvtEventPatternArrayT *patternArray,
	SaEvtEventPriorityT priority, SaTimeT retentionTime, const SaNameT *publisherName);

/** Each pointer may be NULL. If the patterns of an array are NULL, the library allocates them. */
SaAisErrorT saEvtEventAttributesGet(SaEvtEventHandleT eventHandle, SaEvtEventPatternArrayT *patternArray,
	SaEvtEventPriorityT *priority, SaTimeT *retentionTime, SaNameT *publisherName, SaTimeT *publishTime, SaEvtEventIdT *eventId);
SaAisErrorT saEvtEventPatternFree(SaEvtEventHandleT eventHandle, SaEvtEventPatternT *patterns);

/** eventDataSize is the buffer size on entry, and the data size on return. */
SaAisErrorT saEvtEventDataGet(SaEvtEventHandleT eventHandle, void *eventData, SaSizeT *eventDataSize);

SaAisErrorT saEvtEventPublish(SaEvtEventHandleT eventHandle, const void *eventData, SaSizeT eventDataSize, SaEvtEventIdT *eventId);
SaAisErrorT saEvtEventSubscribe(SaEvtChannelHandleT channelHandle, const SaEvtEventFilterArrayT *filters,
	SaEvtSubscriptionIdT subscriptionId);
SaAisErrorT saEvtEventUnsubscribe(SaEvtChannelHandleT channelHandle, SaEvtSubscriptionIdT subscriptionId);

/** Discards a retained event, so that later subscribers do not receive it. */
SaAisErrorT saEvtEventRetentionTimeClear(SaEvtChannelHandleT channelHandle, SaEvtEventIdT eventId);
SaAisErrorT saEvtLimitGet(SaEvtHandleT evtHandle, SaEvtLimitIdT limitId, SaLimitValueT *limitValue);

#ifdef __cplusplus
}
#endif

#endif
