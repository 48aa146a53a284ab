package lint

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/corosync-go/corosync/daemon/config"
)

func clusterXML(elements string) string {
	return "\ufeff<cluster name=\"a\" config_version=\"1\">\n" + elements + `
<clusternodes><clusternode name="a" nodeid="1" votes="1"><fence><method name="1"/></fence></clusternode>
<clusternode name="b" nodeid="2"/><clusternode name="c" nodeid="3"/></clusternodes></cluster>`
}

func TestClusterConf(t *testing.T) {
	for elements, want := range map[string]string{
		`<cman expected_votes="3" port="5500"/><totem token="30000"/><rm><service name="s"/></rm><fencedevices/><dlm/><clvmd/>`: "",
		`<cman expected_votes="1"/><quorumd label="q" votes="1" interval="2" tko="5"/>`:                                         "",

		`<totem tokn="30000"/>`:                   `f:2: unknown key "tokn"`,
		`<totme token="30000"/>`:                  "did you mean <totem>?",
		`<totem secauth="yes"/>`:                  `write secauth="on"`,
		`<totem/><totem token="1"/>`:              "this <totem> is ignored",
		`<cman two_nodes="1"/>`:                   "did you mean two_node?",
		`<cman token="1"/>`:                       "move it to <totem>",
		`<cman expected_votes="1"/>`:              "f:2: expected_votes below",
		`<cman two_node="1" expected_votes="1"/>`: "f:2: two_node with more",
		`<quorum last_man_standing="1"/>`:         "last_man_standing",
		`<unclosed>`:                              "",
	} {
		expectProblem(t, elements, check(clusterXML(elements)), want)
	}
	for _, word := range []string{"vote", "quorum_votes"} {
		expectProblem(t, word, check(strings.Replace(clusterXML(""), "votes", word, 1)), " votes")
	}
}

func TestServiceFile(t *testing.T) {
	const service = "service {\nname: kv\n}\n"
	for _, c := range []struct{ name, text, want string }{
		{"kv", service, ""},
		{"kv.dpkg-old", service, "loaded despite its name"},
		{"README", "Put services here\n", "README:1: this file is skipped"},
	} {
		expectProblem(t, c.name, ServiceFile(c.name, []byte(c.text)), c.want)
	}
}

func TestServiceFilesOfReload(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"conf": {Data: []byte(nodes)}, "service.d/kv": {Data: []byte("service {\n")}}); err != nil {
		t.Fatal(err)
	}
	expectProblem(t, dir, ServiceFiles(config.Prepare(config.ParseFile, dir+"/conf", offline{})), "kv:1: this file is skipped")
}
