package status

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// Tolerance says which single failures would cost the present members their quorum.
type Tolerance struct {
	Nodes  []uint32 `json:"critical_nodes"`
	Sites  []string `json:"critical_sites"`
	Device bool     `json:"critical_device"`
	// Survives and Fails are sentences for people. Either may be empty.
	Survives string `json:"survives"`
	Fails    string `json:"fails"`
}

// tolerance returns nil unless votequorum has decided that this partition is quorate.
func (c *Cluster) tolerance() *Tolerance {
	if !c.Quorate || c.Still || c.Expected == 0 {
		return nil
	}
	t := &Tolerance{Nodes: []uint32{}, Sites: []string{}}
	var nodes, sites, others failures
	unlabelled := 0
	for _, n := range c.Nodes {
		if !n.Member {
			continue
		}
		if nodes.add(c.name(n.ID), !c.survives(failureSet{nodes: []uint32{n.ID}})) {
			t.Nodes = append(t.Nodes, n.ID)
		}
		if n.Site == "" {
			unlabelled++
		}
	}
	voting := slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Device == deviceVoting })
	if voting {
		t.Device = others.add(c.Device.called(), !c.survives(failureSet{device: true}))
	}
	for _, s := range c.sites() {
		hasMembers, name := len(c.staying(s.nodes)) < c.members(), "site "+s.name
		critical := (hasMembers || s.device && voting) && !c.survives(s.failureSet)
		if critical {
			t.Sites = append(t.Sites, s.name)
		}
		if s.device && voting {
			name += " (which has " + c.Device.called() + ")"
		}
		if hasMembers { // otherwise it is lost already, or the device stands for it
			sites.add(name, critical)
		}
	}
	if len(t.Sites) > len(sites.critical) { // "any one site" would include that of the device
		sites.add("site "+c.Device.Site, true)
	}
	t.Survives = sentence("quorum survives the loss of ", slices.Concat(nodes.survived("node"), sites.survived("site"), others.harmless))
	t.Fails = sentence("quorum does NOT survive the loss of ", slices.Concat(nodes.fatal("node"), sites.fatal("site"), others.critical))
	if unlabelled > 0 && len(sites.harmless) > 0 {
		t.Survives += fmt.Sprintf("; %d member(s) have no site", unlabelled)
	}
	return t
}

// failures are the names of nodes or of sites, by the effect of their loss.
type failures struct{ harmless, critical []string }

// mostNamed keeps each sentence short in a large cluster.
const mostNamed = 3

func (f *failures) add(name string, critical bool) bool {
	if critical {
		f.critical = append(f.critical, name)
	} else {
		f.harmless = append(f.harmless, name)
	}
	return critical
}

func (f *failures) survived(kind string) []string {
	switch {
	case len(f.harmless) > 1 && len(f.critical) == 0:
		return []string{"any one " + kind}
	case len(f.harmless) > mostNamed:
		return []string{fmt.Sprintf("one of %d %ss", len(f.harmless), kind)}
	}
	return f.harmless
}

func (f *failures) fatal(kind string) []string {
	switch {
	case len(f.critical) <= mostNamed:
		return f.critical
	case len(f.harmless) == 0:
		return []string{"any " + kind}
	}
	const shown = mostNamed - 1
	return append(f.critical[:shown:shown], fmt.Sprintf("one of %d more %ss", len(f.critical)-shown, kind))
}

func sentence(start string, choices []string) string {
	switch last := len(choices) - 1; {
	case last < 0:
		return ""
	case last > 0:
		return start + strings.Join(choices[:last], ", ") + " or " + choices[last]
	}
	return start + choices[0]
}

func (c *Cluster) toleranceText(w io.Writer) {
	if c.Tolerance == nil {
		return
	}
	for _, text := range []string{c.Tolerance.Survives, c.Tolerance.Fails} {
		if text != "" {
			c.paragraph(w, "", text)
		}
	}
}
