package assess

import (
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const (
	// longestRejoinStep bounds each wait of a node or link that returns. Unlike failure detection, none needs to grow with token.
	longestRejoinStep = 10 * time.Second
	// libknetPing is the shortest ping interval of upstream nodes, which the file may have to serve too.
	libknetPing = 200 * time.Millisecond
	// leastPingTimeout leaves room for the round trip of a busy host or a distant site.
	leastPingTimeout = 100 * time.Millisecond
	// usualPongs is the highest knet_pong_count in common use. The ping timeout that it yields is accepted with any token.
	usualPongs = 5
)

// rejoinLimit bounds a value that a working ring does not use, so that no trial can test it.
type rejoinLimit struct {
	// keys set the value. The first one identifies the limit.
	keys []string
	// cost grows as the value gets worse, and may reach most.
	cost, most time.Duration
	// text follows the first key in the risk.
	text string
}

func (l *rejoinLimit) exceeded() bool { return l.cost > l.most }

func rejoinLimits(c *config.Config) (limits []rejoinLimit) {
	p := &c.Totem.Params
	wait := func(key string, value, most time.Duration, effect string) {
		limits = append(limits, rejoinLimit{[]string{key}, value, most,
			fmt.Sprintf("is %d ms, so %s; unset it, or set it to at most %d", value.Milliseconds(), effect, most.Milliseconds())})
	}
	const delaysJoin = "a restarted node could take that long to join"
	wait("totem.join", p.Join(), longestRejoinStep, delaysJoin)
	wait("totem.send_join", p.SendJoin(), longestRejoinStep, delaysJoin)
	wait("totem.merge", p.Merge(), longestRejoinStep, delaysJoin)
	wait("totem.consensus", p.Consensus(), max(4*p.Token(), time.Minute), "no ring would form for that long after a node or its link fails")
	for i := range c.Links {
		l := &c.Links[i]
		if !l.Configured || c.Totem.Transport != config.Knet {
			continue
		}
		pongs, timeout := fmt.Sprintf("totem.interface.%d.knet_pong_count", i), fmt.Sprintf("totem.interface.%d.knet_ping_timeout", i)
		// timerLimits multiplies by the interval, whose default shrinks as the count grows, down to 0.
		limits = append(limits, rejoinLimit{[]string{pongs}, libknetPing * time.Duration(l.PongCount), longestRejoinStep,
			fmt.Sprintf("is %d, so the link would return late or never after a restart or a fault; unset it, or set it to at most %d",
				l.PongCount, usualPongs)})
		// A late pong keeps a link up, but does not count towards bringing it up.
		least := min(leastPingTimeout, (p.Token() / usualPongs).Truncate(time.Millisecond))
		limits = append(limits, rejoinLimit{[]string{timeout, pongs}, -l.PingTimeout(), -least,
			fmt.Sprintf("is %d ms (by default token / knet_pong_count), so a link with a longer round trip would never return after "+
				"a restart or a fault; set it to at least %d, or unset it and keep knet_pong_count at most %d",
				l.PingTimeoutMs, max(least, 2*l.PingInterval()).Milliseconds(), usualPongs)})
	}
	return limits
}

// rejoin reports the values that would keep a restarted node, or a link that has been down, from returning. One that is beyond
// its limit already is blamed only if its own keys make it worse, because the effective token changes with each node.
func (a *assessor) rejoin() {
	changes := func(key string) bool {
		old, _ := editor.Get(a.base.text, key)
		next, _ := editor.Get(a.file.text, key)
		return old != next
	}
	before := map[string]rejoinLimit{}
	for _, l := range rejoinLimits(a.running) {
		before[l.keys[0]] = l
	}
	for _, l := range rejoinLimits(a.Next) {
		if old := before[l.keys[0]]; l.exceeded() && (!old.exceeded() || l.cost > old.cost && slices.ContainsFunc(l.keys, changes)) {
			a.risk(api.RiskTimeout, "%s %s", l.keys[0], l.text)
		}
	}
}
