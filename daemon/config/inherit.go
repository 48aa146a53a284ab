package config

import (
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// Inherit applies the keys that the previous daemon of a live upgrade has stored in m, but may not have known.
func (c *Config) Inherit(m *icmap.Map) {
	c.Totem.readSwitches(m, "")
	c.Quorum.TwoNode = readQuorum(m).TwoNode
}

// isDurableKey matches service.NAME.durable.
func isDurableKey(key string) bool {
	name, ok := strings.CutPrefix(key, "service.")
	return ok && strings.HasSuffix(name, ".durable")
}

// LacksDurability reports whether the file has or had the option durable, and was last read by a release that does
// not assign it to its service. Only the file can then tell which services are durable.
func (c *Config) LacksDurability(m *icmap.Map) bool {
	for key := range c.origin {
		if isDurableKey(key) {
			return false
		}
	}
	_, lacks := c.origin["service.durable"]
	for key := range m.All("service.") { // left from before a rollback
		_, configured := c.origin[strings.TrimSuffix(key, "durable")+"program"]
		lacks = lacks || isDurableKey(key) && configured
	}
	return lacks
}

// CommitDurability applies only the option durable of the candidate's services.
func (c *Candidate) CommitDurability(m *icmap.Map, running *Config) error {
	if c.err != nil {
		return c.err
	}
	reloadDurable(m, c.m, logsys.Discard())
	for key, value := range c.m.All("service.") {
		if !isDurableKey(key) {
			continue
		}
		if err := m.Set(key, value); err != nil {
			return err
		}
		running.origin[key] = c.origin[key]
	}
	return nil
}
