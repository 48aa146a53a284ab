/* SPDX-License-Identifier: BSD-3-Clause */

/*
 * The lock service of the SA Forum, B.03.01. Link with -lSaLck.
 *
 * An application opens a named resource and requests cluster-wide locks through
 * the resource handle. Shared locks (PR) are compatible with each other; an
 * exclusive lock (EX) conflicts with all others.
 */
#ifndef OPENAIS_SALCK_H
#define OPENAIS_SALCK_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaLckHandleT;
typedef SaUint64T SaLckResourceHandleT;
typedef SaUint64T SaLckLockIdT;
typedef SaUint64T SaLckWaiterSignalT;

#define SA_LCK_RESOURCE_CREATE 0x1
typedef SaUint32T SaLckResourceOpenFlagsT;

/** NO_QUEUE: do not wait. ORPHAN: the lock outlives its owner, until saLckLockPurge. */
#define SA_LCK_LOCK_NO_QUEUE 0x1
#define SA_LCK_LOCK_ORPHAN 0x2
typedef SaUint32T SaLckLockFlagsT;

#define SA_LCK_OPT_ORPHAN_LOCKS 0x1
#define SA_LCK_OPT_DEADLOCK_DETECTION 0x2
typedef SaUint32T SaLckOptionsT;

typedef enum {
	SA_LCK_LOCK_GRANTED = 1,
	SA_LCK_LOCK_DEADLOCK = 2,
	SA_LCK_LOCK_NOT_QUEUED = 3,
	SA_LCK_LOCK_ORPHANED = 4,
	SA_LCK_LOCK_NO_MORE = 5,
	SA_LCK_LOCK_DUPLICATE_EX = 6
} SaLckLockStatusT;

typedef enum {
	SA_LCK_PR_LOCK_MODE = 1,
	SA_LCK_EX_LOCK_MODE = 2
} SaLckLockModeT;

typedef enum {
	SA_LCK_MAX_NUM_LOCKS_ID = 1
} SaLckLimitIdT;

typedef void (*SaLckResourceOpenCallbackT)(SaInvocationT invocation, SaLckResourceHandleT lockResourceHandle, SaAisErrorT error);
typedef void (*SaLckLockGrantCallbackT)(SaInvocationT invocation, SaLckLockStatusT lockStatus, SaAisErrorT error);
/** lockId is a lock of this process that blocks another request. */
typedef void (*SaLckLockWaiterCallbackT)(SaLckWaiterSignalT waiterSignal, SaLckLockIdT lockId, SaLckLockModeT modeHeld,
	SaLckLockModeT modeRequested);
typedef void (*SaLckResourceUnlockCallbackT)(SaInvocationT invocation, SaAisErrorT error);

typedef struct {
	SaLckResourceOpenCallbackT saLckResourceOpenCallback;
	SaLckLockGrantCallbackT saLckLockGrantCallback;
	SaLckLockWaiterCallbackT saLckLockWaiterCallback;
	SaLckResourceUnlockCallbackT saLckResourceUnlockCallback;
} SaLckCallbacksT;

SaAisErrorT saLckInitialize(SaLckHandleT *lckHandle, const SaLckCallbacksT *lckCallbacks, SaVersionT *version);
SaAisErrorT saLckSelectionObjectGet(SaLckHandleT lckHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saLckOptionCheck(SaLckHandleT lckHandle, SaLckOptionsT *lckOptions);
SaAisErrorT saLckDispatch(SaLckHandleT lckHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saLckFinalize(SaLckHandleT lckHandle);

SaAisErrorT saLckResourceOpen(SaLckHandleT lckHandle, const SaNameT *lockResourceName, SaLckResourceOpenFlagsT resourceFlags,
	SaTimeT timeout, SaLckResourceHandleT *lockResourceHandle);
SaAisErrorT saLckResourceOpenAsync(SaLckHandleT lckHandle, SaInvocationT invocation, const SaNameT *lockResourceName,
	SaLckResourceOpenFlagsT resourceFlags);
SaAisErrorT saLckResourceClose(SaLckResourceHandleT lockResourceHandle);

/** Waits up to timeout. SA_AIS_OK does not mean that the lock was granted; check lockStatus. */
SaAisErrorT saLckResourceLock(SaLckResourceHandleT lockResourceHandle, SaLckLockIdT *lockId, SaLckLockModeT lockMode,
	SaLckLockFlagsT lockFlags, SaLckWaiterSignalT waiterSignal, SaTimeT timeout, SaLckLockStatusT *lockStatus);
SaAisErrorT saLckResourceLockAsync(SaLckResourceHandleT lockResourceHandle, SaInvocationT invocation, SaLckLockIdT *lockId,
	SaLckLockModeT lockMode, SaLckLockFlagsT lockFlags, SaLckWaiterSignalT waiterSignal);
SaAisErrorT saLckResourceUnlock(SaLckLockIdT lockId, SaTimeT timeout);
SaAisErrorT saLckResourceUnlockAsync(SaInvocationT invocation, SaLckLockIdT lockId);

/** Releases the orphan locks of a resource. */
SaAisErrorT saLckLockPurge(SaLckResourceHandleT lockResourceHandle);
SaAisErrorT saLckLimitGet(SaLckHandleT lckHandle, SaLckLimitIdT limitId, SaLimitValueT *limitValue);

/*
 * Leases and fencing tokens: extensions of corosync-go.
 *
 * Locks are held under the lease of their node. When it ends, and before anybody
 * else is granted one of them, the selection object becomes readable and
 * saLckDispatch and all requests return SA_AIS_ERR_LIBRARY, even if the daemon or
 * the service hangs. Finalize the handle then, and initialize a new one.
 */

/**
 * The fencing token of a granted lock. It is greater than that of every earlier
 * conflicting grant, or 0 if the cluster runs without leases.
 * SA_AIS_ERR_NOT_EXIST: the lock has not been granted.
 */
SaAisErrorT saLckLockTokenGet(SaLckLockIdT lockId, SaUint64T *token);
/**
 * How much longer the locks of a handle are held unless the lease is renewed, in
 * nanoseconds; SA_TIME_END without leases. A holder's call does not wait for the
 * service. SA_AIS_ERR_LIBRARY: the locks are lost.
 */
SaAisErrorT saLckLeaseGet(SaLckHandleT lckHandle, SaTimeT *remaining);

#ifdef __cplusplus
}
#endif

#endif
