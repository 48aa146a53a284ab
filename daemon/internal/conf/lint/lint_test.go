package lint

import (
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

const nodes = "nodelist {\nnode {\nnodeid: 1\nring0_addr: 192.0.2.1\n}\nnode {\nnodeid: 2\nring0_addr: 192.0.2.2\n}\n}\n" + provider

const provider = "quorum {\nprovider: corosync_votequorum\n}\n"

// offline is a host that asks no resolver.
type offline struct{ config.OS }

func (offline) InterfaceAddrs() ([]netip.Addr, error) { return nil, nil }

// check resolves the addresses if the text allows it, as the daemon does.
func check(text string) []Problem {
	m := icmap.New()
	var cfg *config.Config
	if origin, err := config.Parse("f", []byte(text), config.OS{}, m); err == nil && strings.Contains(text, "192.0.2.1\n") {
		cfg, _ = config.Read(m, offline{}, origin)
	}
	return Check("f", []byte(text), cfg)
}

func TestProblems(t *testing.T) {
	for text, want := range map[string]string{
		"totem {\nsecauth: yes\n}":                                           `f:2: totem.secauth is "yes", which is read as off, so traffic is NOT encrypted; write "secauth: on"`,
		"totem {\nsecauth: on # encrypt\n}":                                  "move the comment to its own line",
		"totem {\nblock_unlisted_ips: off\n}":                                `read as yes; write "block_unlisted_ips: no"`,
		"Quorum {\nprovider: x\n}":                                           `f:1: unknown section "Quorum" is ignored with all its keys; did you mean quorum?`,
		"totem {\nquorum {\n}\n}":                                            "f:2: section quorum is ignored in section totem; it belongs at the top level",
		"interface {\n}":                                                     "it belongs in section totem",
		"service {\nname: a\ndurabel: yes\nver: 0\n}":                        "did you mean durable?",
		"totem {\nToken: 9000\n}":                                            "did you mean token?",
		"totem {\ntoekn: 9000\n}":                                            "did you mean token?",
		"totem {\ncluster-name: a\n}":                                        "did you mean cluster_name?",
		"totem {\nwait_for_all: 1\n}":                                        "f:2: wait_for_all is ignored in section totem; move it to section quorum",
		"totem {\nknet_ping_timeout: 500\n}":                                 "move it to section totem.interface",
		"token: 9000":                                                        "ignored at the top level",
		"totem.token: 9000":                                                  "write token inside section totem",
		"totem {\ntoken: 3s\n}":                                              "plain number, in ms",
		"totem {\ntoken: 1000\n}\ntotem {\ntoken: 2000\n}":                   "f:5: totem.token has another value in line 2",
		"totem {\ncluster_name: \"a\"\n}":                                    "quotes",
		"totem {\ntransport: udpu # old\n}":                                  "the comment is part of the value",
		"totem {\ninterface {\nringnumber: 1\n}\n}":                          "f:3: ringnumber is ignored, so this section configures link 0; rename it to linknumber",
		"totem {\ninterface {\n}\ninterface {\n}\n}":                         "f:4: the interface section in line 2 also configures link 0",
		"nodelist {\nnode {\nlink1_addr: a\n}\n}":                            "did you mean ring1_addr?",
		"nodelist {\nnode {\nvotes: 2\n}\n}":                                 "did you mean quorum_votes?",
		"nodelist {\nnode {\nring0_addr: 10.0.0.010\n}\n}":                   "is read as 10.0.0.8",
		"nodelist {\nnode {\nname: a\n}\nnode {\nname: a\n}\n}\n" + provider: "also used in line 3",
		"nodelist {\n}\nnodelist {\n}":                                       "overwrites",
		strings.Replace(nodes, "2.2", "2.001", 1):                            "f:8: 192.0.2.1 is also the address of the node in line 4",
		strings.Replace(nodes, "192.0.2.2", "127.0.1.1", 1):                  "f:8: ring0_addr 127.0.1.1 is the loopback address",
		"nozzle {\n}":                                                        "set nozzle.name",
		"nozzle {\nname: n\n}":                                               "f:1: section nozzle is ignored: nozzle.ipaddr is missing",
		"nozzle {\nname: n\nipaddr: 10.0.0.0\nipprefix: 31\n}":               `f:4: section nozzle is ignored: nozzle.ipprefix is "31", but must be a number from 8 to 30`,
		"quorum {\ntwo_node: 1\n}":                                           "every partition is quorate",
		"logging {\ndebug: yes\n}":                                           `f:2: logging.debug is "yes", but must be one of: on, off, trace`,
		"logging {\nto_logfile: yes\n}":                                      "set logging.logfile",
		"totem { # ring\n}":                                                  "f:1: a comment needs its own line",
		"totem {\ntoken = 1\n}":                                              `not "="`,
		"totem {\rversion: 2\r}\r":                                           "carriage return",
		"# a comment\rtotem {\rversion: 2\r}\r":                              "carriage return",
		"\xff\xfet\x00":                                                      "UTF-16",
		"":                                                                   "f: the file is empty",
	} {
		if got := check(text); len(got) != 1 || !strings.Contains(got[0].String(), want) {
			t.Errorf("%q:\ngot  %v\nwant %s", text, got, want)
		}
	}
}

func TestNoFalseWarnings(t *testing.T) {
	example, err := os.ReadFile("../../../../corosync.conf.example")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"example":          string(example),
		"byte-order mark":  "\ufefftotem {\r\nversion: 2\r\nsecauth: no\r\n}\r\n",
		"harmless zeros":   strings.Replace(nodes, "2.2", "2.002", 1),
		"all on loopback":  strings.ReplaceAll(nodes, "192.0.2", "127.0.0"),
		"keys of others":   "totem {\ncluster_uuid: 1\ninterface {\nringnumber: 0\n}\n}\nnodelist {\nnode {\nsite: a\nid: 1\n}\n}\namf {\nmode: off\n}\n",
		"secret with hash": "totem {\nkey: a #b;\n}\n",
		"quorum device": "quorum {\nprovider: corosync_votequorum\ndevice {\nmodel: net\nvotes: 1\nnet {\nhost: q\ntls: on\nalgorithm: ffsplit\n}\n" +
			"heuristics {\nmode: on\nexec_ping: ping q\ntimeout: 5\n}\n}\n}\n",
		"keys of Proxmox VE": "logging {\ndebug: off\nto_syslog: yes\n}\nnodelist {\nnode {\nname: a\nnodeid: 1\nquorum_votes: 1\nring0_addr: 192.0.2.1\n}\n}\n" +
			"quorum {\nprovider: corosync_votequorum\n}\ntotem {\ncluster_name: c\nconfig_version: 3\ninterface {\nlinknumber: 0\n}\n" +
			"interface {\nknet_link_priority: 5\nlinknumber: 1\n}\nip_version: ipv4-6\nlink_mode: passive\nsecauth: on\nversion: 2\n}\n",
	} {
		if got := check(text); len(got) > 0 {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// Each key of the schema is accepted in its own section.
func TestSchemaIsKnown(t *testing.T) {
	for _, k := range config.Schema {
		path, word := split(strings.ReplaceAll(k.Name, ".N.", "."))
		depth := strings.Count(path, ".") + 1
		text := fmt.Sprintf("%s {\n%s: 1\n%s", strings.ReplaceAll(path, ".", " {\n"), word, strings.Repeat("}\n", depth))
		for _, p := range check(text) {
			if strings.Contains(p.Text, "unknown") || strings.Contains(p.Text, "move it") {
				t.Errorf("%s: %v", k.Name, p)
			}
		}
	}
}

func FuzzCheck(f *testing.F) {
	f.Add(nodes + "totem {\nsecauth: yes\ninterface {\nringnumber: 1\n}\n}\n")
	f.Add(clusterXML(`<cman two_node="1"/><totem tokn="1"/>`))
	f.Fuzz(func(t *testing.T, text string) {
		for _, p := range Check("f", []byte(text), nil) {
			if p.Line > strings.Count(text, "\n")+1 {
				t.Errorf("%v is behind the end of the file", p)
			}
		}
	})
}
