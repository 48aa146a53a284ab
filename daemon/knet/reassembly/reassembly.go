package reassembly

import (
	"errors"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

// maxPartial is the number of unfinished messages of a peer (KNET_DEFRAG_BUFFERS). A partial message also ends
// when it is more than maxPartial numbers old.
const maxPartial = 32

// extendedAge replaces that age for a peer with an incarnation. Its probes, receipts and repeated tokens use up numbers while
// reordered fragments are still in transit.
const extendedAge = 1024

// A restarted peer uses the same numbers for other messages, whose fragments must not be mixed. Its incarnation tells them
// apart. For a peer without one, only the gap between two fragments does.
const (
	// longestGap normally applies.
	longestGap = 10 * time.Second
	// stale applies to a peer without an incarnation that may have restarted: for restartPeriod after its window was cleared,
	// and to a message whose number a later Ping has reported as unused.
	stale         = 100 * time.Millisecond
	restartPeriod = 3 * time.Second
)

// Reasons why a Data makes no message.
var (
	// ErrDuplicate says that the message or the fragment has been here.
	ErrDuplicate = errors.New("duplicate")
	// ErrIncomplete says that more fragments are to come.
	ErrIncomplete = errors.New("incomplete")
	// ErrFragments says that the fragments of a message do not fit each other. The message is lost.
	ErrFragments = errors.New("inconsistent fragments")
)

// Pool has the buffers of fragmented messages, for all peers.
type Pool struct {
	// Extended keeps the partial messages of peers with an incarnation for longer than libknet does.
	Extended bool

	free [][]byte
}

// Get returns a buffer of MaxMessage bytes, to be given back with Put.
func (p *Pool) Get() []byte {
	if n := len(p.free); n > 0 {
		b := p.free[n-1]
		p.free = p.free[:n-1]
		return b
	}
	return make([]byte, packet.MaxMessage)
}

// maxFree bounds what is kept for later.
const maxFree = 64

// Put takes back the buffer of a message.
func (p *Pool) Put(message []byte) {
	if len(p.free) < maxFree {
		p.free = append(p.free, message[:packet.MaxMessage])
	}
}

// Peer is what is known of the messages of one peer.
type Peer struct {
	pool *Pool `handover:"-"`

	last    uint16    `handover:"last"`  // upper end of the window; 0: nothing has come
	seen    table     `handover:"seen"`  // complete
	begun   table     `handover:"begun"` // has had a buffer
	partial []partial `handover:"partial"`
	clock   uint64    `handover:"clock"` // counts fragments, for the age of partial messages

	gotData bool   `handover:"gotData"` // since the last untimed Ping
	untimed uint16 `handover:"untimed"`

	incarnation   uint16        `handover:"incarnation,optional"`
	cautiousUntil clock.Instant `handover:"-"` // the end of restartPeriod
	freshAt       clock.Instant `handover:"-"` // the last Data that was no duplicate
}

// partial is a message of which fragments are missing.
type partial struct {
	packet.DataHeader `handover:"DataHeader"` // of the first that came
	touched           uint64                  `handover:"touched"`
	at                clock.Instant           `handover:"at"` // of the last fragment
	got               uint8                   `handover:"got"`
	have              [4]uint64               `handover:"have"` // fragments that have come
	size              int                     `handover:"size"` // of all fragments but the last; 0: none has come
	last              int                     `handover:"last"` // size of the last one; 0: it has not come
	buf               []byte                  `handover:"buf"`
	suspect           bool                    `handover:"-"` // a Ping has reported its number as unused
}

// New returns a peer of which nothing is known.
func New(pool *Pool) *Peer { return &Peer{pool: pool} }

// Data takes a Data that has come now. It returns the message that is complete with it.
//
// A message of one fragment is payload itself. Any other one is in a buffer that the caller has to give back
// ([Pool.Put]).
func (p *Peer) Data(now clock.Instant, h *packet.DataHeader, payload []byte) (message []byte, err error) {
	// Nothing but old numbers for so long means that another daemon has taken the place of the peer.
	replaced := h.Incarnation == 0 && p.freshAt != 0 && now.Sub(p.freshAt) > restartPeriod && p.last-h.Seq < windowSize && p.seen.get(h.Seq)
	if h.Incarnation != p.incarnation || replaced {
		p.incarnation = h.Incarnation
		p.Clear(0)
	}
	if p.last == 0 {
		p.cautiousUntil = now.Add(restartPeriod)
	}
	p.gotData = true
	p.move(h.Seq)
	if p.seen.get(h.Seq) {
		return nil, ErrDuplicate
	}
	p.freshAt = now
	if h.Fragments == 1 {
		p.seen.set(h.Seq)
		return payload, nil
	}
	i := p.find(h.Seq)
	if i >= 0 && now.Sub(p.partial[i].at) > p.allowedGap(&p.partial[i]) {
		p.drop(i)
		i = p.start(h)
	}
	if i < 0 {
		if p.begun.get(h.Seq) {
			return nil, ErrDuplicate
		}
		p.begun.set(h.Seq)
		i = p.start(h)
	}
	m := &p.partial[i]
	p.clock++
	m.touched, m.at = p.clock, now
	if err := m.add(h, payload); err != nil {
		if errors.Is(err, ErrFragments) {
			p.drop(i)
		}
		return nil, err
	}
	if m.got < m.Fragments {
		return nil, ErrIncomplete
	}
	message = m.buf[:int(m.Fragments-1)*m.size+m.last]
	m.buf = nil
	p.drop(i)
	p.seen.set(h.Seq)
	return message, nil
}

func (p *Peer) allowedGap(m *partial) time.Duration {
	if p.incarnation == 0 && (m.suspect || m.at < p.cautiousUntil) {
		return stale
	}
	return longestGap
}

// add puts a fragment in its place.
func (m *partial) add(h *packet.DataHeader, payload []byte) error {
	if h.Fragments != m.Fragments || h.Compress != m.Compress || h.Channel != m.Channel {
		return ErrFragments
	}
	word, bit := h.Fragment/64, uint64(1)<<(h.Fragment%64)
	if m.have[word]&bit != 0 {
		return ErrDuplicate
	}
	n, before := len(payload), int(m.Fragments-1)
	if h.Fragment < m.Fragments {
		if m.size == 0 {
			m.size = n
			if before*n+max(m.last, 1) > len(m.buf) || m.last > n {
				return ErrFragments
			}
			if m.last > 0 {
				// The last one came first, and waits at the end of the buffer.
				copy(m.buf[before*n:], m.buf[len(m.buf)-m.last:])
			}
		} else if m.size != n {
			return ErrFragments
		}
		copy(m.buf[int(h.Fragment-1)*n:], payload)
	} else {
		switch {
		case n > len(m.buf) || m.size > 0 && (n > m.size || before*m.size+n > len(m.buf)):
			return ErrFragments
		case m.size > 0:
			copy(m.buf[before*m.size:], payload)
		default:
			copy(m.buf[len(m.buf)-n:], payload)
		}
		m.last = n
	}
	m.have[word] |= bit
	m.got++
	return nil
}

func (p *Peer) find(seq uint16) int {
	for i := range p.partial {
		if p.partial[i].Seq == seq {
			return i
		}
	}
	return -1
}

// start makes room for a message, if need be in place of the one that has waited longest.
func (p *Peer) start(h *packet.DataHeader) int {
	if len(p.partial) == maxPartial {
		oldest := 0
		for i := range p.partial {
			if p.partial[i].touched < p.partial[oldest].touched {
				oldest = i
			}
		}
		p.drop(oldest)
	}
	p.partial = append(p.partial, partial{DataHeader: *h, buf: p.pool.Get()})
	return len(p.partial) - 1
}

func (p *Peer) drop(i int) {
	if b := p.partial[i].buf; b != nil {
		p.pool.Put(b)
	}
	n := len(p.partial) - 1
	p.partial[i] = p.partial[n]
	p.partial[n] = partial{}
	p.partial = p.partial[:n]
}

// expire gives up the messages that are too far behind.
func (p *Peer) expire() {
	age := uint16(maxPartial)
	if p.pool.Extended && p.incarnation != 0 {
		age = extendedAge
	}
	for i := len(p.partial) - 1; i >= 0; i-- {
		if p.last-p.partial[i].Seq > age {
			p.drop(i)
		}
	}
}

// Ping takes the sequence number of a Ping.
//
// A periodic one with 0 comes from a peer that has sent nothing yet. If something has come all the same, that was from its last
// life. libknet looks at the numbers of the Pings only: a peer that had died before its second Ping is not heard until it has sent
// as much as in its last life.
//
// One that is not periodic announces the Data of the same number. If no Data came since the last such Ping, what is known may be
// from another time.
func (p *Peer) Ping(seq uint16, timed bool) {
	if timed {
		if seq == 0 && p.last != 0 {
			p.Clear(0)
		}
		for i := range p.partial {
			if m := &p.partial[i]; int16(m.Seq-seq) > 0 {
				m.suspect = true
			}
		}
		return
	}
	if seq != p.untimed {
		p.untimed = seq
		if p.gotData {
			p.gotData = false
		} else {
			p.Clear(seq)
		}
	}
	p.move(seq)
}

// Clear forgets all messages. The window begins at seq, or with 0 at the next number that comes. It is called with
// 0 when no link to the peer works any more.
func (p *Peer) Clear(seq uint16) {
	for len(p.partial) > 0 {
		p.drop(len(p.partial) - 1)
	}
	p.seen, p.begun = table{}, table{}
	p.last = seq
}
