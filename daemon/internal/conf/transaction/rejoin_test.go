package transaction_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// totemKeys expands a list of settings, in which those of link 0 start with knet_.
func totemKeys(list string) (settings []string) {
	for s := range strings.FieldsSeq(list) {
		if strings.HasPrefix(s, "knet_") {
			s = "interface.0." + s
		}
		settings = append(settings, "totem."+s)
	}
	return settings
}

// expectTimeouts fails unless a dry run has the risk timeout for exactly these keys, and no other risk.
func (h *host) expectTimeouts(change string, want string) {
	h.c.t.Helper()
	req := h.setting(totemKeys(change)...)
	req.DryRun = true
	outcome := api.NeedsForce
	if want == "" {
		outcome = api.Done
	}
	var keys []string
	r := h.request(req)
	for _, risk := range r.Plan.Risks {
		if risk.Kind != api.RiskTimeout {
			h.c.t.Errorf("%s: unexpected risk %+v", change, risk)
		}
		keys = append(keys, strings.Fields(risk.Text)[0])
	}
	if slices.Sort(keys); r.Outcome != outcome || !slices.Equal(keys, totemKeys(want)) {
		h.c.t.Errorf("%s: got %s with %v %+v, want risks of %q", change, r.Outcome, r.Errors, r.Plan.Risks, want)
	}
}

func TestRejoinLimits(t *testing.T) {
	n1 := newCluster(t, 1, 3, totemKeys("token=2000 token_coefficient=0")...).hosts[0]
	for change, want := range map[string]string{
		"knet_pong_count=60000": "knet_ping_timeout knet_pong_count",
		"knet_pong_count=20":    "",
		"knet_pong_count=21":    "knet_ping_timeout",

		"knet_ping_timeout=1000 knet_pong_count=50":         "",
		"knet_ping_timeout=1000 knet_pong_count=51":         "knet_pong_count",
		"knet_ping_timeout=1000 knet_pong_count=4294967295": "knet_pong_count",
		"knet_ping_interval=50 knet_ping_timeout=100":       "",
		"knet_ping_interval=50 knet_ping_timeout=99":        "knet_ping_timeout",
		"knet_ping_interval=15000 knet_ping_timeout=60000":  "",
		"knet_ping_interval=15001 knet_ping_timeout=60000":  "knet_ping_interval",

		"token=300000 join=10000":        "",
		"token=300000 join=10001":        "join",
		"token=300000 send_join=10000":   "",
		"token=300000 send_join=10001":   "send_join",
		"token=300000 merge=10000":       "",
		"token=300000 merge=10001":       "merge",
		"consensus=60000":                "",
		"consensus=60001":                "consensus",
		"token=300000 consensus=1200000": "",
		"token=300000 consensus=1200001": "consensus",

		// These are common in the files of other tools.
		"token=5000 consensus=6000 join=60 max_messages=20 token_retransmits_before_loss_const=10": "",
		"token=30000 consensus=36000 join=1000 send_join=80":                                       "",
		"knet_ping_interval=200 knet_ping_timeout=5000 knet_pong_count=1":                          "",
	} {
		n1.expectTimeouts(change, want)
	}
	for _, token := range []int{500, 501, 1000, 3000, 30000, 300000} {
		for pongs := range 6 {
			n1.expectTimeouts(fmt.Sprintf("token=%d knet_pong_count=%d", token, pongs), "")
		}
	}
	n1.expectTimeouts("token=499 knet_pong_count=5", "token")
	n1.expect(n1.setting(totemKeys("knet_pong_count=60000")...), api.NeedsForce,
		"knet_pong_count is 60000, so the link would return late or never", "set it to at most 5")
}

func TestRejoinBlamesOnlyWhatGetsWorse(t *testing.T) {
	c := newCluster(t, 1, 3, totemKeys("token=2000 token_coefficient=0 knet_pong_count=60 consensus=90000")...)
	for change, want := range map[string]string{
		"max_messages=20":      "",
		"token=1500":           "", // it shortens the derived ping timeout, as the removal of a node does
		"knet_pong_count=55":   "",
		"knet_pong_count":      "",
		"knet_pong_count=70":   "knet_ping_timeout knet_pong_count",
		"knet_ping_timeout=50": "",
		"knet_ping_timeout=20": "knet_ping_timeout",
		"consensus=80000":      "",
		"consensus=90001":      "consensus",
	} {
		c.hosts[0].expectTimeouts(change, want)
	}
}

func TestRejoinOfAnotherKeyOrLink(t *testing.T) {
	c := newCluster(t, 1, 3, totemKeys("token=10000 knet_pong_count=40")...)
	n1 := c.hosts[0]
	n1.expectTimeouts("token=2000", "knet_ping_timeout")
	n1.expect(n1.setting(append(c.toggleLink(n1.text()), "totem.interface.1.knet_pong_count=51")...), api.NeedsForce,
		"totem.interface.1.knet_pong_count is 51")
}

// The values at the limits need no acceptance, so a cluster must recover with them.
func TestRejoinAtTheLimits(t *testing.T) {
	for _, change := range []string{
		"knet_pong_count=20", "knet_pong_count=50 knet_ping_interval=600 knet_ping_timeout=1200",
		"token=300000 join=10000", "token=300000 send_join=10000", "token=300000 merge=10000", "consensus=60000",
	} {
		t.Run(change, func(t *testing.T) {
			c := newCluster(t, 1, 3, totemKeys("token=2000 token_coefficient=0")...)
			n1, members := c.hosts[0], c.hosts[:3]
			n1.expect(n1.setting(totemKeys(change)...), api.Done)
			c.timeout = time.Minute
			for _, restarted := range [][]*host{members[2:], members} {
				for _, h := range restarted {
					h.crash()
				}
				c.world.RunFor(5 * time.Second)
				for _, h := range restarted {
					h.boot()
				}
				c.converge()
			}
		})
	}
}
