package status

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// sampleIncidents is a history that fits a cluster: one incident for the missing nodes, and older ones of each kind.
func sampleIncidents(c *Cluster) (list []view.Incident) {
	ago := func(minutes int) *time.Time { t := noon.Add(-time.Duration(minutes) * time.Minute); return &t }
	missing := view.Incident{ID: 9, Kind: ipcmsg.IncidentMembership, Time: *ago(12), Outage: 8030, Cause: ipcmsg.CauseUnknown, Nodes: []uint32{}, Joined: []uint32{}}
	var ids []uint32
	for _, n := range c.Nodes {
		if !n.Member {
			ids, missing.Left = append(ids, n.ID), append(missing.Left, ipcmsg.Departure{Node: n.ID, Cause: ipcmsg.CauseUnknown})
		}
	}
	if len(ids) > 0 {
		missing.Summary, missing.Evidence = c.names(ids)+" left: cause unknown", []string{"No account from " + c.names(ids) + "."}
		if c.Node(ids[0]).LeftCause == ipcmsg.CauseDaemonCrash {
			missing.Outage, missing.Cause, missing.Summary = 4, ipcmsg.CauseDaemonCrash, c.names(ids)+" left: daemon crash"
			missing.Evidence = []string{"The crash notifier of " + c.names(ids) + " reported that the daemon process died."}
		}
		list = append(list, missing)
	}
	name, none := c.name(3), []ipcmsg.Departure{}
	return append(list,
		view.Incident{ID: 8, Kind: ipcmsg.IncidentNearMiss, Time: *ago(40), Outage: 2900, Cause: ipcmsg.CausePacketLoss, Nodes: []uint32{2}, Joined: []uint32{}, Left: none,
			Summary: "the token took 58% of its timeout: packet loss at " + c.name(2), Evidence: []string{"41 of 128 probes were lost at random."}},
		view.Incident{ID: 7, Kind: ipcmsg.IncidentMembership, Time: *ago(70), Outage: 12, Cause: ipcmsg.CauseJoin, Nodes: []uint32{3}, Joined: []uint32{3}, Left: none,
			Summary: name + " joined", Evidence: []string{}},
		view.Incident{ID: 6, Kind: ipcmsg.IncidentMembership, Time: *ago(90), Outage: 10890, Cause: ipcmsg.CausePause, Nodes: []uint32{3}, Joined: []uint32{},
			Left:    []ipcmsg.Departure{{Node: 3, Cause: ipcmsg.CausePause, Returned: ago(70)}},
			Summary: name + " left: host pause or CPU starvation on " + name, Evidence: []string{"The daemon of " + name + " did not run for about 20m0s."}})
}

func assessed(v []view.View) *Cluster {
	c := assemble(v, 1, noon)
	c.assess()
	return c
}

func ids(c *Cluster) (list []string) {
	for _, f := range c.active() {
		list = append(list, f.ID)
	}
	return list
}

// without removes the last node, which left for a cause some time ago.
func without(v []view.View, cause string, ago time.Duration) []view.View {
	last := len(v)
	for i := range v {
		v[i].Members = v[i].Members[:last-1]
		v[i].Keys[fmt.Sprintf("stats.knet.node%d.link0.connected", last)] = "0"
	}
	witness := v[last-2].Keys
	witness[fmt.Sprintf("stats.incidents.node%d.cause", last)] = cause
	witness[fmt.Sprintf("stats.incidents.node%d.left", last)] = fmt.Sprint(noon.Add(-ago).Unix())
	return v[:last-1]
}

