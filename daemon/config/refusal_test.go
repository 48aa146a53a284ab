package config

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/logsys"
)

func TestRefusedReloadChangesNothing(t *testing.T) {
	plain := withNodes(2, "")
	for reason, conf := range map[string]string{
		"Missing closing brace":       "totem {\n",
		"may be empty":                "",
		"no totem section":            plain[strings.Index(plain, "nodelist"):],
		"lists no nodes":              plain[:strings.Index(plain, "nodelist")],
		"Nodeid 4 appears twice":      strings.Replace(withNodes(5, ""), "nodeid: 5", "nodeid: 4", 1),
		"token timeout":               withNodes(2, "token: 5"),
		"requires crypto_hash":        withNodes(2, "crypto_cipher: aes256\nsecauth: off"),
		"Could not open /missing":     withNodes(2, "secauth: on\nkeyfile: /missing"),
		"from 10.99.0.2 to 10.99.0.7": strings.Replace(plain, "10.99.0.2", "10.99.0.7", 1),
		"'nohost'":                    strings.Replace(plain, "10.99.0.2", "nohost", 1),
		"different knet transport":    withNodes(2, "interface {\nlinknumber: 0\nknet_transport: sctp\n}"),
		"'xxxx":                       strings.Replace(plain, "10.99.0.2", strings.Repeat("x", 126), 1),
		"refused by the transport":    plain,
	} {
		t.Run(reason, func(t *testing.T) {
			r := running(t, withNodes(3, "token: 1000")+"logging {\ndebug: on\n}\nuidgid {\nuid: 33\n}\n")
			before := dump(r.m)
			_, err := Prepare(ParseFile, DefaultPath, node1(conf)).Commit(r.m, r.c, logsys.Discard(),
				func(*Config) error { return errors.New("refused by the transport") })
			r.m.Flush()
			if message, _ := r.m.GetString(keyReloadError); !errors.Is(err, ErrReload) || !strings.Contains(message, reason) {
				t.Errorf("error %v, message %q", err, message)
			}
			after := dump(r.m)
			delete(after, keyReloadError)
			delete(after, keyReloadStatus)
			if !maps.Equal(before, after) || len(r.events) != 2 {
				t.Errorf("more than the result has changed: %q", r.events)
			}
		})
	}
}

func TestCompare(t *testing.T) {
	for _, transport := range []string{"knet", "udpu", "udp"} {
		base := "cluster_name: a\ntransport: " + transport
		start := withNodes(2, base+"\nmerge: 200")
		for name, tc := range map[string]struct {
			conf    string
			changed bool
			restart []string
		}{
			"same":    {conf: start},
			"comment": {conf: "# note\n" + start},
			"value":   {conf: withNodes(2, base+"\nmerge: 300"), changed: true},
			"removed": {conf: withNodes(2, base), changed: true},
			"added":   {conf: start + "uidgid {\nuid: 33\n}\n", changed: true},
			"fixed":   {conf: withNodes(2, base+"\nmerge: 200\nnetmtu: 1400"), restart: []string{"totem.netmtu"}},
		} {
			t.Run(transport+"/"+name, func(t *testing.T) {
				r := running(t, start)
				for _, want := range []bool{tc.changed, false} {
					changed, restart, err := Prepare(ParseFile, DefaultPath, node1(tc.conf)).Compare(r.m, r.c)
					if err != nil || changed != want || !slices.Equal(restart, tc.restart) || r.m.Pending() {
						t.Errorf("changed %v, want %v; restart %v; error %v", changed, want, restart, err)
					}
					if err := r.reload(tc.conf); err != nil {
						t.Fatal(err)
					}
				}
			})
		}
	}
}

func TestInvalidLoggingFailsOnlyTheDryRun(t *testing.T) {
	r := running(t, withNodes(2, ""))
	conf := withNodes(2, "") + "logging {\ndebug: maybe\n}\n"
	if _, _, err := Prepare(ParseFile, DefaultPath, node1(conf)).Compare(r.m, r.c); err == nil || !strings.Contains(err.Error(), "debug") {
		t.Errorf("dry run: %v", err)
	}
	if err := r.reload(conf); err != nil {
		t.Errorf("reload: %v", err)
	}
}
