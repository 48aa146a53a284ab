package clustertest

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/icmap"
)

const configPath = "corosync.conf"

// A quarantine would keep out a node that a test cuts off repeatedly.
const configFormat = `totem {
	version: 2
	cluster_name: clustertest
	transport: udpu
	token: %d
	token_coefficient: 0
	quarantine: off
}
quorum {
	provider: corosync_votequorum
}
nodelist {
%s}
`

func (c *Cluster) configFile() []byte {
	var nodes []byte
	for _, n := range c.nodes {
		nodes = fmt.Appendf(nodes, "node {\nnodeid: %d\nname: node%[1]d\nring0_addr: %v\n}\n", n.id, n.addr())
	}
	return fmt.Appendf(nil, configFormat, c.options.Token.Milliseconds(), nodes)
}

func (n *Node) configure(services []*service) (*config.Config, *icmap.Map, error) {
	db := icmap.New()
	db.ProtectDaemonKeys()
	origin, err := config.Parse(configPath, n.cluster.configFile(), machine{n}, db)
	err = errors.Join(err, db.SetString("system.state_dir", n.stateDir), db.SetUint8(fmt.Sprint("uidgid.uid.", os.Getuid()), 1))
	for _, s := range services { // so that the other nodes expect them here
		err = errors.Join(err, db.SetString("runtime.components."+s.name+".state", "running"))
	}
	if err != nil {
		return nil, nil, err
	}
	cfg, err := config.Read(db, machine{n}, origin)
	if err != nil {
		return nil, nil, err
	}
	cfg.Path = configPath
	return cfg, db, cfg.Validate(db)
}

// machine keeps a daemon away from the host's files, resolver and watchdog. It implements config.Env and wd.Platform.
type machine struct{ n *Node }

func (m machine) Hostname() (string, error)             { return fmt.Sprint("node", m.n.id), nil }
func (m machine) InterfaceAddrs() ([]netip.Addr, error) { return []netip.Addr{m.n.addr()}, nil }
func (machine) Names(netip.Addr) []string               { return nil }
func (machine) ReadDir(string) []string                 { return nil }
func (machine) UID(string) (uint32, bool)               { return 0, false }
func (machine) GID(string) (uint32, bool)               { return 0, false }
func (machine) Open(string) (wd.Device, error)          { return nil, fs.ErrNotExist }
func (machine) Reboot() error                           { return errors.ErrUnsupported }
func (machine) PowerOff() error                         { return errors.ErrUnsupported }

func (machine) Resolve(name string) ([]netip.Addr, error) {
	addr, err := netip.ParseAddr(name)
	return []netip.Addr{addr}, err
}

func (m machine) ReadFile(path string) ([]byte, error) {
	if path != configPath {
		return nil, fs.ErrNotExist
	}
	return m.n.cluster.configFile(), nil
}

type ringStore struct{ seq uint64 }

func (r *ringStore) Load() (uint64, error)  { return r.seq, nil }
func (r *ringStore) Store(seq uint64) error { r.seq = seq; return nil }

type barrierStore struct{ votes uint32 }

func (b *barrierStore) Load() (uint32, error) { return b.votes, nil }
func (b *barrierStore) Save(votes uint32)     { b.votes = votes }
