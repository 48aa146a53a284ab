package config

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// A cluster.conf as pcs wrote it for two networks, with sections of other programs.
const twoNetworks = `<?xml version="1.0"?>
<cluster config_version="20" name="alpha">
  <fence_daemon post_join_delay="3"/>
  <clusternodes>
    <clusternode name="n1" nodeid="1" votes="2">
      <altname name="10.98.0.1" port="6000"/>
      <fence><method name="pcmk"><device name="pcmk-redirect" port="n1"/></method></fence>
    </clusternode>
    <clusternode name="n2" nodeid="2"><altname name="10.98.0.2" port="6000"/></clusternode>
    <clusternode name="n3" nodeid="3"><altname name="10.98.0.3" port="6000"/></clusternode>
  </clusternodes>
  <cman broadcast="no" transport="udp" port="6809" expected_votes="4"/>
  <totem consensus="12500" token="8000"/>
  <logging debug="on" to_syslog="no">
    <logging_daemon name="corosync" subsys="CPG" debug="off"/>
    <logging_daemon name="fenced" debug="on"/>
  </logging>
  <uidgid uid="hacluster" gid="4"/>
  <fencedevices><fencedevice agent="fence_pcmk" name="pcmk-redirect"/></fencedevices>
  <rm><failoverdomains/><resources/></rm>
</cluster>
`

// The same as corosync.conf.
const twoNetworksConf = `totem {
	version: 2
	cluster_name: alpha
	config_version: 20
	transport: knet
	token: 8000
	token_coefficient: 0
	token_retransmits_before_loss_const: 20
	join: 60
	consensus: 12500
	interface {
		linknumber: 0
		mcastport: 6809
	}
	interface {
		linknumber: 1
		mcastport: 6000
	}
}
nodelist {
	node {
		name: n1
		ring0_addr: n1
		ring1_addr: 10.98.0.1
		nodeid: 1
		quorum_votes: 2
	}
	node {
		name: n2
		ring0_addr: n2
		ring1_addr: 10.98.0.2
		nodeid: 2
	}
	node {
		name: n3
		ring0_addr: n3
		ring1_addr: 10.98.0.3
		nodeid: 3
	}
}
quorum {
	provider: corosync_votequorum
	expected_votes: 4
}
logging {
	debug: on
	to_syslog: no
	logging_daemon {
		name: corosync
		subsys: CPG
		debug: off
	}
	logging_daemon {
		name: fenced
		debug: on
	}
}
uidgid {
	uid: hacluster
	gid: 4
}
`

func clusterEnv(text string) *fakeEnv {
	env := node1(twoNetworksConf)
	env.files["/etc/cluster/cluster.conf"] = text
	env.hosts = map[string][]string{"n1": {"10.99.0.1"}, "n2": {"10.99.0.2"}, "n3": {"10.99.0.3"}}
	return env
}

func readCluster(text string) (*icmap.Map, *Config, error) {
	m, env := icmap.New(), clusterEnv(text)
	origin, err := ClusterConf.Read("/etc/cluster/cluster.conf", env, m)
	if err != nil {
		return m, nil, err
	}
	c, err := Read(m, env, origin)
	if err != nil {
		return m, nil, err
	}
	return m, c, c.Validate(m)
}

func TestClusterConfIsCorosyncConf(t *testing.T) {
	m, _, err := readCluster(twoNetworks)
	if err != nil {
		t.Fatal(err)
	}
	want := icmap.New()
	if _, err := Load("/etc/corosync/corosync.conf", clusterEnv(""), want); err != nil {
		t.Fatal(err)
	}
	got, other := dump(m), dump(want)
	for _, key := range slices.Sorted(maps.Keys(got)) {
		if got[key] != other[key] {
			t.Errorf("%s, corosync.conf gives %q", got[key], other[key])
		}
	}
	for key, v := range other {
		if _, ok := got[key]; !ok {
			t.Errorf("%s is missing", v)
		}
	}
}

