package ctl

import (
	"cmp"
	"os"
	"regexp"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const keyBytes = 256

var nameSyntax = regexp.MustCompile(`^\w[\w.-]*$`)

// keyPath returns the key file of a configuration, or "" if the key is in the configuration itself.
func keyPath(text []byte) string {
	path := value(text, "totem.keyfile")
	if path == "" && value(text, inlineKey) == "" {
		return config.DefaultKeyfile
	}
	return path
}

// keyEnv is this machine with a key file that is not written yet.
type keyEnv struct {
	config.OS
	key []byte
}

func (e keyEnv) ReadFile(string) ([]byte, error) { return e.key, nil }

// load reads a file as this node's daemon would. Without a key, it assumes a valid one.
func load(text, key []byte) (*config.Config, error) {
	if key == nil {
		key = make([]byte, keyBytes)
	}
	env, m := keyEnv{key: key}, icmap.New()
	origin, err := config.Parse(config.DefaultPath, text, env, m)
	if err != nil {
		return nil, err
	}
	cfg, err := config.Read(m, env, origin)
	if err != nil {
		return nil, err
	}
	return cfg, cfg.Validate(m)
}

// loadAs is load for a file in which the daemon must identify itself as node.
func loadAs(node editor.Node, text, key []byte) (*config.Config, error) {
	cfg, err := load(text, key)
	if err != nil {
		return nil, fail(api.Refused, "the configuration is not valid on this node: %v", err)
	}
	if other, _ := nodeWithID(text, cfg.NodeID); cfg.NodeID != node.ID {
		return nil, fail(api.Refused, "this machine has the host name or an address of %s (node %d); give it its own", other, other.ID)
	}
	for i, link := range cfg.Links {
		for _, m := range link.Members {
			if m.NodeID != node.ID && m.Addr == link.Local {
				return nil, fail(api.Refused, "duplicate address: node %d already has %s on link %d", m.NodeID, m.Addr, i)
			}
		}
	}
	return cfg, nil
}

// checkAddresses refuses an entry with an address that this machine lacks.
func checkAddresses(node editor.Node) error {
	for link, name := range node.Links {
		if name != "" && !isLocal(name) {
			own, _ := host.Addresses(node.Name)
			return fail(api.Refused, "link %d: %s is not an address of this node, which has %s", link, name, listAddresses(own))
		}
		if addr, ok := config.ParseAddr(name); ok && host.Temporary(addr) {
			return fail(api.Refused, "link %d: %s is a temporary address, which expires; give --link a permanent one", link, name)
		}
	}
	return nil
}

// isLocal reports whether an address or host name belongs to this machine.
func isLocal(name string) bool {
	if addr, ok := config.ParseAddr(name); ok {
		return host.Interface(addr) != nil
	}
	addrs, _ := config.OS{}.Resolve(name)
	for _, a := range addrs {
		if !a.IsLoopback() && host.Interface(a.Unmap()) != nil {
			return true
		}
	}
	return false
}

// localName returns the name of this node's entry. Pacemaker expects the host name.
func (s *session) localName() (string, error) {
	hostname, _ := os.Hostname()
	name := cmp.Or(s.nodeName, hostname)
	if first, _, _ := strings.Cut(name, "."); !nameSyntax.MatchString(name) || first == "localhost" {
		return "", fail(api.Refused, "%q cannot be the name of a node; set a host name, or use --node-name", name)
	}
	return name, nil
}
