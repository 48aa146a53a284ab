package config

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/lookup"
)

// Env is the machine as this package needs it. Its methods may block.
type Env interface {
	// Hostname is the node name of uname(2).
	Hostname() (string, error)
	// InterfaceAddrs lists the addresses of all local interfaces. IPv6 link-local ones may have a zone.
	InterfaceAddrs() ([]netip.Addr, error)
	// Resolve returns the addresses of a host name in the resolver's order.
	Resolve(name string) ([]netip.Addr, error)
	// Names returns the names of an address.
	Names(addr netip.Addr) []string
	// ReadFile and ReadDir read configuration and key files. ReadDir lists the
	// paths of the regular files in a directory, links followed, in byte order.
	ReadFile(path string) ([]byte, error)
	ReadDir(path string) []string
	// UID and GID return the number of a user or group; ok is false if unknown.
	UID(name string) (uint32, bool)
	GID(name string) (uint32, bool)
}

// OS is the Env of a real machine.
type OS struct{}

// familyResolver is an Env that can ask for one address family, "ip4" or "ip6". The answer may come from a later source
// than that of Resolve, which stops at the first source that knows the name.
type familyResolver interface {
	resolveFamily(family, name string) ([]netip.Addr, error)
}

// Hostname implements Env.
func (OS) Hostname() (string, error) { return os.Hostname() }

// InterfaceAddrs implements Env.
func (OS) InterfaceAddrs() ([]netip.Addr, error) {
	list, err := netlink.AddrList(nil, syscall.AF_UNSPEC)
	if err != nil && len(list) == 0 { // a dump that a change has interrupted is still useful
		return nil, err
	}
	interfaces, _ := net.Interfaces() // without them, addresses have no zone
	zones := make(map[int]string, len(interfaces))
	for _, i := range interfaces {
		zones[i.Index] = i.Name
	}
	addrs := make([]netip.Addr, 0, len(list))
	for _, a := range list {
		if a.IPNet == nil {
			continue
		}
		if ip, ok := netip.AddrFromSlice(a.IP); ok {
			if ip = ip.Unmap(); ip.IsLinkLocalUnicast() {
				ip = ip.WithZone(zones[a.LinkIndex])
			}
			addrs = append(addrs, ip)
		}
	}
	return addrs, nil
}

// Resolve implements Env.
func (o OS) Resolve(name string) ([]netip.Addr, error) { return o.resolveFamily("ip", name) }

func (OS) resolveFamily(family, name string) ([]netip.Addr, error) {
	return lookup.Host(context.Background(), family, name)
}

// Names implements Env.
func (OS) Names(addr netip.Addr) []string {
	names, err := lookup.Names(context.Background(), addr)
	if err != nil {
		return nil
	}
	for i, n := range names {
		names[i] = strings.TrimSuffix(n, ".")
	}
	return names
}

// ReadFile implements Env. Key files have the size limit of configuration files.
func (OS) ReadFile(path string) ([]byte, error) { return braceconf.ReadFile(path) }

// ReadDir implements Env.
func (OS) ReadDir(dir string) []string {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	var paths []string
	for _, e := range entries {
		p := filepath.Join(dir, e.Name())
		if st, err := os.Stat(p); err == nil && st.Mode().IsRegular() {
			paths = append(paths, p)
		}
	}
	return paths
}

// UID implements Env.
func (OS) UID(name string) (uint32, bool) {
	id, err := lookup.UID(context.Background(), name)
	return id, err == nil
}

// GID implements Env.
func (OS) GID(name string) (uint32, bool) {
	id, err := lookup.GID(context.Background(), name)
	return id, err == nil
}

// remember is an Env that asks the resolver once per question, so that a second
// pass over the same configuration does not block.
type remember struct {
	Env
	host     string
	hostErr  error
	asked    bool
	addrs    []netip.Addr
	addrsErr error
	haveIfs  bool
	resolved map[question]answer
	names    map[netip.Addr][]string
	files    map[string]fileAnswer
	// sealed makes new name lookups fail, because the caller is now the event loop.
	sealed bool
}

type question struct{ family, name string }

var errNotResolved = errors.New("name was not resolved")

type answer struct {
	addrs []netip.Addr
	err   error
}

type fileAnswer struct {
	data []byte
	err  error
}

func newRemember(e Env) *remember {
	if r, ok := e.(*remember); ok {
		return r
	}
	return &remember{
		Env: e, resolved: make(map[question]answer), names: make(map[netip.Addr][]string),
		files: make(map[string]fileAnswer),
	}
}

func (r *remember) Hostname() (string, error) {
	if !r.asked {
		r.host, r.hostErr = r.Env.Hostname()
		r.asked = true
	}
	return r.host, r.hostErr
}

func (r *remember) InterfaceAddrs() ([]netip.Addr, error) {
	if !r.haveIfs {
		r.addrs, r.addrsErr = r.Env.InterfaceAddrs()
		r.haveIfs = true
	}
	return r.addrs, r.addrsErr
}

func (r *remember) Resolve(name string) ([]netip.Addr, error) { return r.resolveFamily("ip", name) }

func (r *remember) resolveFamily(family, name string) ([]netip.Addr, error) {
	q := question{family, name}
	a, known := r.resolved[q]
	byFamily, ok := r.Env.(familyResolver)
	switch {
	case known:
	case r.sealed || family != "ip" && !ok:
		a.err = errNotResolved
	case family == "ip":
		a.addrs, a.err = r.Env.Resolve(name)
	default:
		a.addrs, a.err = byFamily.resolveFamily(family, name)
	}
	r.resolved[q] = a
	return a.addrs, a.err
}

func (r *remember) Names(addr netip.Addr) []string {
	n, ok := r.names[addr]
	if !ok && !r.sealed {
		n = r.Env.Names(addr)
		r.names[addr] = n
	}
	return n
}

func (r *remember) ReadFile(path string) ([]byte, error) {
	f, ok := r.files[path]
	if !ok {
		f.data, f.err = r.Env.ReadFile(path)
		r.files[path] = f
	}
	return f.data, f.err
}
