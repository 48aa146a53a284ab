package editor

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// MaxLinks is the number of addresses that a node can have.
const MaxLinks = 8

// Node is an entry of the nodelist.
type Node struct {
	ID    uint32 // 0 if the file has none
	Name  string
	Votes uint32
	Links [MaxLinks]string // addresses or host names, by link number

	path string
}

// Key returns the cmap name of a key of a node that Nodes has returned.
func (n Node) Key(name string) string { return n.path + "." + name }

// String returns the node's name. As in Pacemaker, the default is the first address.
func (n Node) String() string { return cmp.Or(n.Name, cmp.Or(n.Links[:]...)) }

// Is reports whether the node has a name or ID.
func (n Node) Is(nameOrID string) bool {
	return strings.EqualFold(n.String(), nameOrID) || n.ID != 0 && fmt.Sprint(n.ID) == nameOrID
}

// Nodes returns the nodelist in file order.
func Nodes(text []byte) ([]Node, error) {
	f, err := parse(text)
	if err != nil {
		return nil, err
	}
	return f.nodelist(), nil
}

func (f *file) nodelist() []Node {
	nodes := make([]Node, len(f.nodes))
	for i, e := range f.nodes {
		nodes[i] = Node{ID: e.number("nodeid", 0), Name: e.value("name"), Votes: e.number("quorum_votes", 1), path: e.path}
		for link := range MaxLinks {
			nodes[i].Links[link] = e.value(linkKey(link))
		}
	}
	return nodes
}

func (e entry) number(name string, fallback uint32) uint32 {
	n, err := strconv.ParseUint(strings.TrimPrefix(e.value(name), "+"), 10, 32)
	if err != nil {
		return fallback
	}
	return uint32(n)
}

func linkKey(link int) string { return fmt.Sprintf("ring%d_addr", link) }

// Find returns the only node with a name or ID.
func Find(nodes []Node, nameOrID string) (Node, error) {
	var found []Node
	var names []string
	for _, n := range nodes {
		names = append(names, n.String())
		if n.Is(nameOrID) {
			found = append(found, n)
		}
	}
	switch len(found) {
	case 0:
		return Node{}, fmt.Errorf("no node has the name or ID %q; the nodes are: %s", nameOrID, strings.Join(names, ", "))
	case 1:
		return found[0], nil
	}
	return Node{}, fmt.Errorf("%q is the name or ID of both %s and %s", nameOrID, found[0], found[1])
}

// AddNode appends an entry to the nodelist. It does not check for duplicates.
func AddNode(text []byte, n Node) ([]byte, error) {
	f, err := parse(text)
	if err != nil {
		return nil, err
	}
	if err := checkValue("the node's name or address", n.Name+strings.Join(n.Links[:], "")); err != nil {
		return nil, err
	}
	lines := []string{"name: " + n.String(), fmt.Sprint("nodeid: ", n.ID)}
	for link, addr := range n.Links {
		if addr != "" {
			lines = append(lines, linkKey(link)+": "+addr)
		}
	}
	if n.Votes != 1 {
		lines = append(lines, fmt.Sprint("quorum_votes: ", n.Votes))
	}
	if err := f.add("nodelist", f.wrap("node", lines)); err != nil {
		return nil, err
	}
	return f.text()
}

// RemoveNode deletes the entry with an ID from the nodelist.
func RemoveNode(text []byte, id uint32) ([]byte, error) {
	f, err := parse(text)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(f.nodelist(), func(n Node) bool { return n.ID == id })
	if i < 0 {
		return nil, fmt.Errorf("no node has the ID %d", id)
	}
	f.remove(f.nodes[i])
	return f.text()
}
