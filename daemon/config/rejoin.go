package config

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// File returns the content of a file as Prepare has read it.
func (c *Candidate) File(path string) (text []byte, ok bool) {
	f, ok := c.env.files[path]
	return f.data, ok && f.err == nil
}

// Startup returns copies of the configuration and the keys that a start would read. If only their validation fails,
// it returns them together with the error.
func (c *Candidate) Startup() (*Config, *icmap.Map, error) {
	if c.err != nil {
		return nil, nil, c.err
	}
	if c.startErr != nil {
		return nil, nil, c.startErr
	}
	start, keys := *c.start, icmap.New()
	_ = c.atStart.CopyTo(keys) // both have the same capacity
	return &start, keys, start.Validate(keys)
}

// Incompatibilities lists why a node that restarts with c could not work with the peers that it has with the running
// configuration. It does not compare the encryption settings.
func (c *Config) Incompatibilities(running *Config, peers []uint32) (list []string) {
	differs := func(key string, was, next any) {
		if was != next {
			list = append(list, fmt.Sprintf("its file changes %s from %q to %q", key, fmt.Sprint(was), fmt.Sprint(next)))
		}
	}
	differs("its node ID", running.NodeID, c.NodeID)
	differs("totem.transport", running.Totem.Transport, c.Totem.Transport)
	differs("quorum.provider", running.Quorum.Provider, c.Quorum.Provider)
	if c.Totem.Transport == UDP && running.Totem.Transport == UDP {
		differs("the multicast address", running.Links[0].Mcast, c.Links[0].Mcast)
	}
	byCause := map[string][]string{}
	for _, peer := range peers {
		if cause := c.lostPath(running, peer); cause != "" {
			byCause[cause] = append(byCause[cause], fmt.Sprint(peer))
		}
	}
	for cause, ids := range byCause {
		list = append(list, fmt.Sprintf("its file leaves no link to node %s: %s", strings.Join(ids, ", "), cause))
	}
	slices.Sort(list)
	return list
}

// lostPath explains why c keeps none of the running links to a peer. It is empty if one remains.
func (c *Config) lostPath(running *Config, peer uint32) string {
	var causes []string
	for i := range running.Links {
		switch was, next := &running.Links[i], &c.Links[i]; {
		case !was.Configured:
		case was.address(peer) != next.address(peer):
			causes = append(causes, fmt.Sprintf("the peer's ring%d_addr is missing or different", i))
		case was.Local.WithZone("") != next.Local.WithZone(""):
			causes = append(causes, fmt.Sprintf("its own ring%d_addr changes from %v to %v", i, was.Local, next.Local))
		case was.Port != next.Port:
			causes = append(causes, fmt.Sprintf("the mcastport of link %d changes from %d to %d", i, was.Port, next.Port))
		default:
			return ""
		}
	}
	return strings.Join(causes, ", ")
}

func (l *Link) address(node uint32) netip.Addr {
	for _, m := range l.Members {
		if m.NodeID == node {
			return m.Addr.WithZone("")
		}
	}
	return netip.Addr{}
}
