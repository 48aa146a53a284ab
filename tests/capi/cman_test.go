//go:build cluster

package capi

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// cmanFunctions are the exports of libcman.so.3 in cluster 3.1.8, without their prefix.
const cmanFunctions = "admin_init barrier_change barrier_delete barrier_register barrier_wait dispatch end_recv_data finish get_cluster " +
	"get_disallowed_nodes get_extra_info get_fd get_fenceinfo get_node get_node_addrs get_node_count get_node_extra get_nodes " +
	"get_quorum_device get_subsys_count get_version getprivdata init is_active is_listening is_quorate kill_node leave_cluster " +
	"node_fenced poll_quorum_device register_quorum_device replyto_shutdown send_data set_debuglog set_dirty set_expected_votes " +
	"set_version set_votes setprivdata shutdown start_confchg start_notification start_recv_data stop_confchg stop_notification " +
	"unregister_quorum_device update_quorum_device"

func TestCmanSymbols(t *testing.T) {
	library := filepath.Join(needLibraries(t), "libcman.so.3")
	checkSoname(t, library)
	want := strings.Fields("cman_" + strings.ReplaceAll(cmanFunctions, " ", " cman_"))
	if got := functions(t, library); !slices.Equal(got, want) {
		t.Errorf("the library exports %v, want %v", got, want)
	}
	for symbol, version := range exported(t, library) {
		if version != "" {
			t.Errorf("%s has the version %q, but the original has none", symbol, version)
		}
	}
}

