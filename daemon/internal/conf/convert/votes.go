package convert

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/corosync-go/corosync/daemon/config"
)

// isEntry reports whether an entry of the old file has the node's name or one of its addresses.
func (n *node) isEntry(entry config.Statement) bool {
	words := []string{"name"}
	for link := range config.MaxLinks {
		words = append(words, addrKey(link))
	}
	return slices.ContainsFunc(words, func(word string) bool {
		value := config.Last(entry.Body, word).Value
		return value != "" && (value == n.name || slices.Contains(n.addrs, value))
	})
}

// pair gives each node its entry, so that it keeps its ID and votes. It returns the entries that are left over.
func pair(nodes []node, entries []config.Statement, votesKey string) (left []config.Statement, err error) {
	for _, entry := range entries {
		i := slices.IndexFunc(nodes, func(n node) bool { return n.isEntry(entry) })
		switch votes := config.Last(entry.Body, votesKey); {
		case i < 0 && votes.Line != 0 && votes.Value != "1":
			return nil, fmt.Errorf("the %s in line %d would be lost, because no node has the name or an address of that entry; "+
				"use its name or address as NAME in an argument, or delete the entry", votesKey, votes.Line)
		case i < 0:
			left = append(left, entry)
		case nodes[i].entry.Section || slices.ContainsFunc(nodes[i+1:], func(n node) bool { return n.isEntry(entry) }):
			return nil, fmt.Errorf("the entry in line %d cannot be paired with one node; give each node its own name and addresses", entry.Line)
		default:
			nodes[i].entry, nodes[i].votes = entry, votes.Value
		}
	}
	return left, nil
}

// inheritVotes finds the votes of a file without a nodelist: in cman's sections, or in quorum.votes. The latter is that of
// one node, and is taken for all only if that adds up to expected_votes.
func (d *document) inheritVotes(nodes []node) error {
	own := d.last("quorum.votes")
	if entries := d.all("cluster.clusternodes.clusternode"); len(entries) > 0 || own.Line == 0 || own.Value == "1" {
		_, err := pair(nodes, entries, "votes")
		return err
	}
	votes, _ := strconv.ParseUint(own.Value, 10, 32)
	if strconv.FormatUint(votes*uint64(len(nodes)), 10) != d.last("quorum.expected_votes").Value {
		return fmt.Errorf("quorum.votes in line %d applies to one node, and the file does not have the votes of the others; "+
			"add a nodelist with ring0_addr and quorum_votes for each node", own.Line)
	}
	for i := range nodes {
		nodes[i].votes = own.Value
	}
	d.remove(own)
	d.note("Moved quorum.votes to the quorum_votes of each node. Check that the files of the other nodes have the same value.")
	return nil
}

// assignIDs keeps the IDs that knet can use, and gives the other nodes the lowest that no entry has.
func (d *document) assignIDs(nodes []node) {
	free, taken := 0, map[int]bool{}
	for _, entry := range append(d.all("nodelist.node"), d.all("cluster.clusternodes.clusternode")...) {
		taken[nodeID(entry)] = true
	}
	for i := range nodes {
		if nodes[i].id = nodeID(nodes[i].entry); nodes[i].id != 0 {
			continue
		}
		for free++; taken[free]; {
			free++
		}
		nodes[i].id = free
		d.note("Assigned node IDs that knet can use. Update what refers to the old ones, such as Pacemaker's node entries " +
			"and auto_tie_breaker_node.")
	}
}
