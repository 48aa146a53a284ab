package ctl

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// maxNodeID is the limit of knet.
const maxNodeID = math.MaxUint16

func (e *entry) matches(n editor.Node) bool {
	return n.String() == e.Name && n.Links == e.Links && n.ID == cmp.Or(e.ID, n.ID)
}

func (e *entry) isListed(text []byte) bool {
	return e.ID != 0 && slices.ContainsFunc(nodesOf(text), e.matches)
}

// assignID returns the ID under which the entry can be added. Joins take turns, because two new nodes could not have
// tested the links between them.
func (e *entry) assignID(text []byte, used uint32) (uint32, error) {
	for _, n := range pendingNodes(text) {
		if e.matches(n) {
			return n.ID, nil
		}
		if isJoining(text, n.ID) {
			return 0, fail(api.Busy, "%s is joining; if that was interrupted, repeat it, or run 'corosyncctl remove %d' on a member", n, n.ID)
		}
	}
	nodes := nodesOf(text)
	return cmp.Or(e.ID, freeID(nodes, used)), e.checkUnique(nodes)
}

func (e *entry) checkUnique(nodes []editor.Node) error {
	for _, n := range nodes {
		switch {
		case strings.EqualFold(n.String(), e.Name):
			return fail(api.Refused, "duplicate name: the cluster already has %s; change this host's name, or remove that node first", describeNode(n))
		case n.ID == e.ID:
			return fail(api.Refused, "duplicate node ID: the cluster already has %s", describeNode(n))
		case slices.ContainsFunc(e.Links[:], func(addr string) bool { return addr != "" && slices.Contains(n.Links[:], addr) }):
			return fail(api.Refused, "duplicate address: the cluster already has %s; if this machine is that node, name it with --node-name", describeNode(n))
		}
	}
	return nil
}

// freeID returns an ID above used and above those of the nodes, or at the limit the lowest free one.
func freeID(nodes []editor.Node, used uint32) uint32 {
	taken := map[uint32]bool{}
	for _, n := range nodes {
		taken[n.ID], used = true, max(used, n.ID)
	}
	id := min(used, maxNodeID)%maxNodeID + 1
	for taken[id] {
		id++
	}
	return id
}

// highestPastID searches the history, because Pacemaker and replicated services remember removed nodes by their IDs.
// Failed joins do not count.
func (s *session) highestPastID(ctx context.Context) (highest uint32, err error) {
	entries, err := s.entries(ctx)
	for _, e := range entries {
		text, _ := s.entryText(ctx, e.ID) // the oldest entry may have just been deleted
		for _, n := range nodesOf(text) {
			if e.Applied && n.ID > highest && !isJoining(text, n.ID) {
				highest = n.ID
			}
		}
	}
	return highest, err
}

// chooseEntry finds this machine in the offered nodelist, or else proposes a new entry.
func (j *joiner) chooseEntry() (*entry, error) {
	name, err := j.localName()
	if err != nil {
		return nil, err
	}
	e := &entry{ID: uint32(j.nodeID), Name: name, Site: j.site, Force: j.force, Accept: j.accepted}
	text := j.offer.State.Text
	for _, n := range nodesOf(text) {
		if j.isThisNode(n, name) {
			e.ID, e.Name, e.Links, e.Refresh = n.ID, n.String(), n.Links, pending(text, n.ID) == ""
			return e, nil
		}
	}
	if e.Links, err = j.chooseAddresses(name); err != nil {
		return nil, err
	}
	if err := checkAddresses(e.node()); err != nil {
		return nil, err
	}
	return e, e.checkUnique(nodesOf(text))
}

// isThisNode requires an address and, unless the machine has a file of this cluster, the name. Options must agree.
func (j *joiner) isThisNode(n editor.Node, name string) bool {
	short := func(s string) string { return strings.ToLower(strings.Split(s, ".")[0]) }
	return (short(n.String()) == short(name) || j.nodeName == "" && j.sameCluster()) &&
		n.ID == cmp.Or(uint32(j.nodeID), n.ID) &&
		!slices.ContainsFunc(j.links.Value(), func(link string) bool { return !hasLink(n, link) }) &&
		slices.ContainsFunc(n.Links[:], func(addr string) bool { return addr != "" && isLocal(addr) })
}

// chooseAddresses assigns the --link options in order, and asks the routing table for the remaining links.
func (j *joiner) chooseAddresses(name string) (addrs [editor.MaxLinks]string, err error) {
	given := j.links.Value()
	if len(given) > len(j.offer.Links) {
		return addrs, fail(badUsage, "--link is given %d times, but the cluster's nodes have only %d", len(given), len(j.offer.Links))
	}
	for i, l := range j.offer.Links {
		if i < len(given) {
			if addrs[l.Number], err = resolveLink(given[i], name, l.Addr); err != nil {
				return addrs, err
			}
			continue
		}
		switch sources := host.Sources(name, l.Addr); {
		case len(sources) == 0 || slices.Contains(addrs[:], sources[0].String()):
			return addrs, fail(api.Refused, "link %d: this node has no permanent address of its own towards %s; configure one, or give --link for each link", l.Number, l.Addr)
		case len(sources) > 1:
			return addrs, ambiguous(fmt.Sprint("link ", l.Number), sources)
		default:
			addrs[l.Number] = sources[0].String()
		}
	}
	return addrs, nil
}
