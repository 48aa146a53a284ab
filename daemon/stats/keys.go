package stats

import (
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// Prefixes of registrations.
const (
	PrefixPG   = "stats.pg."
	PrefixSRP  = "stats.srp."
	PrefixIPC  = "stats.ipcs."
	PrefixKnet = "stats.knet."
	// PrefixWindows is not in 3.1, where windows do not change.
	PrefixWindows = "stats.windows."
	// PrefixShortcuts has the state of totem.token_shortcuts.
	PrefixShortcuts = "stats.shortcuts."
	// PrefixFormation is not in 3.1 either.
	PrefixFormation = "stats.formation."
)

// PG emits stats.pg.*: free slots of the send queue, and slots that are set
// aside for messages announced.
func PG(o *Out, queueAvail, reserved uint32) {
	o.Uint32("msg_queue_avail", queueAvail)
	o.Uint32("msg_reserved", reserved)
}

// SRP emits stats.srp.*. sendFailures is the number of sends in a row that the transport has failed.
func SRP(o *Out, s *srp.Stats, sendFailures uint32) {
	o.Fields(s)
	o.Uint32("continuous_sendmsg_failures", sendFailures)
}

// Windows emits stats.windows.*: how many messages may be sent in a rotation and in one visit of the token, what keeps them from
// being more, and whether the token goes ahead of the messages.
func Windows(o *Out, s *srp.Stats) {
	o.Uint32("rotation", s.Window)
	o.Uint32("visit", s.Visit)
	o.String("limited_by", s.Limited.String())
	o.Bool("token_first", s.TokenFirst)
}

// Shortcuts emits stats.shortcuts.*.
func Shortcuts(o *Out, s *srp.Stats) {
	o.Bool("supported", s.Shortcuts.Supported)
	o.Uint32("sequencer", uint32(s.Shortcuts.Sequencer))
	o.Uint32("successor", uint32(s.Shortcuts.Successor))
	o.Uint64("mcast_tx", s.Shortcuts.Sent)
}

// Formation emits stats.formation.*: why the ring before this one has ended, and how long there was none.
func Formation(o *Out, s *srp.Stats) {
	o.String("reason", s.Reason.String())
	o.Uint64("milliseconds", uint64(s.Formation.Milliseconds()))
}
