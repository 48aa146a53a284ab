package view

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// slowDisk is a host whose scans last until the test completes them.
type slowDisk struct {
	service.Host
	scans []func([]string, error)
}

func (d *slowDisk) StoredServices(done func([]string, error)) { d.scans = append(d.scans, done) }
func (*slowDisk) LegacyMembers() []totem.NodeID               { return nil }

type apiWithDisk struct {
	service.API
	disk *slowDisk
}

func (a apiWithDisk) Host() service.Host { return a.disk }

func TestCensusWithHungDisk(t *testing.T) {
	for _, asker := range []totem.NodeID{1, 2} {
		var disk slowDisk
		c := servicetest.New(t, 2, func(n *servicetest.Node) {
			n.Host.Statistics = statistics{}
			e := New()
			if n.Load(e); n.ID == 2 {
				disk.Host, e.api = n.Host, apiWithDisk{e.api, &disk}
			}
		})
		c.Form(1, 2)
		client := c.Node(asker).Connect(service.View)
		expect := func(want string, scans int, meanwhile func()) {
			t.Helper()
			client.Call(ipcmsg.ViewAskRequest{Patterns: ipcmsg.CensusKey + "\n" + ipcmsg.ViewShort}.Append(nil))
			meanwhile()
			c.Run()
			views, ended, _ := read(t, client)
			if !ended || len(views) != 2 || views[1].Keys[ipcmsg.CensusKey] != want || len(disk.scans) != scans {
				t.Fatalf("got %+v after %d scans, want %s after %d", views, len(disk.scans), want, scans)
			}
		}
		expect(`{}`, 1, func() { disk.scans[0](nil, nil) })
		expect(`{"unreadable":true}`, 2, func() { c.Advance(scanTimeout) })
		expect(`{"unreadable":true}`, 2, func() {})
		disk.scans[1](nil, nil)
		expect(`{"stored":["kv"]}`, 3, func() { disk.scans[2]([]string{"kv"}, nil) })
	}
}
