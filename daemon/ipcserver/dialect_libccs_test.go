package ipcserver

import (
	"slices"
	"strconv"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// findAll returns the value of the key "id" of each object with a name, in the order of a search.
func (c *confdb) findAll(parent uint64, name string) (ids []string) {
	c.t.Helper()
	for last := uint64(0); ; {
		a := c.ask(ipcmsg.Confdb1xReqObjectFind, confdbFields{Object: parent, Name: []byte(name), Find: last})
		if a.Error != cserr.OK {
			return ids
		}
		last = a.Find
		if got := c.ask(ipcmsg.Confdb1xReqObjectNameGet, confdbFields{Object: a.Object}).Name; string(got) != name {
			c.t.Errorf("a search for %s found %s", name, got)
		}
		id := c.ask(ipcmsg.Confdb1xReqKeyGet, confdbFields{Object: a.Object, Name: []byte("id")}).Value
		ids = append(ids, string(id[:len(id)-1]))
	}
}

func TestLibccsFindsRepeatedElements(t *testing.T) {
	c := newConfdb(t, false)
	keys := map[string]string{"cluster.nodes.node-x.id": "other", "cluster.nodes.nodes.id": "other", "app.node.id": "1", "app.node:0002.id": "2"}
	var want []string
	for n := 1; n <= 12; n++ {
		want = append(want, strconv.Itoa(n))
		keys["cluster.nodes."+icmap.NthName("node", n)+".id"] = strconv.Itoa(n)
	}
	for key, value := range keys {
		if err := c.s.cfg.DB.SetString(key, value); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.findAll(c.object("cluster.nodes"), "node"); !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
	if got := c.findAll(c.object("app"), "node"); !slices.Equal(got, want[:1]) {
		t.Errorf("outside the trees of libccs, found %v", got)
	}
}

func TestLibccsConnections(t *testing.T) {
	c := newConfdb(t, false)
	c.status("without cluster.conf", c.ask(ipcmsg.Confdb1xReqObjectFind, confdbFields{Object: ipcmsg.Confdb1xRoot, Name: []byte("libccs")}), cserr.Access)
	if err := c.s.cfg.DB.SetString("cluster.config_version", "1"); err != nil {
		t.Fatal(err)
	}
	connect := func() uint64 {
		libccs := c.object("libccs")
		id := c.ask(ipcmsg.Confdb1xReqKeyIncrement, confdbFields{Object: libccs, Name: []byte("next_handle")}).Word
		object := c.ask(ipcmsg.Confdb1xReqObjectCreate, confdbFields{Object: libccs, Name: []byte("connection")}).Object
		c.status("id", c.ask(ipcmsg.Confdb1xReqKeyCreateTyped, confdbFields{
			Object: object, Name: []byte("id"), Type: ipcmsg.Confdb1xString, Value: []byte(strconv.Itoa(int(id)) + "\x00"),
		}), cserr.OK)
		return object
	}
	wantConnections := func(want ...string) {
		t.Helper()
		if got := c.findAll(c.object("libccs"), "connection"); !slices.Equal(got, want) {
			t.Errorf("connections %v, want %v", got, want)
		}
	}
	first := connect()
	connect()
	connect()
	wantConnections("1", "2", "3")
	c.status("destroy", c.ask(ipcmsg.Confdb1xReqObjectDestroy, confdbFields{Object: first}), cserr.OK)
	wantConnections("2", "3")
	connect()
	wantConnections("4", "2", "3")
}
