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

	placement *placement // nil if an earlier release has written the image
}

// Image returns the whole history, for [Machine.Restore]. It may be read later, on any goroutine.
func (m *Machine) Image() (io.Reader, error) {
	m.next = nil
	return m.image(m.own.loggedEvents())
}

// image returns the history with the first n held events.
func (m *Machine) image(n int) (io.Reader, error) {
	snapshot, err := m.stream()
	if err != nil {
		return nil, fmt.Errorf("saving the state: %w", err)
	}
	return io.MultiReader(bytes.NewReader(m.header(n).encode()), snapshot), nil
}

func (m *Machine) header(n int) *image {
	return &image{
		mark: m.marked, stamp: m.stampAt(n), tip: m.tip, session: m.loggedSession, lineage: m.lineage, held: m.held[:n],
		placement: m.own.imageNote(),
	}
}

func (h *image) encode() []byte {
	var note []entry
	if h.placement != nil {
		note = []entry{h.note()}
	}
	b := h.stamp.append(h.mark.append(appendNumbers(nil, imageVersion, 0)))
	b = appendList(appendNumbers(b, h.tip, h.session), h.lineage)
	b = appendNumbers(b, uint64(len(note)+len(h.held)))
	for _, e := range slices.Concat(note, h.held) {
		b = e.append(b, 0)
	}
	binary.LittleEndian.PutUint64(b[8:], uint64(len(b)-16))
	return b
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
	h = image{mark: readMark(&in), stamp: readStamp(&in), tip: in.u64(), session: in.u64()}
	h.lineage = readList[uint64](&in)
	for range in.count() {
		e, _ := readEntry(&in)
		h.held = append(h.held, e)
	}
	if in.bad || len(in.b) > 0 || !h.takeNote() {
		return h, errImage
	}
	return h, nil
}

// install puts an image in the place of the history up to the last round.
func (m *Machine) install(h image, snapshot io.Reader) error {
	m.forget(m.old)
	if err := m.restoreStream(snapshot); err != nil {
		// Until it exits, this member must not be chosen as the source of a state.
		m.stamp, m.epoch, m.marked, m.placement = Stamp{}, 0, mark{}, placement{}
		return fmt.Errorf("loading the state: %w", err)
	}
	for _, e := range h.held {
		m.bytes += len(e.change)
	}
	m.held, m.old = append(h.held, m.held...), len(h.held)
	m.stamp, m.tip, m.lineage = h.stamp, h.tip, h.lineage
	if h.placement == nil { // the digest of its state is not known
		events := h.stamp.Events - uint64(m.old)
		h.placement = &placement{applied: Stamp{Events: events}, tipAt: events}
	}
	m.placement = *h.placement
	if m.placed = m.old; m.old == 0 {
		m.applied = m.stamp
	}
	m.recent.shrink(0)
	return nil
}
