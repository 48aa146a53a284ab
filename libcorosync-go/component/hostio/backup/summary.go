package backup

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"math"
)

var errEnvelope = errors.New("the snapshot's client table is malformed")

// Summary is what a snapshot shows without its service.
type Summary struct {
	SnapshotVersion uint64 `json:"snapshot_version"`
	Clients         uint64 `json:"clients"`
	// Bytes and SHA256 are those of the service's data, without the envelope.
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// Summarize reads a snapshot to its end. docs/snapshot-format.md specifies the envelope.
func Summarize(snapshot io.Reader) (s Summary, err error) {
	number := func() (n uint64) {
		if err == nil {
			err = binary.Read(snapshot, binary.LittleEndian, &n)
		}
		return n
	}
	if s.SnapshotVersion, s.Clients = 1, number(); s.Clients == math.MaxUint64 {
		s.SnapshotVersion, s.Clients = number(), number()
	}
	for i := uint64(0); i < s.Clients && err == nil; i++ {
		if node, process, _ := number(), number(), number(); max(node, process) > math.MaxUint32 {
			return s, errEnvelope
		}
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF || err == nil && s.SnapshotVersion == 0 {
		return s, errEnvelope
	}
	if err != nil {
		return s, err
	}
	hash := sha256.New()
	s.Bytes, err = io.Copy(hash, snapshot)
	s.SHA256 = hex.EncodeToString(hash.Sum(nil))
	return s, err
}
