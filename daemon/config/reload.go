package config

import (
	"errors"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Candidate is a configuration file that was read for a reload, with every
// name in it resolved.
type Candidate struct {
	m      *icmap.Map
	origin Origin
	env    *remember
	err    error
	// atStart is m with the keys that a start would derive from it.
	atStart *icmap.Map
	// start is the configuration that a start would read, or nil with the reason in startErr.
	start    *Config
	startErr error
}

// Prepare reads path for a reload, with the reader of the start. It reads files and resolves names, and
// touches no map of the daemon, so it may run on any goroutine. Errors are kept
// in the Candidate: they belong into the sequence of events of Commit.
func Prepare(read ReadFunc, path string, env Env) *Candidate {
	c := &Candidate{m: icmap.New(), env: newRemember(env)}
	if c.origin, c.err = read(path, c.env, c.m); c.err != nil {
		return c
	}
	// Commit will ask the same questions. They are asked here on a copy, and the answers remembered.
	scratch := icmap.New()
	if c.startErr = c.m.CopyTo(scratch); c.startErr == nil {
		// Errors turn up again in Commit.
		c.start, c.startErr = Read(scratch, c.env, c.origin)
	}
	_, _ = findLocal(scratch, c.env)
	for key := range c.m.All("") {
		_, word, _ := nodeKey(key)
		if _, ok := ringAddr(word); ok || strings.HasPrefix(key, "totem.interface.") && strings.Contains(key, ".member.") {
			if s, err := c.m.GetString(key); err == nil {
				_, _ = resolve(c.env, s, "ipv6-4")
			}
		}
	}
	c.atStart = scratch
	c.env.sealed = true
	return c
}

// Reload values of config.reload_status (cs_error_t).
const (
	statusOK      = 1
	statusInvalid = 7
)

// The result of the last reload, and the reason if it was refused.
const (
	keyReloadStatus = "config.reload_status"
	keyReloadError  = "config.reload_error_message"
)

// ErrReload says that a reload was refused. The reasons have been logged.
var ErrReload = errors.New("config: reload refused")

// Commit makes a candidate live; docs/configuration-reference.md has the steps. m is the live map, old the running configuration.
//
// apply puts the new values into the running totem, and must change nothing if it fails. Commit returns the new
// configuration, or ErrReload. A refusal writes only its status and its reason to m.
func (c *Candidate) Commit(m *icmap.Map, old *Config, log logsys.Logger, apply func(next *Config) error) (*Config, error) {
	p, err := c.plan(m, old, log)
	if err == nil && apply != nil {
		if err = apply(p.config); err != nil {
			log.Errorf("Cannot apply new configuration: %s", err)
		}
	}
	if err != nil {
		SetRefusal(m, err)
		return nil, ErrReload
	}
	const totemFlag, flag = "config.totemconfig_reload_in_progress", "config.reload_in_progress"
	_ = m.Delete(keyReloadError)
	c.notePendingRestart(m, old)
	_ = m.SetUint8(totemFlag, 1)
	_ = m.SetUint8(flag, 1)
	m.DeleteMissing(c.m, reloadPrefixes...)
	m.DeleteMissing(c.m, ipcmsg.FenceKey) // services wait for fencing while it exists
	for _, name := range ipcmsg.ReloadedServices() {
		m.DeleteMissing(c.m, "service."+name+".")
	}
	reloadDurable(m, c.m, log)
	_ = p.keys.CopyTo(m) // plan has checked the capacity
	_ = m.SetInt32(keyReloadStatus, statusOK)
	_ = m.SetUint8(totemFlag, 0)
	_ = m.SetUint8(flag, 0)
	return p.config, nil
}

// SetRefusal publishes in m that the last reload has failed, and why.
func SetRefusal(m *icmap.Map, cause error) {
	reason := strings.NewReplacer("\n", "; ", "\x00", "?").Replace(cause.Error())
	_ = m.SetString(keyReloadError, reason[:min(len(reason), icmap.ValueMaxLen)])
	_ = m.SetInt32(keyReloadStatus, statusInvalid)
}

// Refusal returns that reason, or "" if the last reload has succeeded.
func Refusal(m *icmap.Map) string {
	reason, _ := m.GetString(keyReloadError)
	return reason
}

// reloadPlan is a validated candidate.
type reloadPlan struct {
	config *Config
	keys   *icmap.Map // to be set, derived ones included
}

// plan validates the candidate without changing live or old.
func (c *Candidate) plan(live *icmap.Map, old *Config, log logsys.Logger) (*reloadPlan, error) {
	if c.err != nil {
		var list Errors
		if errors.As(c.err, &list) {
			for _, e := range list {
				log.Errorf("Unable to reload config file: %s", e)
			}
		} else {
			log.Errorf("Unable to reload config file: %s", c.err)
		}
		return nil, c.err
	}
	p := &reloadPlan{keys: icmap.New()}
	_ = c.m.CopyTo(p.keys) // both have the same capacity
	for _, key := range live.DropChanged(p.keys, fixedKeys) {
		log.Noticef("Modified entry '%s' in corosync.conf cannot be changed at run-time", key)
	}
	var err error
	if p.config, err = c.compute(p.keys, old, log); err != nil {
		return nil, err
	}
	const statusKeys = 3
	if live.Len()+p.keys.Len()+statusKeys > icmap.MaxKeys {
		log.Errorf("Cannot apply new configuration: %s", icmap.ErrFull)
		return nil, icmap.ErrFull
	}
	return p, nil
}

// compute derives the new configuration in the temporary map m.
func (c *Candidate) compute(m *icmap.Map, old *Config, log logsys.Logger) (*Config, error) {
	next := *old
	next.env, next.origin, next.Warnings = c.env, c.origin, nil
	next.Text = c.env.files[old.Path].data
	next.Links = [MaxLinks]Link{}
	if old.Totem.Transport != Knet {
		// Link 0 of udp and udpu is static but for its members.
		next.Links[0] = old.Links[0]
	}
	fail := func(what string, err error) (*Config, error) {
		log.Errorf("%s: %s", what, err)
		return nil, err
	}
	if err := c.complete(); err != nil {
		return fail("Configuration is not valid", err)
	}
	const links = "Cannot configure new interface definitions"
	if err := next.readInterfaces(m, true); err != nil {
		return fail(links, err)
	}
	pos, found := findLocal(m, c.env)
	if err := next.readMembers(m, pos); err != nil {
		return fail(links, err)
	}
	if changes := next.addressChanges(old); len(changes) > 0 {
		for _, change := range changes {
			log.Errorf("%s. Internal value was NOT changed.", change)
		}
		const advice = "To reconfigure an interface it must be deleted and recreated. A working interface needs to be available to corosync at all times"
		log.Errorf("%s: %s", links, advice)
		return nil, fmt.Errorf("%s. %s", strings.Join(changes, "; "), advice)
	}
	next.keepSockets(old, log)
	next.Totem.Params.read(m, len(next.Links[0].Members), "")
	// The C daemon computes ping timers here from the token before the reload. Versions after 3.1.7 do not.
	next.pingTimers(m)
	if err := next.Crypto.read(m, c.env); err != nil {
		return fail("Crypto configuration is not valid", err)
	}
	if err := errors.Join(append(next.validateLive(m), next.duplicateIDs(m)...)...); err != nil {
		return fail("Configuration is not valid", err)
	}
	next.Totem.ConfigVersion, _ = m.GetUint64("totem.config_version")
	switch s := valueOr(m.GetString, "totem.link_mode", "passive"); s {
	case "active", "passive", "rr":
		next.Totem.LinkMode = s
	default:
		log.Errorf("The Knet link mode \"%s\" specified is invalid.  It must be active, passive or rr.", braceconf.Excerpt(s))
	}
	next.Nodes = readNodes(m)
	provider := next.Quorum.Provider
	next.Quorum = readQuorum(m)
	next.Quorum.Provider = provider
	if found {
		next.LocalNo = pos
	}
	return &next, nil
}

// complete refuses a file without a section that every start needs, such as one that is still being written. Applying it would
// remove every link, or turn encryption off.
func (c *Candidate) complete() error {
	if !c.m.Has("totem.version") {
		return errors.New("the file has no totem section with a version; it may be empty or incomplete")
	}
	if len(readNodes(c.m)) == 0 {
		return errors.New("the file lists no nodes; it may be incomplete")
	}
	return nil
}

// addressChanges describes new addresses and transports on links that stay. A reload cannot apply them.
func (c *Config) addressChanges(old *Config) (changes []string) {
	for i := range c.Links {
		a, b := &c.Links[i], &old.Links[i]
		if !a.Configured || !b.Configured {
			continue
		}
		if a.KnetTransport != b.KnetTransport {
			changes = append(changes, fmt.Sprintf("New config has different knet transport for link %d", i))
		}
		was := make(map[uint32]Member, len(b.Members))
		for _, m := range b.Members {
			was[m.NodeID] = m
		}
		for _, m := range a.Members {
			if o, ok := was[m.NodeID]; ok && o.Addr.WithZone("") != m.Addr.WithZone("") {
				changes = append(changes, fmt.Sprintf("new config has different address for link %d (addr changed from %s to %s)",
					i, o.Addr, m.Addr))
			}
		}
	}
	return changes
}

// keepSockets restores the port and TTL of the links that stay. Upstream's knet links keep their port until a restart, and so do
// the sockets of udp and udpu, so a node that sent to the new port would no longer reach its peers.
func (c *Config) keepSockets(old *Config, log logsys.Logger) {
	for i := range c.Links {
		next, was := &c.Links[i], &old.Links[i]
		if !next.Configured || !was.Configured {
			continue
		}
		if next.Port != was.Port {
			log.Noticef("Modified entry 'totem.interface.%d.mcastport' in corosync.conf cannot be changed at run-time", i)
		}
		next.Port, next.TTL = was.Port, was.TTL
	}
}

// LinkChange lists the changes of a reload on one link.
type LinkChange struct {
	Link           int
	Added, Removed []Member
	Params         bool // priority or ping parameters differ
	New, Gone      bool // the link itself
}

// Changes compares two configurations for the transport: removed members are to
// be taken out before the added ones come in.
func Changes(old, next *Config) []LinkChange {
	var list []LinkChange
	for i := range next.Links {
		a, b := &old.Links[i], &next.Links[i]
		if !a.Configured && !b.Configured {
			continue
		}
		ch := LinkChange{Link: i, New: !a.Configured, Gone: !b.Configured}
		ch.Removed = without(a.Members, b.Members)
		if b.Configured {
			ch.Added = without(b.Members, a.Members)
		}
		ch.Params = a.Priority != b.Priority || a.PingIntervalMs != b.PingIntervalMs || a.PingTimeoutMs != b.PingTimeoutMs ||
			a.PingPrecision != b.PingPrecision || a.PongCount != b.PongCount
		if ch.New || ch.Gone || ch.Params || len(ch.Added)+len(ch.Removed) > 0 {
			list = append(list, ch)
		}
	}
	return list
}

// without returns the members of a that are not in b.
func without(a, b []Member) []Member {
	in := make(map[Member]bool, len(b))
	for _, m := range b {
		in[m] = true
	}
	var rest []Member
	for _, m := range a {
		if !in[m] {
			rest = append(rest, m)
		}
	}
	return rest
}

// String prints a member for the log.
func (m Member) String() string { return fmt.Sprintf("%d:%s", m.NodeID, m.Addr) }
