package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
)

func serviceSection(lines ...string) string {
	return "service {\n" + strings.Join(lines, "\n") + "\n}\n"
}

func TestDurableOption(t *testing.T) {
	const path, dropIn = "/etc/corosync/corosync.conf", "/etc/corosync/service.d/a"
	for _, c := range []struct{ section, key, value, failure string }{
		{section: serviceSection("name: kv"), key: "service.kv.durable"},
		{section: serviceSection("durable: yes", "name: openais_ckpt"), key: "service.openais_ckpt.durable", value: "yes"},
		{section: serviceSection("name: openais_lck", "durable: no"), key: "service.openais_lck.durable", value: "no"},
		{section: serviceSection("name: a", "durable: yes") + serviceSection("name: b"), key: "service.b.durable"},
		{section: serviceSection("name: kv", "durable: 1"), failure: `"1", but must be yes or no`},
		{section: serviceSection("durable: yes"), failure: "requires a name"},
		{section: serviceSection("name: openais_lck", "durable: yes"), failure: "openais_lck cannot be durable"},
		{section: serviceSection("name: openais_amf", "durable: yes"), failure: "openais_amf cannot be durable"},
		{section: serviceSection("name: openais_clm", "durable: yes"), failure: "openais_clm cannot be durable"},
		{section: serviceSection("name: openais_tmr", "durable: yes"), failure: "openais_tmr cannot be durable"},
	} {
		for _, file := range []string{path, dropIn} {
			env := &fakeEnv{files: map[string]string{path: "", dropIn: ""}, dirs: map[string][]string{"/etc/corosync/service.d": {dropIn}}}
			env.files[file] = c.section
			m := icmap.New()
			_, err := ParseFile(path, env, m)
			if c.failure != "" {
				if err == nil || !strings.Contains(err.Error(), c.failure) || !strings.Contains(err.Error(), file) {
					t.Errorf("%s in %s: error %v, want %q", c.section, file, err, c.failure)
				}
			} else if got, _ := m.GetString(c.key); err != nil || got != c.value {
				t.Errorf("%s in %s: %s is %q (%v), want %q", c.section, file, c.key, got, err, c.value)
			}
		}
	}
}

func TestDurableReload(t *testing.T) {
	base := withNodes(2, "")
	r := running(t, base+serviceSection("name: kv"))
	for _, step := range []struct {
		section, want   string
		logged, refused bool
	}{
		{section: serviceSection("name: kv", "durable: yes"), want: "yes", logged: true},
		{section: serviceSection("name: kv", "durable: off"), want: "yes", refused: true},
		{section: "", want: "yes"},
		{section: serviceSection("name: kv"), want: "", logged: true},
		{section: serviceSection("name: kv", "durable: no"), want: "no"},
	} {
		err := r.reload(base + step.section)
		got, _ := r.m.GetString("service.kv.durable")
		logged := slices.ContainsFunc(r.log, func(line string) bool { return strings.Contains(line, "restarted or replaced") })
		if got != step.want || logged != step.logged || (err != nil) != step.refused {
			t.Errorf("%+v: value %q, error %v, log %q", step, got, err, r.log)
		}
	}
}

func TestReloadTurnsFencingOnAndOff(t *testing.T) {
	base := withNodes(2, "")
	r := running(t, base)
	for _, section := range []string{serviceSection("name: corosync_fence"), ""} {
		if err := r.reload(base + section); err != nil || r.m.Has("service.corosync_fence.program") != (section != "") {
			t.Errorf("%q: the key does not follow the file (%v)", section, err)
		}
	}
}

func TestKVIsAlwaysDurable(t *testing.T) {
	base := withNodes(2, "")
	r := running(t, base)
	if r.reload(base+serviceSection("name: corosync_kv\ndurable: no")) == nil {
		t.Error("durable: no was accepted")
	}
	for _, section := range []string{serviceSection("name: corosync_kv"), ""} {
		if err := r.reload(base + section); err != nil || r.m.Has("service.corosync_kv.durable") != (section != "") {
			t.Errorf("%q: the key does not follow the file (%v)", section, err)
		}
	}
}