func TestSeverityOfAMissingNode(t *testing.T) {
	for _, x := range []struct {
		cause string
		ago   time.Duration
		code  int
	}{
		{ipcmsg.CauseCleanStop, time.Minute, pluginOK}, {ipcmsg.CauseCleanStop, 2 * time.Hour, pluginWarning},
		{ipcmsg.CauseDaemonCrash, time.Minute, pluginCritical}, {ipcmsg.CauseUnknown, time.Minute, pluginCritical},
	} {
		var out strings.Builder
		c := assessed(without(healthy(), x.cause, x.ago))
		if code := pluginReport(&out, c, nil); code != x.code || !slices.Equal(ids(c), []string{"node-missing"}) || c.settled() {
			t.Errorf("%+v: %d %s", x, code, &out)
		}
	}
	if c := assessed(without(cluster(1, "a", "b"), ipcmsg.CauseCleanStop, 0)); c.Health != healthOK {
		t.Errorf("the peer of a two-node cluster was stopped: %+v", c.Findings)
	}
	for err, want := range map[error]int{errNotRunning: pluginCritical, errDenied: pluginUnknown, errors.New("a|b"): pluginUnknown} {
		var out strings.Builder
		if code := pluginReport(&out, nil, err); code != want || strings.Contains(out.String(), "|") {
			t.Errorf("%v: %d %s", err, code, &out)
		}
	}
}

func TestOnlyUnplannedChangesAreFlapping(t *testing.T) {
	for cause, want := range map[string]int{ipcmsg.CauseCleanStop: 0, ipcmsg.CausePause: 1} {
		c := assemble(healthy(), 1, noon)
		left := view.Incident{Kind: ipcmsg.IncidentMembership, Time: noon, Cause: cause, Left: []ipcmsg.Departure{{Node: 3, Cause: cause}}}
		if c.Incidents = slices.Repeat([]view.Incident{left}, 5); len(c.check()) != want {
			t.Errorf("%s: %+v", cause, c.check())
		}
	}
}

func TestMutes(t *testing.T) {
	for key, want := range map[string]string{"node-missing": healthOK, "node-missing.3": healthOK, "node-missing.2": severityCritical} {
		v := without(healthy(), ipcmsg.CauseDaemonCrash, 0)
		if v[0].Keys[ipcmsg.MutePrefix+key] = fmt.Sprint(noon.Unix() + 1); assessed(v).Health != want {
			t.Errorf("%s: %+v", key, assessed(v).Findings)
		}
		if v[0].Keys[ipcmsg.MutePrefix+key] = fmt.Sprint(noon.Unix()); assessed(v).Health != severityCritical {
			t.Errorf("%s has not expired", key)
		}
	}
}

// Behind 1:1 NAT each node lists its own private address. The order of the nodelist does not matter either.
func TestEquivalentSettings(t *testing.T) {
	v := healthy()
	for i := range v {
		for position := range v {
			v[i].Keys[fmt.Sprintf("nodelist.node.%d.ring0_addr", position)] = fmt.Sprint("192.0.2.", position)
		}
		v[i].Keys[fmt.Sprintf("nodelist.node.%d.ring0_addr", i)] = "10.0.0.1"
	}
	k := v[1].Keys
	k["nodelist.node.0.nodeid"], k["nodelist.node.0.name"], k["nodelist.node.2.nodeid"], k["nodelist.node.2.name"] = "3", "c", "1", "a"
	if c := assessed(v); len(c.Findings) > 0 {
		t.Errorf("%+v", c.Findings)
	}
	v[0].Keys["stats.knet.node2.link0.connected"] = "0"
	if got := ids(assessed(v)); !slices.Contains(got, "settings-differ") {
		t.Errorf("an address that does not work differs: %v", got)
	}
}

