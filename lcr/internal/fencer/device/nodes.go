package device

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Resolve returns the node that has a word as its name or ID. A word that fits two nodes is refused, because the device of
// one would be taken to have fenced the other. An error continues a sentence whose subject is the word.
func Resolve(word string, nodes []ipcmsg.NamedNode) (ipcmsg.NamedNode, error) {
	return only(byWord(nodes)[word])
}

// byWord indexes nodes by name and by ID.
func byWord(nodes []ipcmsg.NamedNode) map[string][]ipcmsg.NamedNode {
	index := map[string][]ipcmsg.NamedNode{}
	for _, n := range nodes {
		id := strconv.FormatUint(uint64(n.ID), 10)
		if index[id] = append(index[id], n); n.Name != "" && n.Name != id {
			index[n.Name] = append(index[n.Name], n)
		}
	}
	return index
}

func only(fits []ipcmsg.NamedNode) (ipcmsg.NamedNode, error) {
	switch len(fits) {
	case 0:
		return ipcmsg.NamedNode{}, errors.New("names no node of the nodelist")
	case 1:
		return fits[0], nil
	}
	return ipcmsg.NamedNode{}, fmt.Errorf("is ambiguous: it is the name or the ID of both node %d and node %d", fits[0].ID, fits[1].ID)
}

// DevicesOf returns the devices of a node in the order of the file. It is an error if there are none.
func (c Config) DevicesOf(n ipcmsg.NamedNode, nodes []ipcmsg.NamedNode) (devices []Device, err error) {
	index := byWord(nodes)
	for _, d := range c.Devices {
		if fits := index[d.Node]; len(fits) == 1 && fits[0] == n {
			devices = append(devices, d)
		}
	}
	if len(devices) == 0 {
		err = errors.New(noDevice(n))
	}
	return devices, err
}

func noDevice(n ipcmsg.NamedNode) string { return ConfigFile + " has no device for " + n.Label() }

// Mismatches describes where the file disagrees with the nodelist, or gives two nodes one plug.
func (c Config) Mismatches(nodes []ipcmsg.NamedNode) (problems []string) {
	if _, err := Resolve(c.Prefer, nodes); err != nil && c.Prefer != "" {
		problems = append(problems, fmt.Sprintf("%s: prefer %v", ConfigFile, err))
	}
	index, covered := byWord(nodes), map[ipcmsg.NamedNode]bool{}
	for _, d := range c.Devices {
		if owner, err := only(index[d.Node]); err != nil {
			problems = append(problems, fmt.Sprintf("%s: %v %v", ConfigFile, d, err))
		} else {
			covered[owner] = true
		}
	}
	for _, n := range nodes {
		if !covered[n] {
			problems = append(problems, noDevice(n))
		}
	}
	problems = append(problems, c.sharedPlugs(index)...)
	const shown = 20
	if more := len(problems) - shown; more > 1 {
		return append(problems[:shown], fmt.Sprintf("%s has %d more mismatches", ConfigFile, more))
	}
	return problems
}
