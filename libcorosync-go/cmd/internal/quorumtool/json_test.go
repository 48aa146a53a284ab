package quorumtool

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tooltest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// withDevice has all flags, and a device that tells something different of each node.
func withDevice() *tooltest.Daemon {
	d := daemon()
	const device = votequorum.QdeviceRegistered | votequorum.QdeviceAlive
	for id, flags := range map[uint32]uint32{
		1: device | votequorum.HasExtraInfo | votequorum.TwoNode | votequorum.Quorate | votequorum.WaitForAll |
			votequorum.LastManStanding | votequorum.AutoTieBreaker | votequorum.AllowDownscale | votequorum.QdeviceCastVote,
		4000000000: device | votequorum.HasExtraInfo | votequorum.QdeviceMasterWins,
		3:          device,
	} {
		info := d.Votes[id]
		info.Flags, info.QdeviceVotes, info.QdeviceName = flags, 2, []byte("Qdevice")
		d.Votes[id] = info
	}
	d.Extra = map[uint32]string{1: "disk <ok> \u00e4\x00", 4000000000: "\x01\xff"}
	return d
}

func TestJSON(t *testing.T) {
	// Another provider than votequorum knows no votes.
	other := daemon()
	other.Local = 3
	other.Keys["quorum.provider"] = cmap.Of("corosync_ykd")
	var outputs []string
	for _, test := range []struct {
		daemon     *tooltest.Daemon
		line, file string
	}{
		{withDevice(), "quorumtool -s --output json", "status.json"},
		{daemon(), "quorumtool --output=json -laHpo n", "nodes.json"},
		{other, "quorumtool --output json", "other.json"},
	} {
		r := test.daemon.Run(start, test.line, "")
		if r.Code != 0 || r.Stderr != "" {
			t.Errorf("%s: %+v", test.line, r)
		}
		tooltest.Golden(t, test.file, r.Stdout)
		outputs = append(outputs, r.Stdout)
	}
	tooltest.Documented(t, "corosync-quorumtool -s, -m and -l", outputs...)

	var line bytes.Buffer
	if err := json.Compact(&line, []byte(outputs[0])); err != nil {
		t.Fatal(err)
	}
	if got := watch(withDevice(), "-m --output json", 1); got != line.String()+"\n" {
		t.Errorf("-m: %s", got)
	}
}

func TestJSONWatch(t *testing.T) {
	d := withDevice()
	d.Extra[3] = "" // it was taken away
	got := watch(d, "-W qx --output json", 4)
	want := `{"event":"quorum","quorate":true}
{"event":"extra_info","node":1,"extra_info":"disk <ok> ä"}
{"event":"extra_info","node":4000000000,"extra_info":{"base64":"Af8="}}
{"event":"extra_info","node":3,"extra_info":null}
`
	if got != want {
		t.Errorf("%s", got)
	}
	tooltest.Documented(t, "corosync-quorumtool -W", got)
}

// What is no document goes to standard error, and the exit code is that of the text.
func TestJSONFailures(t *testing.T) {
	lost := daemon()
	lost.Quorate = false
	if r := lost.Run(start, "quorumtool -s --output json", ""); r.Code != 2 || !strings.Contains(r.Stdout, `"quorate": false`) || r.Stderr != "" {
		t.Errorf("%+v", r)
	}
	unknown := daemon()
	delete(unknown.Votes, 3)
	if r := unknown.Run(start, "quorumtool -l --output json", ""); r.Code != 0 || !json.Valid([]byte(r.Stdout)) ||
		r.Stderr != "Unable to get node 3 info\n" {
		t.Errorf("%+v", r)
	}
	free := daemon()
	free.Type = quorum.Free
	refused := daemon()
	refused.Refuse = map[string][]cserr.Error{"cmap": {cserr.Library}}
	for _, test := range []struct {
		daemon *tooltest.Daemon
		line   string
		want   tooltest.Result
	}{
		{free, "quorumtool -W q --output json", tooltest.Result{Stderr: "\nQuorum is not configured - cannot monitor\n", Code: 1}},
		{refused, "quorumtool --output json", tooltest.Result{Stderr: "Cannot initialize CMAP service\n", Code: 1}},
		{daemon(), "quorumtool -e 5 --output json", tooltest.Result{}},
		{daemon(), "quorumtool --output xml", tooltest.Result{Stderr: "--output must be text or json, not \"xml\"\n", Code: 1}},
	} {
		if r := test.daemon.Run(start, test.line, ""); r != test.want {
			t.Errorf("%s: %+v", test.line, r)
		}
	}
	if r := daemon().Run(start, "quorumtool -s --output json --output text", ""); r != daemon().Run(start, "quorumtool -s", "") {
		t.Errorf("%+v", r)
	}
}