// documentedENOSYS returns the functions in the first column of the table in docs/cman.md.
func documentedENOSYS(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/cman.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## Calls that fail with ENOSYS")
	section, _, _ = strings.Cut(section, "\n## ")
	var names []string
	for _, cell := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1) {
		names = append(names, regexp.MustCompile(`cman_\w+`).FindAllString(cell, -1)...)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestCmanErrors(t *testing.T) {
	t.Parallel()
	c := newCmanCluster(t, 1, `<cman cluster_id="4711"/>`)
	p := c.client(1, "")
	p.want("init", "ECONNREFUSED")
	c.Start()
	p.until("admin", "0")
	p.want("cluster", "alpha id=4711 6.2.0 config=7")
	_, sequence, _ := strings.Cut(c.WaitRing(cmanPatience), ".")
	generation, err := strconv.ParseUint(sequence, 16, 32)
	if err != nil {
		t.Fatal(err)
	}
	p.want("generation", strconv.FormatUint(generation, 10))

	// The client calls all functions but the two that open a handle.
	all := len(strings.Fields(cmanFunctions)) - 2
	unsupported := documentedENOSYS(t)
	open := p.ask("descriptors")
	p.want("enosys", fmt.Sprintf("%s of %d", unsupported, all-2))
	p.want("shutdown 2", "ENOSYS")
	p.want("leave 3", "ENOSYS")
	for _, handle := range []string{"null", "garbage", "finished"} {
		p.want("accepting-"+handle, fmt.Sprintf("%s of %d", unsupported, all))
	}
	p.want("eperm", fmt.Sprintf("cman_kill_node cman_poll_quorum_device cman_register_quorum_device cman_set_expected_votes cman_set_version "+
		"cman_set_votes cman_unregister_quorum_device cman_update_quorum_device cman_leave_cluster cman_shutdown of %d", all))
	p.want("descriptors", open)
	p.until("connections", "4")
	p.want("nodes 0", "EINVAL")
	p.want("links 100", "EINVAL")
	p.want("register /dev/sdb 1", "EINVAL") // the configuration has no quorum disk

	q := c.client(1, "init")
	q.want("bind 11", "0")
	q.want("send last 11 1", "0")
	q.want("finish-in-callback", "1")
	q.events("'last' from 1:11")
	q.want("active", "EINVAL")

	p.want("notify 1", "0")
	p.want("idle", "1")
	p.want("reload", "0")
	p.want("block", "CONFIG_UPDATE 7")
	p.want("idle", "1")
	c.Node(1).Kill()
	p.events("EHOSTDOWN")
	for _, command := range []string{"block", "active", "nodes 3", "cluster", "votes", "device", "poll 1", "bind 11", "send x 11 0", "notify 1"} {
		p.want(command, "EHOSTDOWN")
	}
	p.want("finish", "0")
}

func TestCmanMembership(t *testing.T) {
	t.Parallel()
	c := newCmanCluster(t, 3, "")
	n := c.form(1, 2)
	n[1].until("votes", "members=2 total=2 expected=3 quorum=2 quorate=1")
	n[1].want("active", "1")
	n[1].want("cluster", "alpha id=3169 6.2.0 config=7")
	n[1].want("count", "3")
	n[1].want("nodes 9", "[1 M 1 @1 @1][2 M 1 @2 @2][3 X 0 @3 @3]")
	n[1].want("nodes 1", "[1 M 1 @1 @1]")
	n[2].want("node 0", "[2 M 1 @2 @2]")
	n[2].want("named @1", "[1 M 1 @1 @1]")
	n[2].want("named stranger", "ENOENT")
	n[2].want("node 9", "ENOENT")
	n[2].want("node -1", "ENOENT")
	n[2].want("addresses 1 8", "2 @1 @1b")
	n[2].want("addresses 0 1", "2 @2")
	n[2].want("links 4096", "255.255.255.255 255.255.255.255 @2 @2b ports")
	n[2].want("extra 1", "id=1 state=2 votes=1")
	n[2].want("extra 3", "id=3 state=3 votes=1")
	n[2].want("extra 9", "EINVAL")

	n[1].want("notify 1", "0")
	n[1].want("confchg 1", "0")
	c.Start(3)
	n[1].events("members=1,2,3 left= joined=3", "STATECHANGE 1")

	c.configure(8, "")
	n[2].want("reload", "0")
	n[1].events("CONFIG_UPDATE 8")

	n[2].want("set-votes 2 0", "0")
	n[1].until("extra 2", "id=2 state=2 votes=2")
	n[1].want("set-votes 1 2", "0")
	n[1].until("extra 2", "id=2 state=2 votes=1")
	n[1].want("set-expected 1", "EINVAL")
	n[1].want("set-expected 3", "0")
	n[1].until("votes", "members=3 total=3 expected=3 quorum=2 quorate=1")

	n[2].want("kill 3", "0")
	n[1].events("members=1,2 left=3 joined=", "STATECHANGE 1")
	n[1].want("node 3", "[3 X 1 @3 @3]")
	n[2].want("kill 3", "EINVAL")

	voter := c.client(2, "init")
	voter.want("notify 1", "0")
	for _, attempt := range []struct{ command, event, result string }{
		{"shutdown 0", "TRY_SHUTDOWN 0", "EBUSY"}, {"leave 0", "TRY_SHUTDOWN 0", "EBUSY"}, {"shutdown 1", "TRY_SHUTDOWN 1", "0"},
	} {
		n[2].send(attempt.command)
		voter.events(attempt.event)
		voter.send("reply 0")
		if got := n[2].answer(); got != attempt.result {
			t.Fatalf("%s with a veto: %s, want %s", attempt.command, got, attempt.result)
		}
		voter.answer() // the daemon may exit before it responds
	}
	n[2].events("EHOSTDOWN")
	n[1].want("confchg 0", "0")
	n[1].events("STATECHANGE 0")
	n[1].until("votes", "members=1 total=1 expected=3 quorum=2 quorate=0")

	// A client that has stopped its notifications is not asked.
	n[1].want("notify 0", "0")
	c.client(1, "admin").want("shutdown 0", "0")
	n[1].events("EHOSTDOWN")
}

func TestCmanMessages(t *testing.T) {
	t.Parallel()
	c := newCmanCluster(t, 3, "")
	n := c.form(1, 2, 3)
	n[1].want("bind 0", "EINVAL")
	n[1].want("send nowhere 0 0", "EINVAL")
	n[1].want("bind 178", "0")
	n[1].want("notify 1", "0")
	n[1].want("listening 0 178", "1")
	n[1].want("listening 2 178", "0")
	n[1].want("listening 9 178", "ENOENT")
	n[1].want("bind 179", "EADDRINUSE")
	n[1].want("second bind 178", "EADDRINUSE")
	n[2].want("bind 178", "0")
	n[1].events("PORTOPENED 178")
	n[1].want("listening 2 178", "1")
	n[1].want("links 4096", "255.255.255.255 255.255.255.255 @1 @1b ports 178")
	c.client(2, "init").want("bind 178", "EADDRINUSE") // node 1 must see no event of it

	n[1].want("send one 178 2", "0")
	n[1].want("send all 0 0", "0")
	n[2].events("'one' from 1:178", "'all' from 1:178")
	n[1].events("'all' from 1:178")

	// Senders that have not bound the port.
	n[3].want("send unbound 178 1", "0")
	n[1].events("'unbound' from 3:0")
	n[3].want("bind 12", "0")
	n[3].want("send first 178 1", "0")
	n[3].want("send second 178 1", "0")
	n[1].events("'first' from 3:12", "'second' from 3:12")
	n[1].want("second sibling 178", "0")
	n[1].events("'sibling' from 1:0")
	n[2].events("'sibling' from 1:0")

	n[3].want("send later 12 3", "0")
	n[3].want("pending", "1")
	n[3].want("ignore-data", "0")
	n[3].events("'later' from 3:12")
	n[3].want("threads 200", "400")

	n[2].want("unbind", "0")
	n[1].events("PORTCLOSED 178")
	n[1].want("listening 2 178", "0")
	n[2].want("bind 178", "0")
	n[1].events("PORTOPENED 178")
	c.Node(2).Stop()
	n[1].until("listening 2 178", "ENOTCONN")
}

func TestCmanQuorumDevice(t *testing.T) {
	t.Parallel()
	const disk = `<quorumd device="/dev/sdb"/>`
	c := newCmanCluster(t, 3, `<cman quorum_dev_poll="600000"/>`+disk)
	n := c.form(1, 2, 3)
	const without, with = "members=3 total=3 expected=5 quorum=3 quorate=1", "members=3 total=5 expected=5 quorum=3 quorate=1"
	n[1].until("votes", without)
	n[1].want("device", "ENOENT")
	n[1].want("poll 1", "EINVAL")
	n[1].want("register /dev/sdb 1", "EINVAL")
	n[1].want("register /dev/sdb 2", "0")
	n[1].want("register /dev/sdx 2", "EBUSY")
	n[1].want("device", "/dev/sdb state=3 votes=2")
	n[1].want("poll 1", "0")
	n[1].until("votes", with)
	n[1].want("nodes 9", "[1 M 1 @1 @1][2 M 1 @2 @2][3 M 1 @3 @3][0 M 0 /dev/sdb -]")
	n[1].want("unregister", "EBUSY")

	// The disk may have another path on each node, and with master_wins, other votes.
	n[2].want("register /dev/sdc 0", "0")
	n[2].want("poll 1", "0")
	n[2].until("device", "/dev/sdc state=2 votes=0")
	n[2].want("votes", without)
	n[2].want("update /dev/sdd 2", "0")
	n[2].want("poll 1", "0")
	n[2].until("votes", with)
	n[2].want("register /dev/sdd 0", "0")
	n[2].until("votes", without)
	n[2].want("unregister", "0")
	n[2].until("device", "ENOENT")

	// The registration outlives the handle and a live upgrade.
	n[1].want("finish", "0")
	n[1].want("admin", "0")
	n[1].want("notify 1", "0")
	c.Node(1).Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--replace")
	n[1].want("device", "/dev/sdb state=2 votes=2")

	// The vote lasts through membership changes without a poll.
	c.Node(3).Kill()
	n[1].events("STATECHANGE 1")
	c.Node(2).Kill()
	n[1].events("STATECHANGE 1")
	n[1].until("votes", "members=1 total=3 expected=5 quorum=3 quorate=1")
	n[1].want("poll 0", "0")
	n[1].events("STATECHANGE 0")

	// The votes of a device that stops polling expire.
	c.configure(8, `<cman quorum_dev_poll="500"/>`+disk)
	n[1].want("reload", "0")
	n[1].events("CONFIG_UPDATE 8")
	n[1].want("poll 1", "0")
	n[1].events("STATECHANGE 1", "STATECHANGE 0")
	n[1].want("device", "/dev/sdb state=3 votes=2")
}

func TestCmanWithCorosyncConf(t *testing.T) {
	t.Parallel()
	c := &cmanCluster{t: t, libraries: needLibraries(t)}
	c.Cluster = netns.New(t, netns.Options{
		Listed: 2, Daemon: netns.GoDaemon(t), QuorumText: "device {\nmodel: qdisk\nvotes: 1\n}\n", Quorum: []netns.KV{{Key: "expected_votes", Value: "3"}},
	})
	p := c.form(1)[1]
	p.want("named n1", "[1 M 1 n1 @1]")
	p.want("count", "2")
	p.want("register /dev/sdb 1", "0")
	p.want("poll 1", "0")
	p.until("votes", "members=1 total=2 expected=3 quorum=2 quorate=1")
}