func TestOKToStop(t *testing.T) {
	keys := func(pairs ...string) func(*Cluster) {
		return func(c *Cluster) {
			for i := 0; i < len(pairs); i += 2 {
				c.Node(1).keys[pairs[i]] = pairs[i+1]
			}
		}
	}
	device := func(state string) func(*Cluster) {
		return func(c *Cluster) {
			c.Device, c.Expected, c.Needed, c.Nodes[0].Device, c.Nodes[1].Device = &QuorumDevice{Votes: 1}, 3, 2, state, state
		}
	}
	failed := func(durable string) func(*Cluster) {
		return func(c *Cluster) {
			for i, state := range []string{"running", "running", "failed"} {
				c.Nodes[i].keys["runtime.components.kv.state"], c.Nodes[i].keys["service.kv.durable"] = state, durable
			}
		}
	}
	tie := keys("runtime.votequorum.atb_type", "1", "runtime.votequorum.lowest_node_id", "1")
	for name, x := range map[string]struct {
		nodes  int
		stop   []uint32
		change func(*Cluster)
		refuse string
	}{
		"one of three":       {3, []uint32{1}, keys(), ""},
		"two of three":       {3, []uint32{1, 2}, keys(), "Only 1 of 3 votes"},
		"one is down":        {3, []uint32{1}, func(c *Cluster) { c.Nodes[2].Member = false }, "Only 1 of 3 votes"},
		"already down":       {3, []uint32{3}, func(c *Cluster) { c.Nodes[2].Member = false }, ""},
		"two_node":           {2, []uint32{1}, func(c *Cluster) { c.Needed = 1 }, ""},
		"device votes":       {2, []uint32{1}, device(deviceVoting), ""},
		"device is down":     {2, []uint32{1}, device(deviceNotVoting), "device is not voting"},
		"tie is won":         {2, []uint32{2}, tie, ""},
		"tie is lost":        {2, []uint32{1}, tie, "Only 1 of 2 votes"},
		"custom provider":    {3, []uint32{1}, func(c *Cluster) { c.Expected = 0 }, "cannot be predicted"},
		"last replica":       {3, []uint32{1}, keys("runtime.components.kv.state", "running"), "its state would be lost"},
		"failed on disk":     {3, []uint32{1}, failed("yes"), "half of its 3 replicas"},
		"failed in memory":   {3, []uint32{1}, failed("no"), ""},
		"ephemeral service":  {3, []uint32{1}, keys("runtime.components.openais_lck.state", "running"), ""},
		"replica of another": {3, []uint32{2}, keys("runtime.components.kv.state", "running"), ""},
	} {
		c := assemble(cluster(1, []string{"a", "b", "c"}[:x.nodes]...), 1, noon)
		c.Expected, c.Needed, c.Node(1).keys["quorum.provider"] = uint32(x.nodes), 2, "corosync_votequorum"
		for _, n := range c.Nodes {
			n.Votes = 1
		}
		x.change(c)
		if v := c.okToStop(failureSet{nodes: x.stop}); v.OK != (x.refuse == "") || !strings.Contains(strings.Join(v.Reasons, " "), x.refuse) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

// In a terminal of 80x24 all findings are on the first screen, and data that could not be refreshed say so.
func TestSmallTerminal(t *testing.T) {
	var names []string
	for i := range 32 {
		names = append(names, fmt.Sprintf("node-%d.cluster.example.org", i))
	}
	v := without(cluster(2, names...), ipcmsg.CauseDaemonCrash, 0)
	v[0].Keys["stats.knet.node2.link1.connected"], v[4].Keys["totem.token"] = "0", "9000"
	c := assessed(v)
	var model tea.Model = screen{}
	model, _ = model.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
	model, _ = model.Update(seen{c: c})
	text := model.View().Content
	lines := strings.Split(text, "\n")
	if len(lines) > 24 || slices.ContainsFunc(lines, func(l string) bool { return ansi.StringWidth(l) > 80 }) || len(c.Findings) != 3 {
		t.Fatalf("%d findings:\n%s", len(c.Findings), text)
	}
	for _, f := range c.Findings {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), f.What) {
			t.Errorf("%q is not visible in\n%s", f.What, text)
		}
	}
	if model, _ = model.Update(seen{err: errNotRunning}); !strings.Contains(model.View().Content, "STALE") {
		t.Errorf("stale data are not marked:\n%s", model.View().Content)
	}
}
