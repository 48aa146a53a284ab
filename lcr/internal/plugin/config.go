package plugin

import (
	"errors"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// The kinds of struct statement in lcr/plugin/host.h.
const (
	statementKey uint32 = 1 + iota
	statementOpen
	statementClose
)

// readConfig returns corosync.conf as the body of toStart. The daemon may have read another file, or an earlier version
// of this one, so one that is missing or damaged is no error.
func readConfig(path string) ([]byte, error) {
	text, err := braceconf.ReadFile(path)
	if errors.Is(err, braceconf.ErrTooLarge) {
		return nil, err
	}
	tree, err := braceconf.Parse(string(text), braceconf.Lenient)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", path, err)
	}
	return appendTree(nil, tree), nil
}

func appendTree(b []byte, tree []braceconf.Statement) []byte {
	for _, s := range tree {
		if s.Section {
			b = appendStatement(b, statementOpen, s.Name, "")
			b = appendStatement(appendTree(b, s.Body), statementClose, "", "")
		} else {
			b = appendStatement(b, statementKey, s.Name, s.Value+"\x00") // plug-ins read values as C strings
		}
	}
	return b
}

func appendStatement(b []byte, kind uint32, name, value string) []byte {
	for _, n := range []uint32{kind, uint32(len(name)), uint32(len(value))} {
		b = ne.AppendUint32(b, n)
	}
	return append(append(b, name...), value...)
}
