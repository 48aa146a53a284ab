package replica

import (
	"bytes"
	"fmt"
	"math"
	"slices"
)

// contains reports whether the history is known to have all that a session has acknowledged up to a position.
func (h *image) contains(session, position uint64) bool {
	if h.placement != nil {
		if end, cut := h.placement.cuts[session]; cut && position > end {
			return false
		}
	}
	return slices.Contains(h.lineage, session)
}

// diverged reports whether this member has applied changes that the history is not known to contain.
func (m *Machine) diverged(h *image) bool {
	return m.tip != 0 && !m.options.Ephemeral && !h.contains(m.tip, m.tipAt)
}

func (m protocol3) keepDiverged(h *image) error {
	if !m.diverged(h) {
		m.keepUnapplied(h, 0, false)
		return nil
	}
	snapshot, err := m.stream()
	if err == nil {
		m.keepUnapplied(h, 0, false)
		m.suspendLog()
		m.options.Store.SaveSnapshot(snapshot)
	}
	return err
}

// keepUnapplied saves the placed changes after the first common events, if another member may have acknowledged them.
// differ says that the history is known to have others in their place. docs/replication.md specifies the format.
func (m protocol3) keepUnapplied(h *image, common int, differ bool) {
	if m.options.Ephemeral {
		return
	}
	var text []byte
	differ = differ && !h.contains(m.loggedSession, math.MaxUint64)
	for i := common; i < m.placed; i++ {
		e, position := &m.held[i], m.stamp.Events-uint64(m.old)+uint64(i)+1
		unnamed := m.recovered && e.token>>tokenBits > m.marked.holds // the log ends before it names the event's session
		if e.kind == kindChange && (differ || unnamed || !h.contains(m.loggedSession, position)) {
			text = fmt.Appendf(text, "change %d node %d bytes %d\n%s\n", position, e.client.Node, len(e.change), e.change)
		}
	}
	if len(text) > 0 {
		m.suspendLog()
		m.options.Store.SaveChanges(bytes.NewReader(text))
	}
}

// suspendLog leaves the log as it is until the next call of the Store has completed.
func (m protocol3) suspendLog() {
	m.detached = m.options.Log != nil
	m.suspended++
	m.voting.expect(func(Record) {
		m.suspended--
		m.rewriteLog()
	})
}