// clusterText puts something into the smallest file.
func clusterText(cman, more string) string {
	return `<cluster name="a" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/>` +
		"</clusternodes>\n<cman " + cman + "/>\n" + more + "\n</cluster>"
}

func TestClusterConfKeys(t *testing.T) {
	for _, x := range []struct{ cman, more, key, want string }{
		{"", "", "totem.token", "10000"},
		{"", "", "runtime.config.totem.consensus", "12000"},
		{"", "", "totem.transport", ""},
		{`transport="udpu"`, "", "totem.transport", "udpu"},
		{`transport="udpb"`, "", "totem.interface.0.broadcast", "yes"},
		{`broadcast="yes"`, "", "totem.transport", "udp"},
		{`two_node="1" expected_votes="1"`, "", "quorum.two_node", "1"},
		{`two_node="1" expected_votes="1"`, "", "quorum.expected_votes", ""},
		{`two_node="0" expected_votes="3"`, "", "quorum.expected_votes", "3"},
		{"", `<quorum provider="arbiter"/>`, "quorum.provider", "arbiter"},
		{"", `<quorum><device model="net" votes="1"/></quorum>`, "quorum.device.model", "net"},
		{"", `<service name="kv" program="/kv"/>`, "service.kv.program", "/kv"},
		{"", `<totem token="&#53;000"/>`, "totem.token", "5000"},
		{"", `<totem><interface ringnumber="0" ttl="1"/></totem>`, "totem.interface.0.ttl", "1"},
	} {
		m, _, err := readCluster(clusterText(x.cman, x.more))
		if err != nil {
			t.Errorf("%s %s: %v", x.cman, x.more, err)
			continue
		}
		_, got, _ := strings.Cut(strings.TrimPrefix(dump(m)[x.key], x.key), ") = ")
		if got != x.want {
			t.Errorf("%s %s: %s is %q, want %q", x.cman, x.more, x.key, got, x.want)
		}
	}
	m, c, err := readCluster(strings.Replace(clusterText("", ""), "<cman />", `<cman><multicast addr="239.192.1.1"/></cman>`, 1))
	if err != nil || c.Totem.Transport != UDP || c.Links[0].Mcast.String() != "239.192.1.1" {
		t.Errorf("multicast: %v %v", err, dump(m))
	}
	env := clusterEnv(clusterText(`keyfile="/etc/cluster/key"`, ""))
	env.files["/etc/cluster/key"] = strings.Repeat("k", 128)
	m = icmap.New()
	if _, err := ClusterConf.Read("/etc/cluster/cluster.conf", env, m); err != nil {
		t.Fatal(err)
	}
	if c, err = Read(m, env, nil); err != nil || c.Totem.Transport != Knet || c.Crypto.Cipher != "aes256" || len(c.Crypto.Key) != 128 {
		t.Errorf("keyfile: %v %+v", err, c)
	}
}

func TestClusterConfErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                                       "1: the file has 0 root elements, but must have exactly one, <cluster>",
		"<corosync/>":                            "1: the root element is <corosync>, but must be <cluster>",
		"<cluster>":                              "1: XML: unexpected EOF",
		"<cluster>\n<a></b></cluster>":           "2: XML: element <a> closed by </b>",
		"<cluster>&file;</cluster>":              "1: XML: invalid character entity",
		"<cluster name='a' config_version='1'/>": "1: <cluster>: there is no <clusternode> in <clusternodes>",
		`<?xml version="1.0" encoding="other"?><cluster name="é"/>`:         `1: xml: opening charset "other": unsupported encoding; convert the file to UTF-8 with iconv, and declare that`,
		strings.Repeat("<cluster>", 40):                                     "1: <cluster>: elements are nested more than 32 deep",
		clusterText(`transport="rdma"`, ""):                                 `2: <cman>: unsupported transport "rdma": must be udp, udpb, udpu or knet`,
		clusterText("", "\n<totem\ntoken='fast'/>"):                         `4: <totem>: Value of key "totem.token" is expected to be integer in range (0..4294967295), but "fast" was given`,
		clusterText("", "<totem crypto_hash='sha3'/>"):                      "3: <totem>: Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512",
		clusterText(`two_node="1"`, "<uidgid uid='nobody1'/>"):              "3: <uidgid>: The 'nobody1' user is not found",
		clusterText("", "<logging><logging_daemon/></logging>"):             "3: <logging_daemon>: No name key in logging_daemon directive",
		strings.Replace(clusterText("", ""), `nodeid="1"`, "", 1):           "1: <clusternode>: the attribute nodeid is missing",
		strings.Replace(clusterText("", ""), `nodeid="1"`, `nodeid="x"`, 1): `1: <clusternode>: Value of key "nodelist.node.0.nodeid" is expected`,
	} {
		_, _, err := readCluster(text)
		if err == nil || !strings.HasPrefix(err.Error(), "parser error: /etc/cluster/cluster.conf:"+want) {
			t.Errorf("%s\n%v\nwant %s", text, err, want)
		}
	}
}

func TestCombine(t *testing.T) {
	readers := map[string]Reader{"corosync_parser": CorosyncConf, "xmlconfig": ClusterConf, "cmanpreconfig": CmanPreconfig, "openais": OpenAIS}
	for interfaces, file := range map[string]string{
		"": DefaultPath, "corosync_parser": DefaultPath, "openais:corosync_parser": DefaultPath,
		"xmlconfig": "/etc/cluster/cluster.conf", "xmlconfig:cmanpreconfig:openais": "/etc/cluster/cluster.conf",
		"ldapconfig": "", "xmlconfig:corosync_parser": "", "cmanpreconfig": "", ":": "",
	} {
		r, err := Combine(interfaces, readers)
		if r.Path() != file || (err == nil) != (file != "") {
			t.Errorf("%q: %s, %v", interfaces, r.Path(), err)
		}
		if err != nil && !strings.Contains(err.Error(), "It must be a colon-separated list of: cmanpreconfig, corosync_parser, openais, xmlconfig") {
			t.Error(err)
		}
	}
	t.Setenv("COROSYNC_CLUSTER_CONFIG_FILE", "/tmp/c")
	r, err := Combine("xmlconfig:openais", readers)
	if err != nil || r.Path() != "/tmp/c" {
		t.Errorf("%s %v", r.Path(), err)
	}
	m := icmap.New()
	if _, err := r.Read("/etc/cluster/cluster.conf", clusterEnv(twoNetworks), m); err != nil || !m.Has("service.openais_ckpt.program") || !m.Has("totem.token") {
		t.Errorf("%v %v", err, dump(m))
	}
}

func TestClusterConfReload(t *testing.T) {
	m, c, err := readCluster(twoNetworks)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer(`token="8000"`, `token="9000"`, `expected_votes="4"`, "").Replace(twoNetworks)
	next, err := Prepare(ClusterConf.Read, "/etc/cluster/cluster.conf", clusterEnv(text)).Commit(m, c, logsys.ToTest(t, logsys.Notice).Logger("CFG"), nil)
	if err != nil || next.Totem.TokenMs != 9000 || m.Has("quorum.expected_votes") {
		t.Errorf("%v %+v", err, next)
	}
}

func FuzzClusterConf(f *testing.F) {
	for _, s := range []string{"", twoNetworks, clusterText("", ""), clusterText(`keyfile="x" transport="udpb"`, "<totem><interface><member/></interface></totem>"), "<a>", "<!DOCTYPE x [<!ENTITY a 'b'>]><cluster>&a;</cluster>"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		m, _, err := readCluster(text)
		if err != nil && err.Error() == "" {
			t.Error("empty error")
		}
		_, _, _ = ReadLogging(m)
	})
}
