package health

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func hostWith(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for file, text := range files {
		path := filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestQuorumAdviceFollowsFencing(t *testing.T) {
	const cibFile, device = "var/lib/pacemaker/cib/cib.xml", `<primitive class="stonith" type="fence_ipmilan"/>`
	const sbdDevice = `<primitive class="stonith" type="fence_sbd"/>`
	type files = map[string]string
	for name, x := range map[string]struct {
		files  files
		fenced bool
	}{
		"nothing":             {nil, false},
		"Proxmox VE":          {files{"etc/pve/x": "", "etc/corosync/fence.conf": "device {"}, false},
		"watchdog-only sbd":   {files{"run/sbd.pid": "", "etc/default/sbd": "#SBD_DEVICE=/dev/a\nSBD_DEVICE=\"\"", cibFile: device}, false},
		"sbd with a disk":     {files{"run/sbd.pid": "", "etc/default/sbd": `SBD_DEVICE="/dev/a"`, cibFile: sbdDevice}, true},
		"sbd is not enabled":  {files{"etc/default/sbd": `SBD_DEVICE="/dev/a"`, cibFile: sbdDevice}, false},
		"fence_dummy":         {files{cibFile: `<primitive class="stonith" type="fence_dummy"/>`}, false},
		"unused disk":         {files{"run/sbd.pid": "", "etc/default/sbd": `SBD_DEVICE="/dev/a"`}, false},
		"fencing disabled":    {files{cibFile: `<nvpair value="False" name="stonith-enabled"/>` + device}, false},
		"fence_watchdog":      {files{cibFile: `<primitive class="stonith" type="fence_watchdog"/>`}, false},
		"fence_kdump":         {files{cibFile: `<primitive class="stonith" type="fence_kdump"/>`}, false},
		"stopped device":      {files{cibFile: `<primitive class="stonith" type="fence_apc"><nvpair name="target-role" value="Stopped"/></primitive>`}, false},
		"stopped resource":    {files{cibFile: device + `<primitive class="ocf"><nvpair name="target-role" value="Stopped"/></primitive>`}, true},
		"fencing service":     {files{"etc/corosync/fence.conf": "device {", cibFile: "<cib><dama"}, true},
		"service, but not HA": {files{"etc/corosync/fence.conf": "device {", cibFile: `<primitive class="ocf"/>`}, false},
		"dlm_controld":        {files{"etc/dlm/dlm.conf": "device a fence_apc"}, true},
	} {
		root := hostWith(t, x.files)
		reports := func(id, advice string, nodes int, options ...string) bool {
			cfg := &config.Config{Nodes: slices.Repeat([]config.Node{{Votes: 1}}, nodes), Quorum: config.Quorum{Provider: config.Votequorum}}
			db := icmap.New()
			_ = db.SetString(ipcmsg.FenceKey, "")
			for _, option := range options {
				_ = db.SetUint8("quorum."+option, 1)
			}
			return slices.ContainsFunc(examine(cfg, db, root), func(f finding) bool { return f.id == id && strings.Contains(f.do, advice) })
		}
		if reports("even-votes", "set two_node", 2) != x.fenced || reports("even-votes", "two_node", 4) {
			t.Errorf("%s: wrong advice on two_node", name)
		}
		for option, nodes := range map[string]int{"two_node": 2, "last_man_standing": 5, "allow_downscale": 3} {
			if reports("unsafe-quorum", option, nodes, option) == x.fenced {
				t.Errorf("%s: wrong verdict on %s", name, option)
			}
		}
		if reports("unsafe-quorum", "", 2, "two_node", "auto_tie_breaker") {
			t.Errorf("%s: the tie breaker disables two_node", name)
		}
	}
}

func TestVoteAdviceOnProxmox(t *testing.T) {
	for _, x := range []struct {
		nodes   []config.Node
		twoNode uint8
		want    string
	}{
		{[]config.Node{{Votes: 2}, {Votes: 1}, {Votes: 1}}, 0, `^Add a node\. Do not force`},
		{[]config.Node{{Votes: 1}, {Votes: 1}}, 0, `^Add a node, or a quorum device`},
		{[]config.Node{{Votes: 1}, {Votes: 1}}, 1, `^Disarm HA first.*remove two_node`},
	} {
		db := icmap.New()
		_ = db.SetUint8("quorum.two_node", x.twoNode)
		got := examineVotes(&config.Config{Nodes: x.nodes, Quorum: config.Quorum{Provider: config.Votequorum}}, db, &stack{proxmox: true})
		if len(got) != 1 || !regexp.MustCompile(x.want).MatchString(got[0].do) {
			t.Errorf("%+v: %v", x, got)
		}
	}
}

func TestDeviceAlgorithmOnProxmox(t *testing.T) {
	for _, x := range []struct {
		nodes     int
		algorithm string
		proxmox   bool
		want      string
	}{
		{3, "lms", true, `qdevice remove\.]`},
		{4, "lms", true, "qdevice remove.*ffsplit"},
		{2, "lms", true, `^\[]`},
		{4, "ffsplit", true, `^\[]`},
		{3, "lms", false, `^\[]`},
	} {
		cfg := &config.Config{Nodes: make([]config.Node, x.nodes), Quorum: config.Quorum{Provider: config.Votequorum, Device: "net"}}
		db := icmap.New()
		_ = db.SetString("quorum.device.net.algorithm", x.algorithm)
		if got := fmt.Sprint(examineVotes(cfg, db, &stack{proxmox: x.proxmox})); !regexp.MustCompile(x.want).MatchString(got) {
			t.Errorf("%+v: %s", x, got)
		}
	}
}

func TestWatchdogLimits(t *testing.T) {
	proxmox, sbd := &stack{proxmox: true}, &stack{sbdTimeout: 15 * time.Second}
	for i, x := range []struct {
		host   *stack
		token  uint32
		device time.Duration
		want   string
	}{
		{proxmox, 13400, 0, `\[]`}, // 18 nodes
		{proxmox, 14050, 0, "60 s HA watchdog"},
		{proxmox, 3000, defaultSyncTimeout, `\[]`},
		{proxmox, 10000, defaultSyncTimeout, "sync_timeout adds 30s"},
		{sbd, 3000, 0, `\[]`},
		{sbd, 3000, defaultSyncTimeout, "stonith-watchdog-timeout.* 84.*SBD_WATCHDOG_TIMEOUT.* 42.*no-quorum-policy=suicide.*ok-to-stop"},
	} {
		list := examineWatchdog(&config.Params{TokenMs: x.token, ConsensusMs: x.token * 6 / 5}, x.device, x.host)
		if got := fmt.Sprint(x.host.withPrecautions(list)); !regexp.MustCompile(x.want).MatchString(got) {
			t.Errorf("case %d: %s lacks %q", i, got, x.want)
		}
	}
}

func TestProxmoxDisarmsBeforeStoppingAllNodes(t *testing.T) {
	cfg := &config.Config{Nodes: make([]config.Node, 3)}
	cfg.Links[0].Configured = true
	if got := fmt.Sprint(examine(cfg, icmap.New(), hostWith(t, map[string]string{"etc/pve/x": ""}))); !strings.Contains(got, "Disarm HA") {
		t.Error(got)
	}
}

func TestPacemakerWaitsForTheReset(t *testing.T) {
	for value, short := range map[string]bool{"15": true, "22s": true, "20000msec": true, "30": false, "1 min": false, "-1": false, "0": false} {
		s := readStack(hostWith(t, map[string]string{
			"run/sbd.pid": "", "etc/default/sbd": "SBD_WATCHDOG_TIMEOUT=15",
			"var/lib/pacemaker/cib/cib.xml": `<nvpair name="stonith-watchdog-timeout" value="` + value + `"/>`,
		}), cib{})
		if got := examineWatchdog(&config.Params{TokenMs: 3000, ConsensusMs: 3600}, 0, &s); (len(got) > 0) != short {
			t.Errorf("%s: %v", value, got)
		}
	}
}

func TestWatchdogFencingNeedsQuorumPolicy(t *testing.T) {
	const watchdogFencing = `<nvpair name="stonith-watchdog-timeout" value="30"/>`
	policy := func(value string) string {
		return watchdogFencing + `<nvpair name="no-quorum-policy" value="` + value + `"/>`
	}
	for _, x := range []struct {
		sbd, cib string
		reported bool
	}{
		{"", watchdogFencing, true},
		{"", policy("stop"), true},
		{"", policy("ignore"), true},
		{"", policy("suicide"), false},
		{"", policy("Fence"), false},
		{"", policy("fence") + `<nvpair name="dc-version" value="2.1.5-a3f44794f94"/>`, true},
		{"", "", false},
		{"", watchdogFencing + `<nvpair name="stonith-enabled" value="false"/>`, false},
		{"SBD_DEVICE=/dev/sdb", watchdogFencing, false},
	} {
		root := hostWith(t, map[string]string{"run/sbd.pid": "", "etc/default/sbd": x.sbd, "var/lib/pacemaker/cib/cib.xml": x.cib})
		got := examine(&config.Config{Nodes: make([]config.Node, 3)}, icmap.New(), root)
		if slices.ContainsFunc(got, func(f finding) bool { return f.id == "quorum-policy" }) != x.reported {
			t.Errorf("%+v: %v", x, got)
		}
	}
}

func TestTieBreakerCountsOnlyAfterTheRestart(t *testing.T) {
	cfg := &config.Config{Nodes: slices.Repeat([]config.Node{{Votes: 1}}, 2), Quorum: config.Quorum{Provider: config.Votequorum}}
	db := icmap.New()
	_ = db.SetUint8("quorum.auto_tie_breaker", 1)
	_ = db.SetUint32("runtime.votequorum.this_node_id", 1)
	reloaded := examineVotes(cfg, db, &stack{})
	_ = db.SetUint32("runtime.votequorum.atb_type", 1)
	if restarted := examineVotes(cfg, db, &stack{}); len(reloaded) != 1 || len(restarted) != 0 {
		t.Errorf("after the reload: %v; after the restart: %v", reloaded, restarted)
	}
}

func TestOnlyAnUnusedSBDMayBeDisabled(t *testing.T) {
	for takeover, want := range map[time.Duration]bool{0: true, 30 * time.Second: false, -time.Second: false} {
		s := stack{sbdTimeout: 5 * time.Second, pacemaker: cib{takeover: takeover}}
		short := examineWatchdog(&config.Params{TokenMs: 3000, ConsensusMs: 3600}, 0, &s)
		for _, advice := range []string{s.removalAdvice("two_node", 2, 2), short[0].do} {
			if strings.Contains(advice, "disable sbd") != want {
				t.Errorf("stonith-watchdog-timeout %v: %s", takeover, advice)
			}
		}
	}
}
