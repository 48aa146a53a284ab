package component

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/internal/audit"
	"github.com/corosync-go/corosync/libcorosync-go/internal/lease"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// A thorough digest takes up to maxRepeats snapshots within repeatTime, and at least two. A small Go map often repeats
// its order by chance.
const (
	maxRepeats = 64
	repeatTime = 50 * time.Millisecond
)

var errUnstable = errors.New("snapshots of the same state are not identical")

// comparison connects package audit to the server.
type comparison struct {
	*audit.Audit
	hashing bool
	err     error    // why this member abstains; errUnstable is permanent
	logged  []uint32 // the differing nodes
}

// compareReplicas starts a round if one is due, and logs a new result.
func (s *Server) compareReplicas() {
	c := &s.comparison
	if nodes := c.Differing(); !slices.Equal(nodes, c.logged) {
		if c.logged = nodes; len(nodes) > 0 {
			s.notices.Warningf("this replica differs from that on node %s, although they have applied the same changes", join(nodes, " and node "))
		}
	}
	if s.NoComparison || c.hashing || !s.machine.Serving() {
		return
	}
	if msg := c.Request(lease.Now(), s.machine.Stamp()); msg != nil {
		host{s}.Send(msg)
	}
}

func (s *Server) deliverComparison(from replica.Member, msg []byte) {
	take, thorough := s.comparison.Deliver(lease.Now(), from, msg)
	if take && !s.NoComparison && !s.comparison.hashing && s.machine.Serving() {
		s.machine.Observe(func(position replica.Stamp) { s.sendDigest(position, thorough) })
	}
}

// sendDigest takes snapshots now, and hashes them while the service continues.
func (s *Server) sendDigest(position replica.Stamp, thorough bool) {
	c, begin, version := &s.comparison, time.Now(), []byte(s.Version)
	if v, ok := s.Service.(Versioned); ok {
		version = fmt.Append(version, " ", v.SnapshotVersion())
	}
	snapshots, err := takeSnapshots(s.Service, thorough)
	c.hashing = true
	go func() {
		d := audit.Digest{Position: position, Version: crc32.ChecksumIEEE(version), Thorough: thorough}
		if err == nil {
			d.Checksum, d.Bytes, err = checksum(snapshots)
		}
		d.Cost = time.Since(begin)
		s.input(func() {
			if err != nil && c.err == nil {
				s.notices.Warningf("this replica is not compared with the others: %v", err)
			}
			if !errors.Is(c.err, errUnstable) {
				c.err = err
			}
			c.hashing, d.Abstains = false, c.err != nil
			host{s}.Send(d.Message())
		})
	}()
}

// survive turns a panic into an error. All members take a snapshot at the same position, and would crash together.
func survive(err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("panic in a snapshot: %v", cause)
	}
}

func takeSnapshots(service Service, repeat bool) (snapshots []io.Reader, err error) {
	defer survive(&err)
	take := func() (io.Reader, error) {
		saved, err := service.Save()
		if repeat {
			saved = bytes.Clone(saved) // Save may reuse its buffer
		}
		return bytes.NewReader(saved), err
	}
	if streamer, ok := service.(Streamer); ok {
		take = streamer.Snapshot
	}
	for begin := time.Now(); ; {
		r, err := take()
		snapshots = append(snapshots, r)
		if err != nil || !repeat || len(snapshots) == maxRepeats || len(snapshots) > 1 && time.Since(begin) > repeatTime {
			return snapshots, err
		}
	}
}

// checksum returns the CRC-32C and the size that all snapshots have. It skips repetitions that would take long.
func checksum(snapshots []io.Reader) (sum uint32, size uint64, err error) {
	const repeatBytes = 16 << 20
	defer survive(&err)
	for i, r := range snapshots {
		if i > 1 && uint64(i)*size > repeatBytes {
			break
		}
		h := crc32.New(crc32.MakeTable(crc32.Castagnoli))
		n, err := io.Copy(h, r)
		if err != nil {
			return 0, 0, err
		}
		if i > 0 && h.Sum32() != sum {
			return sum, size, errUnstable
		}
		sum, size = h.Sum32(), uint64(n)
	}
	return sum, size, nil
}
