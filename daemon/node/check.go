package node

import (
	"errors"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net/machine"
)

// Check makes a node of a validated configuration and loads its services, but opens nothing. It returns
// the error that a start would end with. A daemon may run meanwhile: Check touches neither the network
// nor sockets, state files or devices.
//
// Only the parts themselves know what they refuse. A list of conditions here would miss the next one.
func Check(c *config.Config, db *icmap.Map) error {
	if err := MissingTransport(c); err != nil {
		return err
	}
	lp, err := loop.New()
	if err != nil {
		return err
	}
	defer lp.Close()
	n, err := New(c, db, Env{
		Turns: lp, Net: machine.New(lp), Files: config.OS{}, Logs: logsys.DiscardAll(), Store: noStore{}, Barrier: noBarrier{}, Sampler: noSampler{},
		Platform: noWatchdog{}, Offload: func(work, then func()) {}, Exit: func(int) {},
		Provider: func(name string) (string, error) { return component.Provider(db, name) },
	}) // without Loop, so it opens no endpoints
	if err != nil {
		return err
	}
	return n.loadEngines()
}

type noStore struct{}

func (noStore) Load() (uint64, error) { return 0, nil }
func (noStore) Store(uint64) error    { return nil }

type noBarrier struct{}

func (noBarrier) Load() (uint32, error) { return 0, nil }
func (noBarrier) Save(uint32)           {}

type noSampler struct{}

var errCheck = errors.New("not available during a configuration test")

func (noSampler) MemoryUsed() (int32, error) { return 0, errCheck }
func (noSampler) Load15() (float64, error)   { return 0, errCheck }

type noWatchdog struct{}

func (noWatchdog) Open(string) (wd.Device, error) { return nil, errCheck }
func (noWatchdog) Reboot() error                  { return errCheck }
func (noWatchdog) PowerOff() error                { return errCheck }
