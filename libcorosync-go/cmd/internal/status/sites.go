package status

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// site is all that has one label.
type site struct {
	name string
	failureSet
}

// sites returns the labels of the nodes and of the quorum device. Those that differ only in case are one site: two
// sites would promise more than the cluster probably survives.
func (c *Cluster) sites() (all []*site) {
	named := func(name string) *site {
		s := findSite(all, name)
		if s == nil {
			s = &site{name: name}
			all = append(all, s)
		}
		return s
	}
	for _, n := range c.Nodes {
		if n.Site != "" {
			s := named(n.Site)
			s.nodes = append(s.nodes, n.ID)
		}
	}
	if c.Device != nil && c.Device.Site != "" {
		named(c.Device.Site).device = true
	}
	return all
}

func findSite(all []*site, name string) *site {
	if i := slices.IndexFunc(all, func(s *site) bool { return strings.EqualFold(s.name, name) }); i >= 0 {
		return all[i]
	}
	return nil
}

func (c *Cluster) hasNodeSites() bool {
	return slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Site != "" })
}

// sitesText replaces the column of sites where nodes have no rows of their own.
func (c *Cluster) sitesText(w io.Writer) {
	if !c.hasNodeSites() {
		return
	}
	var texts []string
	for _, s := range c.sites() {
		texts = append(texts, fmt.Sprintf("%s (%d)", s.name, len(s.nodes)))
	}
	c.paragraph(w, "", "nodes per site: "+strings.Join(texts, ", "))
}

// resolveStop returns what the options of --ok-to-stop name, and the sites among that. A word that names no node may name a site.
func (c *Cluster) resolveStop(words, labels []string) (o failureSet, names []string, err error) {
	if len(words)+len(labels) == 0 {
		return failureSet{nodes: []uint32{c.Here}}, nil, nil
	}
	all := c.sites()
	add := func(more failureSet) {
		for _, id := range more.nodes {
			if !slices.Contains(o.nodes, id) {
				o.nodes = append(o.nodes, id)
			}
		}
		o.device = o.device || more.device
	}
	for i, word := range slices.Concat(words, labels) {
		ids, unknown := c.resolve([]string{word})
		switch s, isLabel := findSite(all, word), i >= len(words); {
		case !isLabel && unknown == nil:
			add(failureSet{nodes: ids})
		case s != nil:
			if add(s.failureSet); !slices.Contains(names, s.name) {
				names = append(names, s.name)
			}
		case isLabel:
			return o, nil, fmt.Errorf("there is no site %q; %s", word, knownSites(all))
		case len(all) > 0:
			return o, nil, fmt.Errorf("%w, and there is no such site; %s", unknown, knownSites(all))
		default:
			return o, nil, unknown
		}
	}
	return o, names, nil
}

func knownSites(all []*site) string {
	if len(all) == 0 {
		return "no node has the key site in corosync.conf"
	}
	var names []string
	for _, s := range all {
		names = append(names, fmt.Sprintf("%q", s.name))
	}
	return "the sites are " + strings.Join(names, ", ")
}

// labelsValue is an option that may be repeated. Unlike cli.StringSlice, it does not split at commas.
type labelsValue []string

func (v *labelsValue) Set(label string) error {
	*v = append(*v, label)
	return nil
}

func (*labelsValue) String() string { return "" }
