/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The message service of the SA Forum, B.03.01. Link with -lSaMsg.
 *
 * One process at a time opens a queue and receives from it. Any process can
 * send to a queue or a queue group. Queued messages survive the receiver's
 * death.
 */
#ifndef OPENAIS_SAMSG_H
#define OPENAIS_SAMSG_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaMsgHandleT;
typedef SaUint64T SaMsgQueueHandleT;
typedef SaUint64T SaMsgSenderIdT;

/** Call back when the message is in the queue. */
#define SA_MSG_MESSAGE_DELIVERED_ACK 0x1
typedef SaUint32T SaMsgAckFlagsT;

/** The queue stays until it is unlinked. */
#define SA_MSG_QUEUE_PERSISTENT 0x1
typedef SaUint32T SaMsgQueueCreationFlagsT;

#define SA_MSG_MESSAGE_HIGHEST_PRIORITY 0
#define SA_MSG_MESSAGE_LOWEST_PRIORITY 3

typedef struct {
	SaMsgQueueCreationFlagsT creationFlags;
	SaSizeT size[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1]; /* capacity in bytes for each priority */
	SaTimeT retentionTime;                            /* lifetime after the last close */
} SaMsgQueueCreationAttributesT;

/** RECEIVE_CALLBACK: call back for each message. EMPTY: discard queued messages. */
#define SA_MSG_QUEUE_CREATE 0x1
#define SA_MSG_QUEUE_RECEIVE_CALLBACK 0x2
#define SA_MSG_QUEUE_EMPTY 0x4
typedef SaUint32T SaMsgQueueOpenFlagsT;

typedef struct {
	SaSizeT queueSize;
	SaSizeT queueUsed;
	SaUint32T numberOfMessages;
} SaMsgQueueUsageT;

