package config

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// maxNodes is totem.MaxNodes, which is in a higher layer.
const maxNodes = 512

// maxXMLSize bounds cluster.conf, whose decoder is much slower than the scanner.
const maxXMLSize = 2 << 20

// maxErrorText is longer than any message about the lines of a corosync.conf.
const maxErrorText = 1536

// clip shortens a name or value of cluster.conf, which has no limit on lines, before many keys or messages copy it.
func clip(s string, n int) string { return s[:min(len(s), n)] }

// nodeCounter holds the entries of the nodelist and of each interface's member list, by the prefix of their keys. It
// counts keys and not sections, because a key with dots can define a node too.
type nodeCounter map[string]map[string]bool

// overflows records a key, and reports whether it adds the first node too many to its list.
func (c nodeCounter) overflows(key string) bool {
	list, node := "nodelist.node.", ""
	if _, _, ok := nodeKey(key); ok {
		node, _, _ = strings.Cut(key[len(list):], ".")
	} else if list, node, ok = strings.Cut(key, ".member."); !ok || !strings.HasPrefix(list, "totem.interface.") {
		return false
	}
	if c[list] == nil {
		c[list] = map[string]bool{}
	}
	before := len(c[list])
	c[list][node] = true
	return before == maxNodes && len(c[list]) > maxNodes
}

// directorySize applies the limits of one file to the sum of a directory's files.
type directorySize struct{ bytes, lines int }

func (s *directorySize) add(text []byte) error {
	s.bytes += len(text)
	for range bytes.Lines(text) {
		s.lines++
	}
	if s.bytes > braceconf.MaxSize || s.lines > braceconf.MaxLines {
		return fmt.Errorf("directory too large; the limit is %d MiB and %d lines in all its files", braceconf.MaxSize>>20, braceconf.MaxLines)
	}
	return nil
}
