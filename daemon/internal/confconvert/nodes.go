package confconvert

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/corosync-go/corosync/daemon/config"
)

type node struct {
	name  string
	addrs []string // by link
}

// convertNodes completes the nodelist or writes a new one, and returns the number of nodes.
func (d *document) convertNodes(args []string) (int, error) {
	listed, links := d.all("nodelist.node"), d.links()
	if len(args) == 0 && len(listed) > 0 {
		return len(listed), d.completeNodes(listed, links)
	}
	nodes := d.members(links)
	if len(args) > 0 {
		var err error
		if nodes, err = parseNodes(args); err != nil {
			return 0, err
		}
		links = max(links, len(nodes[0].addrs))
	}
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(n node) bool { return len(n.addrs) != links }) {
		return 0, needNodes(links)
	}
	lines := []string{"nodelist {"}
	for i, n := range nodes {
		lines = append(lines, "\tnode {")
		if name := d.nameOf(n, links); name != "" {
			lines = append(lines, "\t\tname: "+name)
		}
		lines = append(lines, "\t\tnodeid: "+strconv.Itoa(i+1))
		for link, addr := range n.addrs {
			lines = append(lines, "\t\t"+addrKey(link)+": "+addr)
		}
		lines = append(lines, "\t}")
	}
	for _, s := range d.all("nodelist") {
		d.remove(s)
	}
	d.appendLines(append(lines, "}")...)
	d.note("Added a nodelist, with node IDs from 1 to %d.", len(nodes))
	return len(nodes), nil
}

func needNodes(links int) error {
	example := "NAME=ADDRESS" + strings.Repeat(",ADDRESS", links-1)
	return fmt.Errorf("the address of each node on each of %d link(s) is required; give all nodes as arguments: %s %s", links, example, example)
}

// members pairs the member sections of the rings by their order.
func (d *document) members(links int) (nodes []node) {
	for link := range links {
		for _, iface := range d.all("totem.interface") {
			if linkOf(iface) != link {
				continue
			}
			for i, s := range config.Find(iface.Body, "member.memberaddr") {
				if i == len(nodes) {
					nodes = append(nodes, node{})
				}
				nodes[i].addrs = append(nodes[i].addrs, s.Value)
			}
		}
	}
	if links > 1 && len(nodes) > 0 {
		d.note("Check the nodelist: the members of the rings were paired by their order.")
	}
	return nodes
}

func parseNodes(args []string) (nodes []node, err error) {
	for _, arg := range args {
		name, addrs, named := strings.Cut(arg, "=")
		if !named {
			name, addrs = "", arg
		}
		n := node{name, strings.Split(addrs, ",")}
		unfit := func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune(" {}#", r) }
		if strings.ContainsFunc(arg, unfit) || slices.Contains(n.addrs, "") || len(n.addrs) > config.MaxLinks {
			return nil, fmt.Errorf("the node %q is not of the form [NAME=]ADDRESS[,ADDRESS]... with at most %d addresses", arg, config.MaxLinks)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// nameOf returns the name of a node. Several links require one, so the first address stands in.
func (d *document) nameOf(n node, links int) string {
	if n.name != "" || links == 1 {
		return n.name
	}
	d.note("Named nodes after their ring0_addr. Change each name to the one that Pacemaker uses for the node.")
	return n.addrs[0]
}

func (d *document) completeNodes(listed []config.Statement, links int) error {
	free, taken := 0, map[int]bool{}
	for _, s := range listed {
		taken[nodeID(s)] = true
	}
	for _, s := range listed {
		n := node{name: config.Last(s.Body, "name").Value}
		for link := range links {
			n.addrs = append(n.addrs, config.Last(s.Body, addrKey(link)).Value)
		}
		if slices.Contains(n.addrs, "") {
			return needNodes(links)
		}
		if name := d.nameOf(n, links); name != n.name {
			d.set(s, "name", name)
		}
		if nodeID(s) != 0 {
			continue
		}
		for free++; taken[free]; {
			free++
		}
		d.set(s, "nodeid", strconv.Itoa(free))
		d.note("Assigned node IDs that knet can use. Update what refers to the old ones, such as Pacemaker's node entries.")
	}
	return nil
}
