//go:build system

package netns

import (
	"strings"
	"testing"
)

func TestRefusedReloadKeepsKeys(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 2, GoDaemon(t).Path)
	ring := o.UpAndFormed(patience)
	before := o.configKeys()
	for reason, edit := range map[string][]string{
		"different address": {o.Node(2).IP(0), "10.77.0.99"},
		"token timeout":     {"token: 3000", "token: 5"},
		"closing brace":     {"nodelist {", "nodelist {\nnode {"},
		"sctp": { // refused by the transport, after validation
			"version: 2", "version: 2\ninterface {\nlinknumber: 1\nknet_transport: sctp\n}",
			"name: n1", "name: n1\nring1_addr: 10.77.1.1", "name: n2", "name: n2\nring1_addr: 10.77.1.2",
		},
	} {
		o.edit(append(edit, "to_logfile: yes", "")...)
		o.expect(7, "ERROR from reload|"+reason, o.cfgtool, "-R")
		if after := o.configKeys(); after != before {
			t.Errorf("%s: the keys were\n%s\nand are\n%s", reason, before, after)
		}
	}
	o.expect(0, "done: ", o.cfgtool, "--replace")
	if now := o.WaitRing(patience); now != ring {
		t.Errorf("the ring changed from %s to %s", ring, now)
	}
}

func TestUpgradeAfterRefusedReloadInRelease(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 2, releasedDaemonPath(t))
	o.UpAndFormed(patience)
	o.WaitQuorate(patience, true)
	nodelist := o.n.Exec(o.cmapctl, "nodelist.")
	o.edit("token: 3000", "token: 5", "name: n2", "", "timestamp: hires", "")
	o.expect(7, "Could not reload", o.cfgtool, "-R")
	o.expect(0, "done: ", o.cfgtool, "--replace", GoDaemon(t).Path)
	o.expect(0, nodelist, o.cmapctl, "nodelist.")
	o.WaitQuorate(patience, true)
	o.edit()
	o.expect(0, "Reloading", o.cfgtool, "--refresh")
	o.expect(0, "hires", o.cmapctl, "logging.timestamp")

	// After a downgrade, the tool must not wait for a dry run that the daemon does not have.
	o.expect(0, "done: ", o.cfgtool, "--replace", o.daemon)
	o.expect(0, "done: |Reloading", o.cfgtool, "--refresh")
}

func TestRefresh(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 2, GoDaemon(t).Path)
	o.UpAndFormed(patience)
	refresh := []string{"sh", "-c", `"$0" --refresh 2>/dev/null`, o.cfgtool} // as in the unit
	o.expect(0, "done: process|needs no reload", refresh...)
	o.edit("cluster_name: lab", "cluster_name: other")
	o.expect(0, "need a restart: totem.cluster_name", refresh...)
	o.edit("token: 3000", "token: 5")
	o.expect(1, "done: process|token timeout", refresh...)
	o.install("/bin/false", o.daemon)
	o.expect(1, "exit status 1|token timeout", refresh...)
	if strings.Contains(o.Node(2).ReadLog(), "reload requested") {
		t.Error("an unchanged or refused file made another node reload")
	}

	o.edit("token: 3000", "token: 4000")
	o.expect(1, "exit status 1|Done", refresh...)
	o.expect(0, "= 4000", o.cmapctl, "runtime.config.totem.token")
	o.Node(2).WaitLog("reload requested", 0, patience)
	o.install(GoDaemon(t).Path, o.daemon)
	o.edit("token: 3000", "token: 5000")
	o.expect(0, "done: process|Done", refresh...)
	o.expect(0, "= 5000", o.cmapctl, "runtime.config.totem.token")
}

func TestReplaceIgnoresPendingEdits(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 1, GoDaemon(t).Path)
	o.Opt.Totem = []KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}}
	o.edit()
	o.writeEtc("authkey", strings.Repeat("a", 256))
	o.UpAndFormed(patience)
	for name, text := range map[string]string{
		"corosync.conf": strings.Replace(o.Opt.Conf(), "token: 3000", "token: 4000", 1),
		"uidgid.d/user": "uidgid {\nuid: 33\n}\n",
		"authkey":       strings.Repeat("b", 256),
	} {
		before := o.configKeys()
		o.writeEtc(name, text)
		o.expect(0, "done: ", o.cfgtool, "--replace")
		if after := o.configKeys(); after != before {
			t.Errorf("%s: the keys were\n%s\nand are\n%s", name, before, after)
		}
		o.expect(0, "Reloading", o.cfgtool, "--refresh") // so the edit was still pending
		o.expect(0, "needs no reload", o.cfgtool, "--refresh")
	}
}
