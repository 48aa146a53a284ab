package convert

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

const (
	weighted = "totem {\nversion: 2\n}\nnodelist {\nnode {\nring0_addr: a\nnodeid: 7\nquorum_votes: 3\nsite: x\n}\n" +
		"node {\nname: b\nring0_addr: 192.0.2.2\nnodeid: 1\n}\n}\n"
	sloppy = "compatibility whitetank\n// owner: ops\ntotem { # main\nversion: 2\ntoken: 5000 # slow\njoin: 60ms\n; token: 1\n: x\nhold = 9\n" +
		"transport: udpu # unicast\nip_version: 4\ninterface {\nringnumber: 1;\n};\n} # end\nlogging\n{\ndebug: on\n}\n"
)

// expect converts a file, and checks values of the form PATH=VALUES. The result must load, and need no second conversion.
func expect(t *testing.T, text, args string, wants ...string) string {
	t.Helper()
	out, _, err := Convert("f", []byte(text), strings.Fields(args))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	if _, err := config.Parse("f", out, config.OS{}, icmap.New()); err != nil {
		t.Fatalf("%v in\n%s", err, out)
	}
	if _, notes, err := Convert("f", out, nil); err != nil || len(notes) > 0 {
		t.Errorf("second conversion: %v %q of\n%s", err, notes, out)
	}
	top, _ := config.Scan("f", out)
	for _, want := range wants {
		path, _, _ := strings.Cut(want, "=")
		var values []string
		for _, s := range config.Find(top, path) {
			values = append(values, s.Value)
		}
		if got := path + "=" + strings.Join(values, " "); got != want {
			t.Errorf("%s, want %s in\n%s", got, want, out)
		}
	}
	return string(out)
}

func TestEncryptionIsKept(t *testing.T) {
	for keys, want := range map[string][2]string{
		"":                      {"aes256", "sha256"},
		"transport: udpu":       {"aes256", "sha256"},
		"secauth: no":           {"aes256", "sha256"},
		"secauth: off # really": {"aes256", "sha256"},
		"crypto_hash: sha1":     {"aes256", "sha1"},
		"crypto_cipher: aes128": {"aes128", "sha256"},
		"crypto_cipher: none":   {"none", "sha256"},
		// These mean the same in corosync 3, or are written for it.
		"secauth: off": {}, "secauth: on": {}, "transport: knet": {}, "link_mode: active": {},
	} {
		expect(t, strings.Replace(weighted, "}", keys+"\n}", 1), "", "totem.crypto_cipher="+want[0], "totem.crypto_hash="+want[1])
	}
}

func TestVotesAndIDsAreKept(t *testing.T) {
	const n = "nodelist.node."
	expect(t, weighted, "c=192.0.2.3 192.0.2.2 a=192.0.2.1",
		n+"name=a b c", n+"nodeid=7 1 2", n+"quorum_votes=3", n+"site=x", n+"ring0_addr=192.0.2.1 192.0.2.2 192.0.2.3")
	expect(t, weighted, "a=a,a1 c=c,c1", n+"nodeid=7 2", n+"ring1_addr=a1 c1")
	expect(t, members+"quorum {\nvotes: 2\nexpected_votes: 4\n}\n", "", n+"quorum_votes=2 2", "quorum.votes=")
	expect(t, members+"quorum {\nprovider: quorum_cman\n}\ncman {\nexpected_votes: 5\n}\n"+
		"cluster {\nclusternodes {\nclusternode {\nname: b\nnodeid: 1\nvotes: 4\n}\n}\n}\n", "",
		n+"nodeid=2 1", n+"quorum_votes=4", "quorum.expected_votes=5")
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct{ text, args, want string }{
		{weighted, "192.0.2.1 192.0.2.2", "quorum_votes in line 8 would be lost"},
		{weighted, "a=192.0.2.2", "cannot be paired"},
		{weighted, "a b=x c=192.0.2.2", "cannot be paired"},
		{members + "quorum {\nvotes: 2\nexpected_votes: 3\n}\n", "", "applies to one node"},
		{"stray\ntotem { # a\n}\n}\n", "a", "f:4: Unexpected closing brace"},
		{"<cluster/>", "", "reads a cluster.conf as it is"},
	} {
		if _, _, err := Convert("f", []byte(c.text), strings.Fields(c.args)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
}

func TestOldSyntax(t *testing.T) {
	for _, eol := range []string{"\n", "\r\n"} {
		text := strings.ReplaceAll(sloppy+"# "+strings.Repeat("é", 400)+"\n", "\n", eol)
		out := expect(t, text, "a=a0,a1", "totem.token=5000", "totem.join=60", "totem.hold=", "totem.interface.linknumber=1", "logging.debug=on")
		for _, kept := range []string{"# compatibility whitetank", "# // owner: ops", "# main\ntotem {", "# slow\ntoken", "# hold = 9", "# end\n}"} {
			if !strings.Contains(out, kept) || strings.Count(out, "é") != 400 {
				t.Errorf("%q or the long comment is lost in\n%s", kept, out)
			}
		}
		if got := Obstacles("f", []byte(text)); len(got) == 0 || !strings.HasPrefix(got[0], "f:3: ") {
			t.Errorf("obstacles: %q", got)
		}
	}
}
