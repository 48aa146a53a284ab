package storage

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// Revision identifies a transaction. The zero value is that of a file that none has written.
type Revision struct {
	Number uint64 `json:"number"`
	// ID is random. It orders the transactions of two partitions that both had quorum, as two_node permits.
	ID uint32 `json:"id"`
}

func (r Revision) String() string { return fmt.Sprintf("%d-%08x", r.Number, r.ID) }

// After reports whether r supersedes o.
func (r Revision) After(o Revision) bool {
	return cmp.Or(cmp.Compare(r.Number, o.Number), cmp.Compare(r.ID, o.ID)) > 0
}

// RevisionOf returns the revision of a file.
func RevisionOf(text []byte) Revision {
	value, _ := editor.Get(text, api.RevisionKey)
	left, right, _ := strings.Cut(value, "-")
	number, err := strconv.ParseUint(left, 10, 63) // leaves room to count on
	id, idErr := strconv.ParseUint(right, 16, 32)
	if err != nil || idErr != nil {
		return Revision{}
	}
	return Revision{number, uint32(id)}
}

// Digest identifies the text of a file apart from its revision.
func Digest(text []byte) string {
	if plain, err := editor.Unset(text, api.RevisionKey); err == nil {
		text = plain
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// Stamp writes a revision into a file. If the file uses config_version, that becomes higher than previous.
func Stamp(text []byte, r Revision, previous uint64) ([]byte, error) {
	const key = "totem.config_version"
	value, _ := editor.Get(text, key)
	if version, err := strconv.ParseUint(value, 10, 64); err == nil && version != 0 && version <= previous {
		if text, err = editor.Set(text, key, strconv.FormatUint(max(previous, previous+1), 10)); err != nil {
			return nil, err
		}
	}
	return editor.Set(text, api.RevisionKey, r.String())
}