typedef struct {
	SaMsgQueueCreationFlagsT creationFlags;
	SaTimeT retentionTime;
	SaTimeT closeTime; /* 0 while it is open */
	SaMsgQueueUsageT saMsgQueueUsage[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
} SaMsgQueueStatusT;

/** Which queue of a group gets a message. LOCAL: one that is open on the node of the sender, if there is any. */
typedef enum {
	SA_MSG_QUEUE_GROUP_ROUND_ROBIN = 1,
	SA_MSG_QUEUE_GROUP_LOCAL_ROUND_ROBIN = 2,
	SA_MSG_QUEUE_GROUP_LOCAL_BEST_QUEUE = 3,
	SA_MSG_QUEUE_GROUP_BROADCAST = 4
} SaMsgQueueGroupPolicyT;

typedef enum {
	SA_MSG_QUEUE_GROUP_NO_CHANGE = 1,
	SA_MSG_QUEUE_GROUP_ADDED = 2,
	SA_MSG_QUEUE_GROUP_REMOVED = 3,
	SA_MSG_QUEUE_GROUP_STATE_CHANGED = 4
} SaMsgQueueGroupChangesT;

typedef struct {
	SaNameT queueName;
} SaMsgQueueGroupMemberT;

typedef struct {
	SaMsgQueueGroupMemberT member;
	SaMsgQueueGroupChangesT change;
} SaMsgQueueGroupNotificationT;

/** If notification is NULL, saMsgQueueGroupTrack allocates it. */
typedef struct {
	SaUint32T numberOfItems;
	SaMsgQueueGroupNotificationT *notification;
	SaMsgQueueGroupPolicyT queueGroupPolicy;
} SaMsgQueueGroupNotificationBufferT;

/** senderName may be NULL. If data is NULL, a function that gets a message allocates it. */
typedef struct {
	SaUint32T type;
	SaUint32T version;
	SaSizeT size;
	SaNameT *senderName;
	void *data;
	SaUint8T priority;
} SaMsgMessageT;

typedef enum {
	SA_MSG_QUEUE_CAPACITY_REACHED = 1,
	SA_MSG_QUEUE_CAPACITY_AVAILABLE = 2,
	SA_MSG_QUEUE_GROUP_CAPACITY_REACHED = 3,
	SA_MSG_QUEUE_GROUP_CAPACITY_AVAILABLE = 4
} SaMsgMessageCapacityStatusT;

typedef struct {
	SaSizeT capacityReached[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
	SaSizeT capacityAvailable[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
} SaMsgQueueThresholdsT;

typedef enum {
	SA_MSG_DEST_CAPACITY_STATUS = 1
} SaMsgStateT;

typedef enum {
	SA_MSG_MAX_PRIORITY_AREA_SIZE_ID = 1,
	SA_MSG_MAX_QUEUE_SIZE_ID = 2,
	SA_MSG_MAX_NUM_QUEUES_ID = 3,
	SA_MSG_MAX_NUM_QUEUE_GROUPS_ID = 4,
	SA_MSG_MAX_NUM_QUEUES_PER_GROUP_ID = 5,
	SA_MSG_MAX_MESSAGE_SIZE_ID = 6,
	SA_MSG_MAX_REPLY_SIZE_ID = 7
} SaMsgLimitIdT;

typedef void (*SaMsgQueueOpenCallbackT)(SaInvocationT invocation, SaMsgQueueHandleT queueHandle, SaAisErrorT error);
/** The buffer is valid during the call only. */
typedef void (*SaMsgQueueGroupTrackCallbackT)(const SaNameT *queueGroupName, const SaMsgQueueGroupNotificationBufferT *notificationBuffer,
	SaUint32T numberOfMembers, SaAisErrorT error);
typedef void (*SaMsgMessageDeliveredCallbackT)(SaInvocationT invocation, SaAisErrorT error);
typedef void (*SaMsgMessageReceivedCallbackT)(SaMsgQueueHandleT queueHandle);

typedef struct {
	SaMsgQueueOpenCallbackT saMsgQueueOpenCallback;
	SaMsgQueueGroupTrackCallbackT saMsgQueueGroupTrackCallback;
	SaMsgMessageDeliveredCallbackT saMsgMessageDeliveredCallback;
	SaMsgMessageReceivedCallbackT saMsgMessageReceivedCallback;
} SaMsgCallbacksT;

SaAisErrorT saMsgInitialize(SaMsgHandleT *msgHandle, const SaMsgCallbacksT *msgCallbacks, SaVersionT *version);
SaAisErrorT saMsgSelectionObjectGet(SaMsgHandleT msgHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saMsgDispatch(SaMsgHandleT msgHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saMsgFinalize(SaMsgHandleT msgHandle);

SaAisErrorT saMsgQueueOpen(SaMsgHandleT msgHandle, const SaNameT *queueName, const SaMsgQueueCreationAttributesT *creationAttributes,
	SaMsgQueueOpenFlagsT openFlags, SaTimeT timeout, SaMsgQueueHandleT *queueHandle);
SaAisErrorT saMsgQueueOpenAsync(SaMsgHandleT msgHandle, SaInvocationT invocation, const SaNameT *queueName,
	const SaMsgQueueCreationAttributesT *creationAttributes, SaMsgQueueOpenFlagsT openFlags);
SaAisErrorT saMsgQueueClose(SaMsgQueueHandleT queueHandle);
SaAisErrorT saMsgQueueStatusGet(SaMsgHandleT msgHandle, const SaNameT *queueName, SaMsgQueueStatusT *queueStatus);
SaAisErrorT saMsgQueueRetentionTimeSet(SaMsgQueueHandleT queueHandle, SaTimeT *retentionTime);
SaAisErrorT saMsgQueueUnlink(SaMsgHandleT msgHandle, const SaNameT *queueName);

SaAisErrorT saMsgQueueGroupCreate(SaMsgHandleT msgHandle, const SaNameT *queueGroupName, SaMsgQueueGroupPolicyT queueGroupPolicy);
SaAisErrorT saMsgQueueGroupInsert(SaMsgHandleT msgHandle, const SaNameT *queueGroupName, const SaNameT *queueName);
SaAisErrorT saMsgQueueGroupRemove(SaMsgHandleT msgHandle, const SaNameT *queueGroupName, const SaNameT *queueName);
SaAisErrorT saMsgQueueGroupDelete(SaMsgHandleT msgHandle, const SaNameT *queueGroupName);

/** SA_TRACK_CURRENT fills the buffer, or calls back without one. The other flags call back with each change. */
SaAisErrorT saMsgQueueGroupTrack(SaMsgHandleT msgHandle, const SaNameT *queueGroupName, SaUint8T trackFlags,
	SaMsgQueueGroupNotificationBufferT *notificationBuffer);
SaAisErrorT saMsgQueueGroupTrackStop(SaMsgHandleT msgHandle, const SaNameT *queueGroupName);
SaAisErrorT saMsgQueueGroupNotificationFree(SaMsgHandleT msgHandle, SaMsgQueueGroupNotificationT *notification);

SaAisErrorT saMsgMessageSend(SaMsgHandleT msgHandle, const SaNameT *destination, const SaMsgMessageT *message, SaTimeT timeout);
SaAisErrorT saMsgMessageSendAsync(SaMsgHandleT msgHandle, SaInvocationT invocation, const SaNameT *destination,
	const SaMsgMessageT *message, SaMsgAckFlagsT ackFlags);

/**
 * Waits up to timeout, and removes the message from the queue. senderId is for the reply, and 0 if nobody waits for one.
 * Delivery is at most once: the message is lost if the process or its node fails or is cut off before it has been processed, and
 * also if the buffer is too small.
 */
SaAisErrorT saMsgMessageGet(SaMsgQueueHandleT queueHandle, SaMsgMessageT *message, SaTimeT *sendTime, SaMsgSenderIdT *senderId,
	SaTimeT timeout);
SaAisErrorT saMsgMessageDataFree(SaMsgHandleT msgHandle, void *data);

/** Identifies a message for saMsgMessageAcknowledge(). Never 0. An extension of corosync-go, like the next two functions. */
typedef SaUint64T SaMsgReceiptT;

/**
 * saMsgMessageGet() with at-least-once delivery: the message stays in the queue until it is acknowledged. Until then the next call
 * and the next owner of the queue get it again, unless a message of higher priority has arrived.
 * SA_AIS_ERR_NOT_SUPPORTED: a node runs a version of the service without acknowledged receive.
 */
SaAisErrorT saMsgMessagePeek(SaMsgQueueHandleT queueHandle, SaMsgMessageT *message, SaTimeT *sendTime, SaMsgSenderIdT *senderId,
	SaMsgReceiptT *receipt, SaTimeT timeout);

/** Removes exactly that message. Succeeds if it is gone already, so the call can be repeated after any error. */
SaAisErrorT saMsgMessageAcknowledge(SaMsgQueueHandleT queueHandle, SaMsgReceiptT receipt);

/** Cancels the calls that are blocked receiving from the queue. */
SaAisErrorT saMsgMessageCancel(SaMsgQueueHandleT queueHandle);

SaAisErrorT saMsgMessageSendReceive(SaMsgHandleT msgHandle, const SaNameT *destination, const SaMsgMessageT *sendMessage,
	SaMsgMessageT *receiveMessage, SaTimeT *replySendTime, SaTimeT timeout);
SaAisErrorT saMsgMessageReply(SaMsgHandleT msgHandle, const SaMsgMessageT *replyMessage, const SaMsgSenderIdT *senderId, SaTimeT timeout);
SaAisErrorT saMsgMessageReplyAsync(SaMsgHandleT msgHandle, SaInvocationT invocation, const SaMsgMessageT *replyMessage,
	const SaMsgSenderIdT *senderId, SaMsgAckFlagsT ackFlags);

SaAisErrorT saMsgQueueCapacityThresholdsSet(SaMsgQueueHandleT queueHandle, const SaMsgQueueThresholdsT *thresholds);
SaAisErrorT saMsgQueueCapacityThresholdsGet(SaMsgQueueHandleT queueHandle, SaMsgQueueThresholdsT *thresholds);

/** Gets the per-message overhead that counts against a queue's capacity. */
SaAisErrorT saMsgMetadataSizeGet(SaMsgHandleT msgHandle, SaUint32T *metadataSize);
SaAisErrorT saMsgLimitGet(SaMsgHandleT msgHandle, SaMsgLimitIdT limitId, SaLimitValueT *limitValue);

#ifdef __cplusplus
}
#endif

#endif
