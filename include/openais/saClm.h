/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The cluster membership service of the SA Forum, B.01.01 and B.04.01. Link
 * with -lSaClm.
 *
 * It reports the member nodes, with one callback for each new view of the
 * cluster. Functions and types of B.04.01 have the suffix _4, and require a
 * handle from saClmInitialize_4. The others require one from saClmInitialize.
 */
#ifndef OPENAIS_SACLM_H
#define OPENAIS_SACLM_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaClmHandleT;
typedef SaUint32T SaClmNodeIdT;

/** Selects the local node. */
#define SA_CLM_LOCAL_NODE_ID 0xffffffff

#define SA_CLM_MAX_ADDRESS_LENGTH 64

typedef enum {
	SA_CLM_AF_INET = 1,
	SA_CLM_AF_INET6 = 2
} SaClmNodeAddressFamilyT;

typedef struct {
	SaClmNodeAddressFamilyT family;
	SaUint16T length;
	SaUint8T value[SA_CLM_MAX_ADDRESS_LENGTH];
} SaClmNodeAddressT;

typedef struct {
	SaClmNodeIdT nodeId;
	SaClmNodeAddressT nodeAddress;
	SaNameT nodeName;
	SaBoolT member;
	SaTimeT bootTimestamp;
	SaUint64T initialViewNumber; /* the view in which the node joined */
} SaClmClusterNodeT;

typedef enum {
	SA_CLM_NODE_NO_CHANGE = 1,
	SA_CLM_NODE_JOINED = 2,
	SA_CLM_NODE_LEFT = 3,
	SA_CLM_NODE_RECONFIGURED = 4
} SaClmClusterChangesT;

typedef struct {
	SaClmClusterNodeT clusterNode;
	SaClmClusterChangesT clusterChange;
} SaClmClusterNotificationT;

/** If notification is NULL, saClmClusterTrack allocates it, and the caller frees it. */
typedef struct {
	SaUint64T viewNumber;
	SaUint32T numberOfItems;
	SaClmClusterNotificationT *notification;
} SaClmClusterNotificationBufferT;

/** The buffer is valid during the call only. */
typedef void (*SaClmClusterTrackCallbackT)(const SaClmClusterNotificationBufferT *notificationBuffer, SaUint32T numberOfMembers,
	SaAisErrorT error);
typedef void (*SaClmClusterNodeGetCallbackT)(SaInvocationT invocation, const SaClmClusterNodeT *clusterNode, SaAisErrorT error);

typedef struct {
	SaClmClusterNodeGetCallbackT saClmClusterNodeGetCallback;
	SaClmClusterTrackCallbackT saClmClusterTrackCallback;
} SaClmCallbacksT;

/** B.04.01. executionEnvironment is empty. */
typedef struct {
	SaClmNodeIdT nodeId;
	SaClmNodeAddressT nodeAddress;
	SaNameT nodeName;
	SaNameT executionEnvironment;
	SaBoolT member;
	SaTimeT bootTimestamp;
	SaUint64T initialViewNumber;
} SaClmClusterNodeT_4;

typedef struct {
	SaClmClusterNodeT_4 clusterNode;
	SaClmClusterChangesT clusterChange;
} SaClmClusterNotificationT_4;

typedef struct {
	SaUint64T viewNumber;
	SaUint32T numberOfItems;
	SaClmClusterNotificationT_4 *notification;
} SaClmClusterNotificationBufferT_4;

typedef struct {
	SaNtfIdentifierT rootCorrelationId;
	SaNtfIdentifierT parentCorrelationId;
	SaNtfIdentifierT notificationId;
} SaNtfCorrelationIdsT;

/** Membership changes cannot be vetoed, so only completed changes are reported. */
typedef enum {
	SA_CLM_CHANGE_VALIDATE = 1,
	SA_CLM_CHANGE_START = 2,
	SA_CLM_CHANGE_ABORTED = 3,
	SA_CLM_CHANGE_COMPLETED = 4
} SaClmChangeStepT;

typedef enum {
	SA_CLM_CALLBACK_RESPONSE_OK = 1,
	SA_CLM_CALLBACK_RESPONSE_REJECTED = 2,
	SA_CLM_CALLBACK_RESPONSE_ERROR = 3
} SaClmResponseT;

typedef void (*SaClmClusterTrackCallbackT_4)(const SaClmClusterNotificationBufferT_4 *notificationBuffer, SaUint32T numberOfMembers,
	SaInvocationT invocation, const SaNameT *rootCauseEntity, const SaNtfCorrelationIdsT *correlationIds, SaClmChangeStepT step,
	SaTimeT timeSupervision, SaAisErrorT error);
typedef void (*SaClmClusterNodeGetCallbackT_4)(SaInvocationT invocation, const SaClmClusterNodeT_4 *clusterNode, SaAisErrorT error);

typedef struct {
	SaClmClusterNodeGetCallbackT_4 saClmClusterNodeGetCallback;
	SaClmClusterTrackCallbackT_4 saClmClusterTrackCallback;
} SaClmCallbacksT_4;

SaAisErrorT saClmInitialize(SaClmHandleT *clmHandle, const SaClmCallbacksT *clmCallbacks, SaVersionT *version);
SaAisErrorT saClmSelectionObjectGet(SaClmHandleT clmHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saClmDispatch(SaClmHandleT clmHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saClmFinalize(SaClmHandleT clmHandle);

/** SA_TRACK_CURRENT fills the buffer, or calls back without one. The other flags call back with each new view. */
SaAisErrorT saClmClusterTrack(SaClmHandleT clmHandle, SaUint8T trackFlags, SaClmClusterNotificationBufferT *notificationBuffer);
SaAisErrorT saClmClusterTrackStop(SaClmHandleT clmHandle);
SaAisErrorT saClmClusterNodeGet(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout, SaClmClusterNodeT *clusterNode);
SaAisErrorT saClmClusterNodeGetAsync(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmNodeIdT nodeId);

/** Frees a notification that saClmClusterTrack has allocated. */
SaAisErrorT saClmClusterNotificationFree(SaClmHandleT clmHandle, SaClmClusterNotificationT *notification);
SaAisErrorT saClmClusterNotificationFree_4(SaClmHandleT clmHandle, SaClmClusterNotificationT_4 *notification);

SaAisErrorT saClmInitialize_4(SaClmHandleT *clmHandle, const SaClmCallbacksT_4 *clmCallbacks, SaVersionT *version);
SaAisErrorT saClmClusterTrack_4(SaClmHandleT clmHandle, SaUint8T trackFlags, SaClmClusterNotificationBufferT_4 *notificationBuffer);
SaAisErrorT saClmClusterNodeGet_4(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout, SaClmClusterNodeT_4 *clusterNode);

/** No callback requests a response, so invocation is always invalid. */
SaAisErrorT saClmResponse(SaClmHandleT clmHandle, SaInvocationT invocation, SaAisErrorT error);
SaAisErrorT saClmResponse_4(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmResponseT response);

#ifdef __cplusplus
}
#endif

#endif
