package convert

import (
	"cmp"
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
	id    int
	votes string           // "" for the default
	entry config.Statement // in the old file, if it has one
}

// convertNodes completes the nodelist or writes a new one, and returns the number of nodes.
func (d *document) convertNodes(args []string) (int, error) {
	nodes, err := d.findNodes(args)
	if err != nil {
		return 0, err
	}
	listed := d.all("nodelist.node")
	var left []config.Statement
	if len(listed) == 0 {
		err = d.inheritVotes(nodes)
	} else if len(args) > 0 {
		left, err = pair(nodes, listed, "quorum_votes")
	}
	if err != nil {
		return 0, err
	}
	for _, entry := range left {
		d.remove(entry)
		d.note("Removed the node in line %d with its ID and its vote: no argument has its name or address.", entry.Line)
	}
	d.assignIDs(nodes)
	d.writeNodes(nodes)
	return len(nodes), nil
}

// findNodes returns the nodes of the arguments, or else of the nodelist, or else of the member sections.
func (d *document) findNodes(args []string) (nodes []node, err error) {
	links := d.links()
	switch listed := d.all("nodelist.node"); {
	case len(args) > 0:
		if nodes, err = parseNodes(args); err != nil {
			return nil, err
		}
		links = max(links, len(nodes[0].addrs))
	case len(listed) > 0:
		for _, entry := range listed {
			n := node{entry: entry}
			for link := range links {
				n.addrs = append(n.addrs, config.Last(entry.Body, addrKey(link)).Value)
			}
			nodes = append(nodes, n)
		}
	default:
		nodes = d.members(links)
	}
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(n node) bool { return len(n.addrs) != links || slices.Contains(n.addrs, "") }) {
		return nil, needNodes(links)
	}
	return nodes, nil
}

// writeNodes edits the entries of the nodelist in place, so that their other keys and comments stay, and adds the rest.
func (d *document) writeNodes(nodes []node) {
	var added []string
	for _, n := range nodes {
		if n.entry.Name == "node" {
			for _, key := range d.keysOf(n) {
				d.set(n.entry, key.Name, key.Value)
			}
			continue
		}
		added = append(added, "\tnode {")
		for _, key := range d.keysOf(n) {
			added = append(added, "\t\t"+key.Name+": "+key.Value)
		}
		added = append(added, "\t}")
	}
	if list := d.last("nodelist"); list.Section {
		d.before[list.End] = append(d.before[list.End], added...)
	} else {
		d.appendLines(slices.Concat([]string{"nodelist {"}, added, []string{"}"})...)
		d.note("Added a nodelist.")
	}
}

func (d *document) keysOf(n node) []config.Statement {
	keys := []config.Statement{{Name: "name", Value: d.nameOf(n)}, {Name: "nodeid", Value: strconv.Itoa(n.id)}, {Name: "quorum_votes", Value: n.votes}}
	for link, addr := range n.addrs {
		keys = append(keys, config.Statement{Name: addrKey(link), Value: addr})
	}
	return slices.DeleteFunc(keys, func(key config.Statement) bool { return key.Value == "" })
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
		n := node{name: name, addrs: strings.Split(addrs, ",")}
		unfit := func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune(" {}#", r) }
		if strings.ContainsFunc(arg, unfit) || slices.Contains(n.addrs, "") || len(n.addrs) > config.MaxLinks {
			return nil, fmt.Errorf("the node %q is not of the form [NAME=]ADDRESS[,ADDRESS]... with at most %d addresses", arg, config.MaxLinks)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// nameOf returns the name of a node. Several links require one, so the first address stands in.
func (d *document) nameOf(n node) string {
	if name := cmp.Or(n.name, config.Last(n.entry.Body, "name").Value); name != "" || len(n.addrs) == 1 {
		return name
	}
	d.note("Named nodes after their ring0_addr. Change each name to the one that Pacemaker uses for the node.")
	return n.addrs[0]
}
