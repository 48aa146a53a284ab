package config

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// numbered repeats a text with each of the numbers from 1 to n in place of "@".
func numbered(text string, n int) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(text, "@", fmt.Sprint(i+1)))
	}
	return b.String()
}

func TestNodeLimit(t *testing.T) {
	node := "node {\nname: n@\nnodeid: @\n"
	for link := range MaxLinks {
		node += fmt.Sprintf("ring%d_addr: fd00:%d::@\n", link, link)
	}
	cluster := func(n int) string { return "totem {\nversion: 2\n}\nnodelist {\n" + numbered(node+"}\n", n) + "}\n" }
	m, running, err := load(t, cluster(totem.MaxNodes))
	if err != nil || len(running.Links[MaxLinks-1].Members) != totem.MaxNodes {
		t.Fatalf("at the limit: %v", err)
	}
	reload := func(text string) error {
		_, err := Prepare(ParseFile, DefaultPath, node1(text)).Commit(m, running, logsys.DiscardAll().Logger("CFG"), nil)
		return err
	}
	if err := reload(cluster(totem.MaxNodes)); err != nil {
		t.Errorf("reload at the limit: %v", err)
	}
	for name, text := range map[string]string{
		"sections":    cluster(totem.MaxNodes + 1),
		"dotted keys": cluster(1) + numbered("nodelist.node.@.name: x@\n", totem.MaxNodes),
		"members":     "totem {\ninterface {\n" + numbered("member {\nmemberaddr: fd00::@\n}\n", totem.MaxNodes+1) + "}\n}\n",
	} {
		_, _, atStart := load(t, text)
		err := reload(text)
		if why, _ := m.GetString(keyReloadError); err == nil || why != fmt.Sprint(atStart) || !strings.HasSuffix(why, "too many nodes; the limit is 512") {
			t.Errorf("%s: start: %v; reload: %s", name, atStart, why)
		}
	}
}

func TestDirectoryLimits(t *testing.T) {
	for _, name := range []string{"/uidgid.d", "/service.d"} {
		top := t.TempDir()
		dir, half := top+name, []byte(strings.Repeat("\n", braceconf.MaxLines/2+1))
		refused := func(want string, setup ...error) {
			if err := errors.Join(setup...); err != nil {
				t.Fatal(err)
			}
			if _, err := ParseFile(top+"/conf", OS{}, icmap.New()); !strings.Contains(fmt.Sprint(err), dir+want) {
				t.Errorf("%v, want %s", err, dir+want)
			}
		}
		refused("/b: directory too large",
			os.WriteFile(top+"/conf", nil, 0o600), os.Mkdir(dir, 0o700), os.WriteFile(dir+"/a", half, 0o600), os.WriteFile(dir+"/b", half, 0o600))
		refused("/a: File too large; the limit is 16 MiB", os.Truncate(dir+"/a", 10<<30))
	}
}

type countingUsers struct{ *fakeEnv }

func (e countingUsers) UID(name string) (uint32, bool) { e.asked++; return e.fakeEnv.UID(name) }

func TestUserLookupsAreBounded(t *testing.T) {
	env := countingUsers{node1("")}
	_, err := Parse("f", []byte("uidgid {\n"+numbered("uid: root\nuid: unknown@\n", 100)+"}\n"), env, icmap.New())
	if strings.Count(fmt.Sprint(err), "not found") != maxErrors || env.asked != maxErrors+1 {
		t.Errorf("%d lookups: %v", env.asked, err)
	}
}
