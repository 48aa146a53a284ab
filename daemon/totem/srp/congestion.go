package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Transmission says why a message is sent.
type Transmission uint8

// The kinds of transmission.
const (
	Original Transmission = iota // a new message
	Relayed                      // this node's first retransmission of another node's message, or one of some slices
	Repeated                     // a retransmission of a message that this node has sent before
)

// Congestion learns which messages arrive, and limits the bytes that a token visit sends.
type Congestion interface {
	// NewRing announces that sequence numbers start again.
	NewRing()
	// Visit begins a token visit. All members have the messages up to acked, and declare the token lost after timeout.
	Visit(acked seq.Num, members int, timeout time.Duration)
	// Missed reports that a member has not received message s: the token requests it, or another node has retransmitted it.
	Missed(s seq.Num)
	// Sending reports a message of this visit.
	Sending(s seq.Num, size int, kind Transmission)
	// Full reports whether this visit must send no further message.
	Full() bool
	// Paced reports whether messages leave at a limited rate. The token then follows them, so that one node sends at a time.
	Paced() bool
}

// unlimited is the Congestion of a Config that has none.
type unlimited struct{}

func (unlimited) NewRing()                           {}
func (unlimited) Visit(seq.Num, int, time.Duration)  {}
func (unlimited) Missed(seq.Num)                     {}
func (unlimited) Sending(seq.Num, int, Transmission) {}
func (unlimited) Full() bool                         { return false }
func (unlimited) Paced() bool                        { return false }

func (c *Config) congestion() Congestion {
	if c.Congestion == nil {
		return unlimited{}
	}
	return c.Congestion
}

// tokenTimeout is the shortest absence of the token that ends the ring.
func (c *Config) tokenTimeout(heartbeat time.Duration) time.Duration {
	d := c.Token
	if heartbeat > 0 {
		d = min(d, heartbeat)
	}
	if c.Silence > 0 {
		d = min(d, c.Silence/2) // nodes that send no heartbeats are asked for a JOIN soon after
	}
	return d
}
