package ipcmsg

// Limits that the daemon and the services enforce. A refusal carries only a result code, so clients take the value for
// their error messages from here.
const (
	MaxServiceClients = 256 // connections to one SA Forum service or plug-in on one node

	MaxCmapKeys          = 1 << 20
	MaxCmapHandles       = 4096 // iterators of a connection, and likewise its trackers
	MaxCPGIterators      = 1024
	MaxCPGIteratorItems  = 1 << 20 // in all iterators of a connection
	MaxReadOnlyIterators = 4
	MaxReadOnlyTrackers  = 8
	MaxReadOnlyPatterns  = 64

	MaxCheckpoints         = 1 << 16
	MaxCheckpointBytes     = 512 << 20 // of all checkpoints
	MaxCheckpointIterators = 1024
	MaxEventChannels       = 1 << 16
	MaxRetainedEventBytes  = 64 << 20
	MaxLocks               = 4096
	MaxOpenLockResources   = 1 << 16
	MaxQueues              = 1024
	MaxQueueGroups         = 256
	MaxQueueGroupMembers   = 16
	MaxQueueMessageBytes   = 64 << 10
	MaxQueuePriorityBytes  = 128000
	MaxPendingReplies      = 1 << 16
	MaxTimers              = 4096
)
