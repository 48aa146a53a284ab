package msg

import (
	"bytes"
	"io"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/lcr/internal/saf/stream"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	b := bytes.NewBuffer(make([]byte, 0, s.size()+bytes.MinRead))
	_, err := b.ReadFrom(s.freeze())
	return b.Bytes(), err
}

// Load implements replica.State.
func (s *State) Load(saved []byte) error { return s.Restore(bytes.NewReader(saved)) }

// Snapshot implements replica.Streamer. It shares the messages with the state, which never modifies them.
func (s *State) Snapshot() (io.Reader, error) { return s.freeze(), nil }

// size estimates the snapshot, so that a large one is not copied while it grows.
func (s *State) size() (n int) {
	const queue, message = 512, 32
	for _, q := range s.ids {
		n += queue
		for _, list := range q.Messages {
			for _, m := range list {
				n += message + len(m.Sender) + len(m.Data)
			}
		}
	}
	return n
}

func (s *State) freeze() *stream.Snapshot {
	w := new(stream.Snapshot)
	w.Uint(s.last, uint64(s.due), uint64(len(s.ids)))
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		q := s.ids[id]
		w.Uint(id, uint64(q.Closed), uint64(q.until), uint64(q.owner.Node), q.owner.Number)
		w.Bytes([]byte(q.Name))
		q.Attributes.append(&w.Writer)
		w.Bool(q.open)
		w.Bool(q.unlinked)
		w.Uint(q.Thresholds[:]...)
		for _, list := range q.Messages {
			stream.List(w, slices.Clone(list), (*Message).append)
		}
	}
	w.Uint(uint64(len(s.groups)))
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		w.Bytes([]byte(name))
		w.Uint(uint64(g.Policy), uint64(g.next), uint64(len(g.Members)))
		for _, m := range g.Members {
			w.Bytes([]byte(m))
		}
	}
	w.Uint(uint64(len(s.senders)))
	for _, id := range slices.Sorted(maps.Keys(s.senders)) {
		x := s.senders[id]
		w.Uint(id, uint64(x.by.Node), x.by.Number, x.most)
	}
	return w
}

// Restore implements replica.Streamer. It calls Regrouped with the differences between the groups.
func (s *State) Restore(r io.Reader) error {
	before := s.groups
	s.clear()
	in := stream.NewDecoder(r)
	s.last, s.due = in.Uint(), int64(in.Uint())
	for range in.Items() {
		q := &Queue{ID: in.Uint(), Closed: int64(in.Uint()), until: int64(in.Uint())}
		q.owner = replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}
		q.Name, q.Attributes = string(in.Bytes()), parseAttributes(in)
		q.open, q.unlinked = in.Bool(), in.Bool()
		for i := range q.Thresholds {
			q.Thresholds[i] = in.Uint()
		}
		for i := range q.Messages {
			for range in.Items() {
				m := restoreMessage(in)
				q.Messages[i] = append(q.Messages[i], m)
				q.Used[i] += uint64(len(m.Data))
			}
		}
		if s.ids[q.ID] = q; !q.unlinked {
			s.names[q.Name] = q
		}
	}
	for range in.Items() {
		g := &Group{Name: string(in.Bytes()), Policy: Policy(in.Uint()), next: int(in.Uint())}
		for range in.Items() {
			g.Members = append(g.Members, string(in.Bytes()))
		}
		s.groups[g.Name] = g
	}
	for range in.Items() {
		s.senders[in.Uint()] = sender{by: replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}, most: in.Uint()}
	}
	if err := in.Verify(s.invariants, s.Snapshot); err != nil {
		return err
	}
	s.reportGroups(before)
	return nil
}

// restoreMessage is parseMessage for a stream.
func restoreMessage(in *stream.Decoder) *Message {
	m := &Message{Type: uint32(in.Uint()), Version: uint32(in.Uint()), Priority: uint8(in.Uint()), Sent: int64(in.Uint()), ReplyTo: in.Uint()}
	m.Sender, m.Data = in.Bytes(), in.Bytes()
	return m
}
