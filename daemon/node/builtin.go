package node

import (
	"errors"
	"fmt"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/cfg"
	"github.com/corosync-go/corosync/daemon/engine/cmap"
	"github.com/corosync-go/corosync/daemon/engine/cpg"
	"github.com/corosync-go/corosync/daemon/engine/mon"
	"github.com/corosync-go/corosync/daemon/engine/pload"
	"github.com/corosync-go/corosync/daemon/engine/provider"
	"github.com/corosync-go/corosync/daemon/engine/quorum"
	"github.com/corosync-go/corosync/daemon/engine/view"
	"github.com/corosync-go/corosync/daemon/engine/votequorum"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
	"github.com/corosync-go/corosync/daemon/totem/transport/udp"
	"github.com/corosync-go/corosync/daemon/totem/transport/udpu"
	"github.com/corosync-go/corosync/lcr"
)

// EngineConstructor makes a service engine for a node. It is the type of New of the components "corosync_*".
type EngineConstructor func(n *Node) service.Engine

// TransportConstructor makes a transport, in a daemon and in a simulation. It is the type of New of the components
// "transport_*".
type TransportConstructor func(env transport.Env, s transport.Settings) (transport.Transport, error)

// engineOrder is the order in which services are loaded. The quorum service loads its provider itself.
var engineOrder = []lcr.Key{
	{Name: "corosync_cmap"},
	{Name: "corosync_cfg"},
	{Name: "corosync_cpg"},
	{Name: "corosync_pload"},
	{Name: "corosync_mon"},
	{Name: "corosync_wd"},
	{Name: "corosync_view"},
	{Name: "corosync_quorum"},
}

// builtIn lists the components that are linked into the daemon.
var builtIn = []lcr.Component{
	{Key: lcr.Key{Name: "corosync_cmap"}, New: EngineConstructor(func(*Node) service.Engine { return cmap.New() })},
	{Key: lcr.Key{Name: "corosync_cfg"}, New: EngineConstructor(func(*Node) service.Engine { return cfg.New() })},
	{Key: lcr.Key{Name: "corosync_cpg"}, New: EngineConstructor(newCPG)},
	{Key: lcr.Key{Name: "corosync_pload"}, New: EngineConstructor(func(*Node) service.Engine { return pload.New() })},
	{Key: lcr.Key{Name: "corosync_mon"}, New: EngineConstructor(func(n *Node) service.Engine { return mon.New(n.env.Sampler) })},
	{Key: lcr.Key{Name: "corosync_wd"}, New: EngineConstructor(func(n *Node) service.Engine { return wd.New(n.env.Platform) })},
	{Key: lcr.Key{Name: "corosync_view"}, New: EngineConstructor(func(*Node) service.Engine { return view.New() })},
	{Key: lcr.Key{Name: "corosync_quorum"}, New: EngineConstructor(newQuorum)},
	{Key: lcr.Key{Name: config.Votequorum}, New: EngineConstructor(newVotequorum)},
	{Key: lcr.Key{Name: "transport_knet"}, New: TransportConstructor(func(e transport.Env, s transport.Settings) (transport.Transport, error) {
		return knet.New(e, s)
	})},
	{Key: lcr.Key{Name: "transport_udpu"}, New: TransportConstructor(func(e transport.Env, s transport.Settings) (transport.Transport, error) {
		return udpu.New(e, s)
	})},
	{Key: lcr.Key{Name: "transport_udp"}, New: TransportConstructor(func(e transport.Env, s transport.Settings) (transport.Transport, error) {
		return udp.New(e, s)
	})},
	{Key: lcr.Key{Name: config.DefaultInterface}, New: config.CorosyncConf},
	{Key: lcr.Key{Name: "xmlconfig"}, New: config.ClusterConf},
	{Key: lcr.Key{Name: "cmanpreconfig"}, New: config.CmanPreconfig},
	{Key: lcr.Key{Name: "openaisserviceenablestable"}, New: config.OpenAIS},
	{Key: lcr.Key{Name: "openaisserviceenableexperimental"}, New: config.OpenAIS},
}

// Reader returns what reads the configuration. interfaces is a value of config.EnvInterfaces.
func Reader(interfaces string) (config.Reader, error) {
	readers := make(map[string]config.Reader)
	for _, b := range builtIn {
		if r, ok := b.New.(config.Reader); ok {
			readers[b.Name] = r
		}
	}
	return config.Combine(interfaces, readers)
}

func newCPG(n *Node) service.Engine {
	e := cpg.New()
	e.CRules = n.env.CRules
	e.AuthorizeMember = n.env.AuthorizeMember
	e.NeedsDevice = quorumRules{n}.needsDevice
	n.groups = e
	return e
}

func newVotequorum(n *Node) service.Engine {
	e := votequorum.New(n.env.Barrier)
	e.CRules = n.env.CRules
	n.votes = e
	if n.env.Loop != nil { // otherwise clients are no processes
		e.KnowsExtraInfo = func(pid int, then func(bool)) {
			knows := false
			n.env.Offload(func() { knows = knowsExtraInfo(pid) }, func() { then(knows) })
		}
	}
	return e
}

// ErrProvider says that quorum.provider names no component.
var ErrProvider = errors.New("Invalid quorum provider") //nolint:staticcheck // the text is that of 3.1

func newQuorum(n *Node) service.Engine {
	name := n.config.Quorum.Provider
	return quorum.New(name, func() error {
		err := n.load(lcr.Key{Name: name})
		if errors.Is(err, lcr.ErrNotFound) {
			if err = n.registerProvider(name); err == nil {
				err = n.load(lcr.Key{Name: name})
			}
		}
		return err
	})
}

// registerProvider makes a component of a program that decides about the quorum.
func (n *Node) registerProvider(name string) error {
	refuse := fmt.Errorf("%w: quorum.provider is %q, but must be %s", ErrProvider, name, config.Votequorum)
	if n.env.Provider == nil {
		return refuse
	}
	program, err := n.env.Provider(name)
	if err != nil {
		return fmt.Errorf("%w, or an executable in %s: %w", refuse, component.Directory, err)
	}
	return n.registry.Register(lcr.Component{Key: lcr.Key{Name: name}, Origin: program, New: EngineConstructor(func(n *Node) service.Engine {
		n.provider = provider.New(name, n.env.AskProvider)
		return n.provider
	})})
}

// ProviderSaid takes what the program says; nil if it has ended.
func (n *Node) ProviderSaid(answer []byte) {
	if n.provider != nil {
		n.provider.Heard(answer)
	}
}
