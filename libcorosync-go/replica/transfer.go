package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

const (
	// chunkSize and chunksAhead bound what a transfer puts in front of other messages of the ring.
	chunkSize   = 64 << 10
	chunksAhead = 4
	// imageVersion is that of the header of an image.
	imageVersion = 1
	maxHeader    = 4 * MaxWaiting
)

var errImage = errors.New("the header of the image is malformed")

// image is the header of a whole history: the events that are not applied yet, and what describes the history. A
// snapshot follows it.
type image struct {
	mark    mark
	stamp   Stamp // covers held
	tip     uint64
	session uint64 // ID of the last one that was established
	lineage []uint64
	held    []entry
}

// Image returns the whole history, for [Machine.Restore]. It may be read later, on any goroutine.
func (m *Machine) Image() (io.Reader, error) { return m.image(m.Stamp(), m.held) }

func (m *Machine) image(stamp Stamp, held []entry) (io.Reader, error) {
	snapshot, err := m.stream()
	if err != nil {
		return nil, fmt.Errorf("saving the state: %w", err)
	}
	b := m.marked.append(appendNumbers(nil, imageVersion, 0))
	b = appendList(appendNumbers(b, stamp.Events, stamp.Digest, m.tip, m.loggedSession), m.lineage)
	b = appendNumbers(b, uint64(len(held)))
	for i := range held {
		b = held[i].append(b)
	}
	binary.LittleEndian.PutUint64(b[8:], uint64(len(b)-16))
	return io.MultiReader(bytes.NewReader(b), snapshot), nil
}

// readImage reads the header, and leaves the snapshot in r.
func readImage(r io.Reader) (h image, err error) {
	var prefix [2]uint64
	if err := binary.Read(r, binary.LittleEndian, &prefix); err != nil {
		return h, fmt.Errorf("%w: %w", errImage, err)
	}
	if prefix[0] != imageVersion {
		return h, fmt.Errorf("the image has version %d, and this executable reads version %d", prefix[0], imageVersion)
	}
	b, err := io.ReadAll(io.LimitReader(r, int64(min(prefix[1], maxHeader))))
	if err != nil {
		return h, err
	}
	in := reader{b: b}
	h = image{mark: readMark(&in), stamp: Stamp{Events: in.u64(), Digest: in.u64()}, tip: in.u64(), session: in.u64()}
	h.lineage = readList[uint64](&in)
	for range in.count() {
		h.held = append(h.held, readEntry(&in))
	}
	if in.bad || len(in.b) > 0 {
		return h, errImage
	}
	return h, nil
}

// install puts an image in the place of the history up to the last round.
func (m *Machine) install(h image, snapshot io.Reader) error {
	m.forget(m.old)
	if err := m.restoreStream(snapshot); err != nil {
		// Until it exits, this member must not be chosen as the source of a state.
		m.stamp, m.epoch, m.marked = Stamp{}, 0, mark{}
		return fmt.Errorf("loading the state: %w", err)
	}
	for _, e := range h.held {
		m.bytes += len(e.change)
	}
	m.held, m.old = append(h.held, m.held...), len(h.held)
	m.stamp, m.tip, m.lineage = h.stamp, h.tip, h.lineage
	return nil
}

// beginTransfer sends the history as it was at the round. Changes go on meanwhile, and the receivers buffer them.
func (m *Machine) beginTransfer() {
	if m.outgoing, m.failure = m.image(m.stamp, m.held[:m.old]); m.failure != nil {
		return
	}
	for range chunksAhead {
		m.sendChunk()
	}
}

func (m *Machine) sendChunk() {
	if m.outgoing == nil {
		return
	}
	msg := message(kindChunk, m.nonce, 0)
	head := len(msg)
	msg = append(msg, make([]byte, chunkSize)...)
	n, err := io.ReadFull(m.outgoing, msg[head:])
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		msg[head-8], m.outgoing = 1, nil
	} else if err != nil {
		m.failure, m.outgoing = fmt.Errorf("saving the state: %w", err), nil
		return
	}
	m.host.Send(msg[:head+n])
}

func (m *Machine) chunk(b []byte, last bool) {
	m.sendChunk()
	if !m.needs {
		return
	}
	if m.incoming = append(m.incoming, bytes.NewReader(b)); last {
		m.failure = m.receive()
	}
}

// receive replaces this member's history by the one that has arrived.
func (m *Machine) receive() error {
	incoming := io.MultiReader(m.incoming...) // it lets go of each chunk that has been read
	m.incoming = nil
	h, err := readImage(incoming)
	if err != nil {
		return err
	}
	if m.tip != 0 && !m.options.Ephemeral && !slices.Contains(h.lineage, m.tip) {
		snapshot, err := m.stream()
		if err == nil {
			err = m.options.Env.SetAside(snapshot)
		}
		if err != nil {
			return fmt.Errorf("saving the diverged history: %w", err)
		}
	}
	m.abandon()
	if err := m.install(h, incoming); err != nil {
		return err
	}
	s := m.plan.session
	m.phase, m.needs, m.recovered = Running, false, false
	m.epoch, m.loggedSession = m.ring, s.ID
	if m.confirmed != nil {
		// This member may lack changes of this session that the others acknowledge before they count this member.
		m.resetLog(mark{holds: s.Number - 1, ring: s.Ring})
		return m.failure
	}
	m.marked = mark{holds: s.Number, ring: s.Ring}
	m.host.Send(message(kindConfirm, m.nonce, m.count))
	return nil
}

// confirmedBy notes that a member has the state, and the events up to index.
func (m *Machine) confirmedBy(from Member, index uint64) {
	if m.reports[from] == nil {
		return
	}
	if m.confirmed != nil {
		m.confirmed[from] = index + 1
	}
	if i := slices.Index(m.receivers, from); i >= 0 {
		if m.receivers = slices.Delete(m.receivers, i, i+1); from == m.self {
			m.logMark(mark{holds: m.plan.session.Number, ring: m.ring}, 0)
		}
	}
}
