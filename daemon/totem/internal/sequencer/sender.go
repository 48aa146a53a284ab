package sequencer

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// A request is repeated from the retryVisit-th token visit on, because a round trip takes no longer than a rotation. After twice
// as many, the path counts as broken. Timed retries precede that if the sequencer is much closer than a rotation.
const retryVisit = 2

// Sender is the state of this node's own messages.
type Sender struct {
	// floor is the last number that would put a new message before an earlier one.
	floor seq.Num
	// frames and bytes were sent since the token last left.
	frames uint32
	bytes  int

	requests    int // since the last grant
	visits      int // since the first of them
	failedUntil clock.Instant
}

// NewSender takes the last number that is assigned.
func NewSender(last seq.Num) Sender { return Sender{floor: last} }

// Lowest is the first number that a new message may have.
func (s *Sender) Lowest() seq.Num { return s.floor.Next() }

// Used returns what this node has sent since the token last left.
func (s *Sender) Used() (frames uint32, bytes int) { return s.frames, s.bytes }

// Sent takes a new message, which ends the wait for a number.
func (s *Sender) Sent(n seq.Num, size int) {
	s.floor, s.frames, s.bytes = seq.Max(s.floor, n), s.frames+1, s.bytes+size
	s.Withdraw()
}

// Waiting reports whether a request has no grant yet.
func (s *Sender) Waiting() bool { return s.requests > 0 }

// Withdraw ends the wait for a grant.
func (s *Sender) Withdraw() { s.requests, s.visits = 0, 0 }

// Requested takes a request that was sent, and returns the time after which to repeat it; 0 leaves that to the token.
func (s *Sender) Requested(timeout time.Duration) time.Duration {
	if s.requests++; s.requests > tuning.Streak {
		return 0
	}
	return pathmon.Backoff{First: timeout, Longest: tuning.SequencerPause}.Nth(s.requests - 1)
}

// Late reports whether a request is to be repeated at this token visit.
func (s *Sender) Late() bool { return s.visits >= retryVisit || s.requests > tuning.Streak }

// Depart ends a token visit. This node has all messages up to aru. The result is false if it needs the token to send.
func (s *Sender) Depart(now clock.Instant, aru seq.Num) (light bool) {
	if s.Waiting() {
		if s.visits++; s.visits >= 2*retryVisit {
			s.failedUntil = now.Add(tuning.SequencerPause)
		}
	}
	light = s.bytes < tuning.HeavyBurst && now >= s.failedUntil
	s.floor, s.frames, s.bytes = seq.Max(s.floor, aru), 0, 0 // so that it does not fall half the number space behind
	return light
}
