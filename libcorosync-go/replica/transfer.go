package replica

import (
	"errors"
	"fmt"
	"io"
	"slices"
)

// chunkSize and chunksAhead bound what a transfer puts in front of other messages of the ring.
const (
	chunkSize   = 64 << 10
	chunksAhead = 4
)

// outflow is the rest of a stream that the source sends.
type outflow struct {
	kind kind
	data io.Reader
}

// beginTransfer sends the history as it was at the round. Changes go on meanwhile, and the receivers buffer them.
func (m *Machine) beginTransfer() {
	suffix, needsImage := m.agreed.suffix()
	if suffix != nil {
		m.outgoing = append(m.outgoing, outflow{kindSuffix, suffix})
	}
	if needsImage {
		image, err := m.image(m.old)
		if err != nil {
			m.failure = err
			return
		}
		m.outgoing = append(m.outgoing, outflow{kindChunk, image})
	}
	for range chunksAhead {
		m.sendChunk()
	}
}

func (m *Machine) sendChunk() {
	if len(m.outgoing) == 0 {
		return
	}
	msg := message(m.outgoing[0].kind, m.nonce, 0)
	head := len(msg)
	msg = append(msg, make([]byte, chunkSize)...)
	n, err := io.ReadFull(m.outgoing[0].data, msg[head:])
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		msg[head-8] = byte(len(m.outgoing))
		m.outgoing[0], m.outgoing = outflow{}, m.outgoing[1:]
	} else if err != nil {
		m.failure, m.outgoing = fmt.Errorf("saving the state: %w", err), nil
		return
	}
	m.host.Send(msg[:head+n])
}

// chunk takes a part of a stream. In its last part, end counts this stream and those that follow.
func (m *Machine) chunk(b []byte, end uint64, receive func(io.Reader) error) {
	m.sendChunk()
	if m.needs && m.reports[m.self] != nil && m.failure == nil {
		m.received += uint64(len(b))
		if m.incoming = append(m.incoming, m.keep(b)); end != 0 {
			incoming := io.MultiReader(m.incoming...) // it lets go of each chunk that has been read
			m.incoming = nil
			m.failure = receive(incoming)
		}
	}
	if end == 1 {
		m.streaming = false
		m.reconsider()
	}
}

// receive replaces this member's history by the one that has arrived.
func (m *Machine) receive(incoming io.Reader) error {
	h, err := readImage(incoming)
	if err != nil {
		return err
	}
	if err := m.own.keepDiverged(&h); err != nil {
		return fmt.Errorf("saving the diverged history: %w", err)
	}
	m.abandon()
	m.detached = m.options.Log != nil
	if err := m.install(h, incoming); err != nil {
		return err
	}
	m.caughtUp()
	return m.failure
}

// reliedOn reports whether clients of this member have a part in the history up to the round.
func (m *Machine) reliedOn() bool {
	return m.served || slices.ContainsFunc(m.held[:m.old], func(e entry) bool { return e.by == m.self })
}

// abandon drops the events from before the round, and tells the clients that have relied on this history.
func (m *Machine) abandon() {
	lost := m.reliedOn()
	m.forget(m.old)
	if m.served, m.lastImport = false, 0; lost {
		m.host.Lost()
	}
}

// caughtUp lets a receiver take part in the session.
func (m *Machine) caughtUp() {
	s := m.plan.session
	m.needs, m.epoch, m.loggedSession = false, m.ring, s.ID
	k := mark{holds: s.Number, ring: s.Ring}
	if m.confirmed != nil && !m.countsFromStart(m.self) {
		k.holds--
	}
	m.logMark(k, 0)
	m.phase, m.behind = Running, !m.options.Ephemeral
	m.own.place()
	m.rewriteLog()
	m.holdHistory()
	if m.confirmed == nil {
		m.host.Send(message(kindConfirm, m.nonce, m.count))
	}
}

// Transfer reports whether this member counts as a copy: it has the state, on disk if that is durable, and is a voter. received
// is the number of bytes that it has been sent in this session.
func (m *Machine) Transfer() (complete bool, received uint64) {
	complete = m.Serving() && !m.needs && !slices.Contains(m.receivers, m.self) && (m.options.Log == nil || !m.detached)
	return complete && (m.plan == nil || m.agreed.countsAsCopy()), m.received
}
