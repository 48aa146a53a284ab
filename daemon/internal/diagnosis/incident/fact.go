package incident

import (
	"fmt"
	"time"
)

// fact is one observation about Node, or about the path from Node to Peer. It is stored and sent as JSON, and a release
// ignores kinds that it does not know.
type fact struct {
	Kind factKind `json:"kind"`
	Node uint32   `json:"node"`
	Peer uint32   `json:"peer,omitempty"`
	Via  uint32   `json:"via,omitempty"`

	Millis   int64     `json:"ms,omitempty"`
	Sent     int       `json:"sent,omitempty"`
	Answered int       `json:"answered,omitempty"`
	Text     string    `json:"text,omitempty"`
	Time     time.Time `json:"time,omitzero"`
}

type factKind string

// What a node announces when it leaves, or its peers know without it.
const (
	factStopped     factKind = "stopped"
	factLeft        factKind = "left" // without a reason
	factCrashed     factKind = "crashed"
	factFatal       factKind = "fatal"
	factKilled      factKind = "killed" // by Peer
	factStaleConfig factKind = "stale-config"
	factRemoved     factKind = "removed" // from the nodelist of Peer
	factQuarantined factKind = "quarantined"
)

// What a node knows of itself.
const (
	factDied       factKind = "died"
	factRebooted   factKind = "rebooted" // at Time, if that is known
	factEndedLater factKind = "ended-later"
	factNoRecord   factKind = "no-record"
	factPaused     factKind = "paused"
	factFrozen     factKind = "frozen" // Millis is the outage by its own clock, too short to be declared failed
	factInterface  factKind = "interface"
	factBehind     factKind = "behind" // FAILED TO RECEIVE
)

// What a node has observed of a path.
const (
	factRejected  factKind = "rejected"
	factRefused   factKind = "refused" // at Time
	factUnheard   factKind = "unheard"
	factLoss      factKind = "loss"
	factBlackHole factKind = "black-hole"
	factSilent    factKind = "silent"
	factReachable factKind = "reachable"
	factErratic   factKind = "erratic"    // probes were lost, but in no known pattern
	factSlow      factKind = "slow"       // Millis is the round trip
	factRelayLost factKind = "relay-lost" // the path led through Via
)

// What a stalled ring waits for.
const (
	factLagging factKind = "lagging"
	factSyncing factKind = "syncing"
	factForming factKind = "forming"
)

func millis(ms int64) string {
	if d := time.Duration(ms) * time.Millisecond; d < time.Second {
		return fmt.Sprintf("%d ms", ms)
	} else if d >= 2*time.Minute {
		return d.Round(time.Second).String()
	}
	return fmt.Sprintf("%.1f s", float64(ms)/1000)
}

// sentence describes the fact to an administrator. It is empty for an unknown kind.
func (f *fact) sentence(name func(uint32) string) string {
	node, peer := name(f.Node), name(f.Peer)
	switch f.Kind {
	case factStopped:
		return node + " shut its daemon down in order."
	case factLeft:
		return node + " sent a LEAVE without a reason, as upstream corosync does when it is stopped, and release 0.2.0 also after a crash."
	case factCrashed:
		return "The crash notifier of " + node + " reported that the daemon process died."
	case factFatal:
		return "The daemon of " + node + " exited after a fatal error; see its log."
	case factKilled:
		return fmt.Sprintf("A client on %s removed %s, as corosync-cfgtool -k does%s.", peer, node, detail(f.Text))
	case factStaleConfig:
		return node + " exited because a member has a higher totem.config_version."
	case factRemoved:
		return fmt.Sprintf("A reload removed %s from the nodelist of %s.", node, peer)
	case factQuarantined:
		return node + " was quarantined, because it kept stalling delivery" + detail(f.Text) + "."
	case factDied:
		return "The daemon of " + node + " ended without shutting down, and its host kept running."
	case factRebooted:
		return "The host of " + node + " restarted" + at(f.Time) + " without shutting the daemon down: a power failure, a reset, or a hang that ended in one."
	case factEndedLater:
		return fmt.Sprintf("%s was still running %s into the outage; afterwards %s.", node, millis(f.Millis), f.Text)
	case factNoRecord:
		return "The previous daemon of " + node + " left no record of how it ended."
	case factPaused:
		return fmt.Sprintf("The daemon of %s did not run for about %s.", node, millis(f.Millis))
	case factFrozen:
		return fmt.Sprintf("By the clock of %s, its outage lasted only %s.", node, millis(f.Millis))
	case factInterface:
		return fmt.Sprintf("All links of %s were down locally%s.", node, detail(f.Text))
	case factBehind:
		return node + " received the token, but kept missing messages (FAILED TO RECEIVE)."
	case factRejected:
		return fmt.Sprintf("%s rejected the packets of %s%s.", node, peer, detail(f.Text))
	case factRefused:
		return fmt.Sprintf("The host of %s refused packets from %s, so no daemon was listening or a firewall rejects them.", peer, node)
	case factUnheard:
		return fmt.Sprintf("%s received no traffic from %s, although %s was running.", node, peer, peer)
	case factLoss:
		return fmt.Sprintf("%d of %d probes from %s to %s were lost at random.", f.Sent-f.Answered, f.Sent, node, peer)
	case factBlackHole:
		return fmt.Sprintf("Small probes from %s to %s were answered, but none of %d of full size.", node, peer, f.Sent)
	case factSilent:
		return fmt.Sprintf("%s answered no probe from %s for %s.", peer, node, millis(f.Millis))
	case factReachable:
		return fmt.Sprintf("%s answered the probes from %s throughout.", peer, node)
	case factSlow:
		return fmt.Sprintf("Replies from %s to %s arrived, but took about %s.", peer, node, millis(f.Millis))
	case factRelayLost:
		return fmt.Sprintf("%s had no direct link to %s, and their relay %s left.", node, peer, name(f.Via))
	case factLagging:
		return node + " lacked a message for longer than the token timeout, while the token circulated."
	case factSyncing:
		return "The synchronization of the services waited for " + node + "."
	case factForming:
		return node + " kept failing to form a new ring."
	case factErratic:
		return fmt.Sprintf("%d of %d probes from %s to %s were lost.", f.Sent-f.Answered, f.Sent, node, peer)
	}
	return ""
}

func detail(text string) string {
	if text == "" {
		return ""
	}
	return ": " + text
}

func at(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " at " + t.Format(time.RFC3339)
}
