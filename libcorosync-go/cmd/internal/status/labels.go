package status

import (
	"net/netip"
	"slices"
	"strings"
)

// groupLabel drops the terminator that Pacemaker, DLM and pmxcfs count as part of a group's name. It stays, as \x00, if
// nothing else distinguishes the group.
func (c *Cluster) groupLabel(name string) string {
	bare, terminated := strings.CutSuffix(name, "\x00")
	if terminated && bare != "" && !strings.HasSuffix(bare, "\x00") && !slices.ContainsFunc(c.Groups, func(g Group) bool { return g.Name == bare }) {
		name = bare
	}
	return strings.ReplaceAll(name, "\x00", `\x00`)
}

// withShortNames returns a copy whose nodes lack the domain that all of them share.
func (c *Cluster) withShortNames() *Cluster {
	short, shared := *c, ""
	short.Nodes = nil
	for _, n := range c.Nodes {
		host, domain, _ := strings.Cut(n.Name, ".")
		if _, err := netip.ParseAddr(n.Name); err == nil || domain == "" || shared != "" && domain != shared {
			return c
		}
		node := *n
		node.Name, shared = host, domain
		short.Nodes = append(short.Nodes, &node)
	}
	return &short
}

// memberList names nodes, abbreviated on a terminal.
func (c *Cluster) memberList(ids []uint32, separator string) string {
	if c.width > 0 {
		return c.abbreviated(ids, separator)
	}
	return c.joined(ids, separator)
}

func (c *Cluster) joined(ids []uint32, separator string) string {
	var names []string
	for _, id := range ids {
		names = append(names, c.name(id))
	}
	return strings.Join(names, separator)
}

// abbreviated shortens a sorted list that has most members once each.
func (c *Cluster) abbreviated(ids []uint32, separator string) string {
	var others []uint32
	for _, n := range c.Nodes {
		if n.Member && !slices.Contains(ids, n.ID) {
			others = append(others, n.ID)
		}
	}
	switch {
	case len(ids)+len(others) != c.members() || len(ids) <= 3*len(others)+1:
		return c.joined(ids, separator)
	case len(others) > 0:
		return "all members except " + c.names(others)
	}
	return "all members"
}
