package convert

import (
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
)

const (
	multicast = "# site A\ncompatibility: whitetank\ntotem {\n\tversion: 2\n\tinterface {\n\t\tringnumber: 0\n\t\tbindnetaddr: 192.0.2.0\n" +
		"\t\tmcastaddr: 239.1.1.1\n\t\tmcastport: 5500\n\t\tttl: 2\n\t}\n}\nservice {\n\tname: pacemaker\n\tver: 1\n}\n"
	twoRings = "totem {\nversion: 2\nsecauth: off\ntransport: udpu\nrrp_mode: active\n}\nnodelist {\nnode {\nring0_addr: a\nring1_addr: a1\n}\n" +
		"node {\nring0_addr: b\nring1_addr: b1\nnodeid: 1\n}\nnode {\nring0_addr: c\nring1_addr: c1\nnodeid: 3232235777\n}\n}\n"
	members = "totem {\nversion: 2\nsecauth: on\ntransport: udpu\ninterface {\nmember {\nmemberaddr: a\n}\nmember {\nmemberaddr: b\n}\n}\n}\n"
	sctp    = "totem {\ninterface {\nknet_transport: sctp\n}\n}\nnodelist {\nnode {\nnodeid: 1\nring0_addr: a\n}\n}\n"
)

func TestConvert(t *testing.T) {
	for name, x := range map[string]struct {
		text  string
		nodes []string
		want  map[string]string // values at a path, joined by blanks
	}{
		"multicast": {multicast, []string{"a=192.0.2.1", "b=192.0.2.2"}, map[string]string{
			"totem.transport": "knet", "totem.crypto_cipher": "aes256", "totem.interface.mcastport": "5500", "totem.interface.ttl": "",
			"nodelist.node.name": "a b", "quorum.two_node": "1", "service.name": "", "compatibility": "",
		}},
		"two rings": {twoRings, nil, map[string]string{
			"totem.link_mode": "active", "totem.crypto_hash": "none", "nodelist.node.nodeid": "2 1 3", "nodelist.node.name": "a b c",
			"quorum.provider": config.Votequorum, "quorum.two_node": "",
		}},
		"members": {members, nil, map[string]string{
			"nodelist.node.ring0_addr": "a b", "totem.interface.member.memberaddr": "", "totem.crypto_hash": "sha256",
		}},
		"sctp": {sctp, nil, map[string]string{"totem.interface.knet_transport": "udp", "totem.crypto_cipher": ""}},
	} {
		if len(Obstacles("f", []byte(x.text))) == 0 {
			t.Errorf("%s: no obstacle", name)
		}
		out, notes, err := Convert("f", []byte(x.text), x.nodes)
		if err != nil || len(notes) == 0 {
			t.Fatalf("%s: %v, notes %q", name, err, notes)
		}
		top, err := config.Scan("f", out)
		if left := Obstacles("f", out); err != nil || len(left) > 0 {
			t.Errorf("%s: %v %q in\n%s", name, err, left, out)
		}
		for path, want := range x.want {
			var values []string
			for _, s := range config.Find(top, path) {
				values = append(values, s.Value)
			}
			if got := strings.Join(values, " "); got != want {
				t.Errorf("%s: %s is %q, want %q in\n%s", name, path, got, want, out)
			}
		}
		if strings.Contains(x.text, "# site A") != strings.Contains(string(out), "# site A") {
			t.Errorf("%s: the comment is lost", name)
		}
	}
}

func TestCurrentFileIsUnchanged(t *testing.T) {
	text, err := os.ReadFile("../../../../corosync.conf.example")
	if err != nil {
		t.Fatal(err)
	}
	if out, notes, err := Convert("f", text, nil); err != nil || len(notes) > 0 || string(out) != string(text) {
		t.Errorf("%v %q\n%s", err, notes, out)
	}
}

// A guessed nodelist could make each node a quorate cluster of its own.
func TestNodesAreNotGuessed(t *testing.T) {
	for want, nodes := range map[string][]string{
		"give all nodes as arguments": nil, "each of 2 link(s)": {"a=1,2", "b=3"}, "is not of the form": {"a=1\n}"},
	} {
		if _, _, err := Convert("f", []byte(multicast), nodes); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", nodes, err)
		}
	}
}

func FuzzConvert(f *testing.F) {
	for _, text := range []string{multicast, twoRings, members, sctp, weighted, sloppy, "totem {\ntransport {\n}\n}"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		out, _, err := Convert("f", []byte(text), []string{"a=192.0.2.1"})
		if _, broken := config.Scan("f", out); err == nil && broken != nil && !strings.Contains(broken.Error(), "too long") {
			t.Errorf("%v in\n%s", broken, out)
		}
	})
}
