package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// Stats are the counters of the ring. A field with a tag is published as stats.srp.* under that name. All but the gauges only grow.
type Stats struct {
	OrfTokenTx           uint64 `stat:"orf_token_tx" handover:"OrfTokenTx"`
	OrfTokenRx           uint64 `stat:"orf_token_rx" handover:"OrfTokenRx"`
	MembMergeDetectTx    uint64 `stat:"memb_merge_detect_tx" handover:"MembMergeDetectTx"`
	MembMergeDetectRx    uint64 `stat:"memb_merge_detect_rx" handover:"MembMergeDetectRx"`
	MembJoinTx           uint64 `stat:"memb_join_tx" handover:"MembJoinTx"`
	MembJoinRx           uint64 `stat:"memb_join_rx" handover:"MembJoinRx"`
	McastTx              uint64 `stat:"mcast_tx" handover:"McastTx"`
	McastRetx            uint64 `stat:"mcast_retx" handover:"McastRetx"`
	McastRx              uint64 `stat:"mcast_rx" handover:"McastRx"`
	MembCommitTokenTx    uint64 `stat:"memb_commit_token_tx" handover:"MembCommitTokenTx"`
	MembCommitTokenRx    uint64 `stat:"memb_commit_token_rx" handover:"MembCommitTokenRx"`
	TokenHoldCancelTx    uint64 `stat:"token_hold_cancel_tx" handover:"TokenHoldCancelTx"`
	TokenHoldCancelRx    uint64 `stat:"token_hold_cancel_rx" handover:"TokenHoldCancelRx"`
	OperationalEntered   uint64 `stat:"operational_entered" handover:"OperationalEntered"`
	OperationalTokenLost uint64 `stat:"operational_token_lost" handover:"OperationalTokenLost"`
	GatherEntered        uint64 `stat:"gather_entered" handover:"GatherEntered"`
	GatherTokenLost      uint64 `stat:"gather_token_lost" handover:"GatherTokenLost"`
	CommitEntered        uint64 `stat:"commit_entered" handover:"CommitEntered"`
	CommitTokenLost      uint64 `stat:"commit_token_lost" handover:"CommitTokenLost"`
	RecoveryEntered      uint64 `stat:"recovery_entered" handover:"RecoveryEntered"`
	RecoveryTokenLost    uint64 `stat:"recovery_token_lost" handover:"RecoveryTokenLost"`
	ConsensusTimeouts    uint64 `stat:"consensus_timeouts" handover:"ConsensusTimeouts"`
	// Frames that were malformed, or could not be used in the state they arrived in.
	RxMsgDropped uint64 `stat:"rx_msg_dropped" handover:"RxMsgDropped"`
	// The age of the last token.
	TimeSinceTokenLastReceived time.Duration `stat:"time_since_token_last_received" handover:"TimeSinceTokenLastReceived"`
	// Consensus timeouts in a row.
	ContinuousGather uint32 `stat:"continuous_gather" handover:"ContinuousGather"`
	// No ring could be formed for a while.
	FirewallEnabledOrNICFailure bool `stat:"firewall_enabled_or_nic_failure" handover:"FirewallEnabledOrNICFailure"`
	// Means over the last 100 tokens: time between tokens, time from receiving to sending one, both in milliseconds, and the
	// ring's backlog in messages.
	MttRxToken       uint32 `stat:"mtt_rx_token" handover:"MttRxToken"`
	AvgTokenWorkload uint32 `stat:"avg_token_workload" handover:"AvgTokenWorkload"`
	AvgBacklogCalc   uint32 `stat:"avg_backlog_calc" handover:"AvgBacklogCalc"`

	// Window and Visit are how many messages may be sent now in a rotation and in a visit. Limited says why they are not larger.
	Window  uint32 `handover:"Window"`
	Visit   uint32 `handover:"Visit"`
	Limited Limit  `handover:"Limited"`
	// TokenFirst says that the token goes ahead of the messages.
	TokenFirst bool `handover:"TokenFirst"`
	// Shortcuts restarts with a live upgrade.
	Shortcuts ShortcutStats `handover:"-"`

	// Reason is why the ring before this one has ended, Formation how long there was none.
	Reason    Reason        `handover:"Reason"`
	Formation time.Duration `handover:"Formation"`

	// What the C daemon does not count.
	RxMalformed    uint64 `handover:"RxMalformed"` // of RxMsgDropped, those that could not be parsed
	RxDuplicate    uint64 `handover:"RxDuplicate"` // tokens and messages received again
	Delivered      uint64 `handover:"Delivered"`   // frames delivered
	PauseDetected  uint64 `handover:"PauseDetected"`
	FailedToRecv   uint64 `handover:"FailedToRecv"`
	RetransRequest uint64 `handover:"RetransRequest"` // messages that this node asked for
}

// tokenStatsMax is the number of token visits that the means are taken over.
const tokenStatsMax = 100

// tokenStats is a ring of the last visits.
type tokenStats struct {
	rx      [tokenStatsMax]clock.Instant `handover:"rx"`
	backlog [tokenStatsMax]uint32        `handover:"backlog"`
	last    int                          `handover:"last"` // index of the latest visit
	n       int                          `handover:"n"`    // visits recorded, at most tokenStatsMax
}

func (t *tokenStats) record(now clock.Instant, backlog uint32) {
	if t.n > 0 {
		t.last++
		if t.last == tokenStatsMax {
			t.last = 0
		}
	}
	if t.n < tokenStatsMax {
		t.n++
	}
	t.rx[t.last] = now
	t.backlog[t.last] = backlog
}

// fill computes the means.
func (t *tokenStats) fill(s *Stats, now clock.Instant) {
	if t.n == 0 {
		return
	}
	s.TimeSinceTokenLastReceived = max(now.Sub(t.rx[t.last]), 0)
	oldest := t.last - t.n + 1
	if oldest < 0 {
		oldest += tokenStatsMax
	}
	if t.n > 1 {
		s.MttRxToken = uint32(t.rx[t.last].Sub(t.rx[oldest]) / time.Duration(t.n-1) / time.Millisecond)
	}
	var sum uint64
	for i := range t.n {
		sum += uint64(t.backlog[i])
	}
	s.AvgBacklogCalc = uint32(sum / uint64(t.n))
}

// age is the time since the last token, or 0 if there was none.
func (t *tokenStats) age(now clock.Instant) time.Duration {
	if t.n == 0 {
		return 0
	}
	return now.Sub(t.rx[t.last])
}

func (t *tokenStats) reset() { *t = tokenStats{} }
