package ctl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// The key of a node between the two transactions of a join or a removal, and its values. A join appends a random ID.
const (
	pendingKey    = "pending"
	pendingJoin   = "join-"
	pendingRemove = "remove"
)

// nodesOf returns the nodelist of a file that is known to be valid.
func nodesOf(text []byte) []editor.Node {
	nodes, _ := editor.Nodes(text)
	return nodes
}

func nodeWithID(text []byte, id uint32) (editor.Node, bool) {
	for _, n := range nodesOf(text) {
		if n.ID == id {
			return n, true
		}
	}
	return editor.Node{}, false
}

// pending returns the unfinished operation of a node, or "".
func pending(text []byte, id uint32) string {
	if n, ok := nodeWithID(text, id); ok && (n.Votes == 0 || needsOneVoteEach(text)) {
		return value(text, n.Key(pendingKey))
	}
	return ""
}

func isJoining(text []byte, id uint32) bool { return strings.HasPrefix(pending(text, id), pendingJoin) }

func pendingNodes(text []byte) []editor.Node {
	keepVotes := needsOneVoteEach(text)
	return slices.DeleteFunc(nodesOf(text), func(n editor.Node) bool { return n.Votes > 0 && !keepVotes || value(text, n.Key(pendingKey)) == "" })
}

// draft is a file under a series of edits. The first error ends them.
type draft struct {
	text []byte
	err  error
}

func (d *draft) set(key string, v any) {
	if d.err == nil {
		d.text, d.err = editor.Set(d.text, key, fmt.Sprint(v))
	}
}

func (d *draft) unset(key string) {
	if d.err == nil {
		d.text, d.err = editor.Unset(d.text, key)
	}
}

// markPending lists a node with its pending operation, and without a vote where that is possible.
func markPending(text []byte, n editor.Node, operation string) ([]byte, error) {
	d := draft{text: text}
	if _, listed := nodeWithID(text, n.ID); !listed {
		n.Votes = 1
		d.text, d.err = editor.AddNode(text, n)
	}
	n, _ = nodeWithID(d.text, n.ID)
	if !needsOneVoteEach(text) {
		d.set(n.Key("quorum_votes"), 0)
	}
	d.set(n.Key(pendingKey), operation)
	return d.adjustQuorum(text)
}

// withVote completes the join of a listed node.
func withVote(text []byte, id uint32) ([]byte, error) {
	n, listed := nodeWithID(text, id)
	if !listed {
		return nil, fmt.Errorf("another administrator has removed node %d meanwhile", id)
	}
	d := draft{text: text}
	d.unset(n.Key("quorum_votes"))
	d.unset(n.Key(pendingKey))
	return d.adjustQuorum(text)
}

// withSite labels a listed node, unless the label is empty.
func withSite(text []byte, id uint32, site string) ([]byte, error) {
	if n, listed := nodeWithID(text, id); listed && site != "" {
		return editor.Set(text, n.Key("site"), site)
	}
	return text, nil
}

// withoutNode deletes a node, if it is listed.
func withoutNode(text []byte, id uint32) ([]byte, error) {
	if _, listed := nodeWithID(text, id); !listed {
		return text, nil
	}
	var d draft
	d.text, d.err = editor.RemoveNode(text, id)
	d.dropTieBreaker(id)
	return d.adjustQuorum(text)
}
