package config

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

const withQuorumDisk = `<?xml version="1.0"?>
<cluster name="alpha" config_version="3">
  <clusternodes>
    <clusternode name="n1" nodeid="1"><fence><method name="1"><device name="ipmi" passwd="secret"/></method></fence></clusternode>
    <clusternode name="n2" nodeid="2" votes="1"/>
    <clusternode name="n3" nodeid="3"/>
  </clusternodes>
  <totem token="21000" key="secret"/>
  <quorumd interval="1" tko="10" label="alpha">
    <heuristic program="ping -c1 -w1 10.0.0.254" score="1"/>
    <heuristic program="[ -f /quorum ] &amp;&amp; true"/>
  </quorumd>
  <fencedevices><fencedevice name="ipmi" agent="fence_ipmilan" passwd="secret"/></fencedevices>
</cluster>
`

func wantKeys(t *testing.T, m *icmap.Map, want map[string]string) {
	t.Helper()
	all := dump(m)
	for key, value := range want {
		if _, got, _ := strings.Cut(all[key], ") = "); got != value {
			t.Errorf("%s is %q, want %q", key, got, value)
		}
	}
}

func TestQuorumdVotesAndTimeout(t *testing.T) {
	for _, x := range []struct{ cman, more, expected, votes, timeout string }{
		{"", `<quorumd label="a"/>`, "3", "1", "10000"},
		{`two_node="0" expected_votes="3"`, `<quorumd device="/dev/sdb" votes="1"/>`, "3", "1", "10000"},
		{`expected_votes="2"`, `<quorumd label="a" votes=" 3 "/>`, "5", "3", "10000"},
		{`expected_votes="7"`, `<quorumd label="a" votes="0"/>`, "7", "0", "10000"},
		{"", `<totem token="54000"/><quorumd label="a"/>`, "3", "1", "54000"},
		{`quorum_dev_poll="21000"`, `<totem token="54000"/><quorumd label="a"/>`, "3", "1", "21000"},
		{`two_node="1" expected_votes="1"`, `<quorumd/>`, "", "", ""},
	} {
		t.Run(x.cman+x.more, func(t *testing.T) {
			m, _, err := readCluster(clusterText(x.cman, x.more))
			if err != nil {
				t.Fatal(err)
			}
			wantKeys(t, m, map[string]string{"quorum.expected_votes": x.expected, "quorum.device.votes": x.votes, "quorum.device.timeout": x.timeout})
		})
	}
}

func TestQuorumdErrors(t *testing.T) {
	const disk = `<quorumd label="a"/>`
	for _, x := range []struct{ text, want string }{
		{clusterText("", `<quorumd votes="1"/>`), "3: <quorumd>: the attribute device or label is missing"},
		{clusterText(`two_node="1"`, disk), `3: <quorumd>: a quorum disk cannot be combined with two_node="1"`},
		{clusterText("", disk+`<quorum><device model="net"/></quorum>`), "3: <quorumd>: a quorum disk cannot be combined with another quorum device"},
		{clusterText("", `<quorumd label="a" votes="-1"/>`), `3: <quorumd>: the attribute votes must be an integer from 0 to 4294967295, but is "-1"`},
		{clusterText(`quorum_dev_poll="10s"`, disk), "2: <cman>: the attribute quorum_dev_poll must be an integer"},
		{clusterText(`cluster_id="one"`, ""), "2: <cman>: the attribute cluster_id must be an integer"},
		{strings.Replace(clusterText("", disk), `nodeid="1"`, `nodeid="1" votes="2"`, 1), "3: <quorumd>: the attribute votes is required"},
		{strings.Replace(clusterText("", `<quorumd label="a" votes="1"/>`), `nodeid="1"`, `nodeid="1" votes="0"`, 1),
			"3: <quorumd>: a quorum disk with votes needs at least two votes of nodes"},
		{clusterText("", `<quorumd label="a"><heuristic program="`+strings.Repeat("x", 256)+`"/></quorumd>`),
			"3: <heuristic>: the attribute program has 256 bytes, but qdiskd can read at most 255"},
	} {
		_, _, err := readCluster(x.text)
		if err == nil || !strings.HasPrefix(err.Error(), "parser error: /etc/cluster/cluster.conf:"+x.want) {
			t.Errorf("%s\n%v\nwant %s", x.text, err, x.want)
		}
	}
}

func TestQuorumdPublishesItsSettings(t *testing.T) {
	text := strings.Replace(withQuorumDisk, `key="secret"`, `key="`+strings.Repeat("secret", 30)+`"`, 1)
	m, c, err := readCluster(text)
	if err != nil {
		t.Fatal(err)
	}
	wantKeys(t, m, map[string]string{
		"quorum.device.model":                         "qdisk",
		"quorum.device.votes":                         "2",
		"quorum.expected_votes":                       "5",
		"cluster.config_version":                      "3",
		"cluster.totem.token":                         "21000",
		"cluster.quorumd.tko":                         "10",
		"cluster.quorumd.heuristic.score":             "1",
		"cluster.quorumd.heuristic:0002.program":      "[ -f /quorum ] && true",
		"cluster.clusternodes.clusternode:0003.name":  "n3",
		"cluster.clusternodes.clusternode:0002.votes": "1",
	})
	for key, line := range dump(m) {
		if strings.HasPrefix(key, "cluster.") && strings.Contains(line, "secret") {
			t.Errorf("a secret is published: %s", line)
		}
		if strings.HasPrefix(key, "cluster.quorumd.") && !icmap.IsForRoot(key) {
			t.Errorf("any client may write %s", key)
		}
	}

	// A reload removes what the file no longer has, but no key of an application.
	if err := m.SetString("cluster.application", "kept"); err != nil {
		t.Fatal(err)
	}
	text = strings.Replace(text, `<heuristic program="ping -c1 -w1 10.0.0.254" score="1"/>`, "", 1)
	if _, err := Prepare(ClusterConf.Read, "/etc/cluster/cluster.conf", clusterEnv(text)).Commit(m, c, logsys.Discard(), nil); err != nil {
		t.Fatal(err)
	}
	wantKeys(t, m, map[string]string{
		"cluster.quorumd.heuristic.program": "[ -f /quorum ] && true", "cluster.quorumd.heuristic.score": "",
		"cluster.quorumd.heuristic:0002.program": "", "cluster.application": "kept",
	})
}
