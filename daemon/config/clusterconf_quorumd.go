package config

import (
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// quorumDiskModel is the quorum.device.model that a quorumd element yields.
const quorumDiskModel = "qdisk"

// maxLibccsValue is the longest attribute that libccs can read. It takes a longer one for missing, so qdiskd would silently
// drop a heuristic.
const maxLibccsValue = 255

// qdiskdReads are the children of the root element that qdiskd queries. The others are not published, because fence devices and
// resources hold passwords.
var qdiskdReads = []string{"clusternodes", "cman", "logging", "quorumd", "totem"}

// quorumDisk returns the quorumd element, or nil. Management tools leave an empty one behind when the disk is switched off.
func quorumDisk(root *element) *element {
	if e := root.child("quorumd"); len(e.attrs) > 0 || len(e.children) > 0 {
		return e
	}
	return nil
}

// quorumDevice makes qdiskd votequorum's quorum device. Its votes count among the expected ones from the start; cman
// adds them only when it sees them, which lets too few nodes be quorate until then.
func (c *clusterConf) quorumDevice(quorum *section, root, disk *element) {
	cman := root.child("cman")
	nodes, nodeVotes, uniform := c.countVotes(root.child("clusternodes"))
	votes := c.count(disk, "votes", max(nodes, 1)-1)
	expected := max(c.count(cman, "expected_votes", 0), nodeVotes+votes)

	c.element = disk.name
	switch {
	case disk.attr("device") == "" && disk.attr("label") == "":
		c.fail(disk.line, "the attribute device or label is missing")
	case cman.attr("two_node") == "1":
		c.fail(disk.line, "a quorum disk cannot be combined with two_node=\"1\" in <cman>")
	case root.child("quorum").child("device").attr("model") != "":
		c.fail(disk.line, "a quorum disk cannot be combined with another quorum device in <quorum>")
	case disk.attr("votes") == "" && !uniform:
		c.fail(disk.line, "the attribute votes is required unless every node has one vote")
	case votes > 0 && expected-votes < 2:
		c.fail(disk.line, "a quorum disk with votes needs at least two votes of nodes")
	}

	timeout := strconv.FormatUint(c.count(cman, "quorum_dev_poll", c.count(root.child("totem"), "token", cmanTokenMs)), 10)
	quorum.put(cman, "expected_votes", strconv.FormatUint(expected, 10))
	device := quorum.open("device", disk)
	device.put(disk, "model", quorumDiskModel)
	device.put(disk, "votes", strconv.FormatUint(votes, 10))
	device.put(cman, "timeout", timeout)
}

// countVotes returns the number of nodes, the sum of their votes, and whether each has one vote.
func (c *clusterConf) countVotes(list *element) (nodes, votes uint64, uniform bool) {
	uniform = true
	for _, e := range list.children {
		if e.name == "clusternode" {
			v := c.count(e, "votes", 1)
			nodes, votes, uniform = nodes+1, votes+v, uniform && v == 1
		}
	}
	return nodes, votes, uniform
}

// count returns an attribute that is an unsigned number, or fallback if it is missing.
func (c *clusterConf) count(e *element, name string, fallback uint64) uint64 {
	value := strings.TrimSpace(e.attr(name))
	if value == "" {
		return fallback
	}
	n, err := strconv.ParseUint(strings.TrimPrefix(value, "+"), 10, 32)
	if err != nil {
		c.element = e.name
		c.fail(e.line, "the attribute %s must be an integer from 0 to 4294967295, but is %q", name, value)
		return fallback
	}
	return n
}

// publish stores what CMAN's clients read of the file itself: libcman the cluster ID, and qdiskd its settings through libccs.
func (c *clusterConf) publish(root *element) {
	if quorumDisk(root) != nil {
		c.publishElement("cluster.", root, func(e *element) bool { return slices.Contains(qdiskdReads, e.name) })
	}
	if cman := root.child("cman"); cman.attr("cluster_id") != "" {
		c.set(cman.line, "cluster.cman.cluster_id", text(strconv.FormatUint(c.count(cman, "cluster_id", 0), 10)))
	}
}

// publishElement stores the attributes of an element below prefix, and those of the wanted children below them.
func (c *clusterConf) publishElement(prefix string, e *element, wanted func(*element) bool) {
	c.element = e.name
	for _, a := range e.attrs {
		if e.name == "heuristic" && len(a.Value) > maxLibccsValue {
			c.fail(e.line, "the attribute %s has %d bytes, but qdiskd can read at most %d", a.Name.Local, len(a.Value), maxLibccsValue)
		}
		if key := prefix + a.Name.Local; key != "cluster.totem.key" {
			c.set(e.line, key, text(a.Value))
		}
	}
	seen := make(map[string]int)
	for _, child := range e.children {
		if wanted(child) {
			seen[child.name]++
			name := icmap.NthName(child.name, seen[child.name])
			c.publishElement(clip(prefix+name, icmap.KeyMaxLen)+".", child, func(e *element) bool { return e.name != "fence" && e.name != "unfence" })
		}
	}
}
