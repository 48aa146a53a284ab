package replica

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// transcript returns the messages, records or images of the pinned runs.
func transcript(f *testing.F, what string) (list [][]byte) {
	text, err := os.ReadFile("testdata/protocol2.txt")
	third, err3 := os.ReadFile("testdata/protocol3.txt")
	if err := errors.Join(err, err3); err != nil {
		f.Fatal(err)
	}
	for line := range strings.Lines(string(text) + string(third)) {
		if fields := strings.Fields(line); fields[1] == what {
			b, err := hex.DecodeString(fields[2])
			if err != nil {
				f.Fatal(err)
			}
			list = append(list, b)
		}
	}
	return list
}

// tolerant is a member whose group continues after a malformed message or a failure of another member.
type tolerant struct{ *recorded }

func (tolerant) SetAside(io.Reader) error { return nil }

func (h tolerant) Send(msg []byte) {
	h.queue = append(h.queue, func() {
		for _, m := range h.machines {
			if m.Err() == nil {
				_ = deliver(m, h.self, slices.Clip(bytes.Clone(msg))) // hosts log it
			}
		}
	})
}

// enter adds a member of protocol 1, or a volatile, durable or ephemeral one of protocol 2 or 3. It delivers nothing.
func (g *recorder) enter(self Member, mode uint8) tolerant {
	h := tolerant{&recorded{recorder: g, self: self}}
	options, nodes := []Options{{}, {Env: h}, {Env: h, Log: h}, {Env: h, Ephemeral: true}}[mode%4], []uint32{7, 8}
	if mode%8 > 4 {
		options.Store, nodes = h, []uint32{7, 8, 9}
	}
	h.machine = NewWith(self, &appended{}, h, options)
	g.members, g.machines = append(g.members, self), append(g.machines, h.machine)
	h.machine.Nodes(nodes, []uint32{7, 8, 9})
	h.machine.Formed(44)
	h.machine.Vacant([]uint32{8, 9})
	for _, m := range g.machines {
		m.View(g.members, nil)
		m.Thaw()
	}
	return h
}

func (g *recorder) step(n int) {
	for ; n > 0 && len(g.queue) > 0; n-- {
		g.queue[0]()
		g.queue = g.queue[1:]
	}
}

// FuzzDeliver inserts a message at any point of a join with its state transfer. The group comes to rest, and each member
// either reports a failure or has a history that can be stored and recovered.
func FuzzDeliver(f *testing.F) {
	const nonce = 9002
	for i, msg := range append(transcript(f, "message"),
		append(message(kindPart, nonce, 9, 0, 0), 'a'), message(kindAdopt, 701), message(kindRetry, nonce), message(kindResume, nonce),
		message(kindHeartbeat, nonce, 1, 2), message(kindExpire, nonce, 9, 500, 901),
		appendList(message(kindSkip, nonce), []uint64{8<<32 | 400}),
		appendBytes(message(kindBatch, nonce), message(kindGone, 701)),
	) {
		f.Add(msg, uint8(i), uint8(i), i%3 == 0)
	}
	f.Fuzz(func(t *testing.T, msg []byte, mode, at uint8, fromJoiner bool) {
		checkReport(t, msg)
		g := &recorder{t: t}
		sender := g.enter(Member{Node: 7, Process: 300}, mode)
		sender.machine.Propose(701, 5, []byte("a"))
		g.run()
		joiner := g.enter(Member{Node: 8, Process: 400}, mode)
		if fromJoiner {
			sender = joiner
		}
		g.step(int(at % 40))
		sender.Send(msg)
		joiner.machine.Propose(801, 6, []byte("b"))
		if g.step(1000); len(g.queue) > 0 {
			t.Fatal("the group does not come to rest")
		}
		for _, m := range g.machines {
			if events, size := m.Backlog(); events > len(msg)+2 || size < 0 || size > len(msg)+2 {
				t.Errorf("a backlog of %d events with %d bytes", events, size)
			}
			if m.Err() == nil {
				checkImage(t, m)
			}
		}
	})
}

func checkReport(t *testing.T, msg []byte) {
	const head = 1 + 4*8
	in := reader{b: msg[min(len(msg), head):]}
	if r := parseReport(&in, Member{}, here{}); !in.bad {
		if again := parseReport(&reader{b: r.append(nil)}, Member{}, here{}); !reflect.DeepEqual(again, r) {
			t.Errorf("%+v is read back as %+v", r, again)
		}
	}
}

// checkImage requires that a machine's image restores its history. It applies the backlog.
func checkImage(t *testing.T, m *Machine) {
	image, err := m.Image()
	again := New(Member{}, &appended{}, &recorded{})
	if err := errors.Join(err, again.Restore(image)); err != nil {
		t.Fatal(err)
	}
	if m.options.Store != nil { // its image ends with the last placed event
		m.held, m.stamp, m.old = m.held[:m.placed], m.stampAt(m.placed), m.placed
	}
	m.apply(len(m.held))
	got, want := again.state.(*appended).text, m.state.(*appended).text
	if !bytes.Equal(got, want) || again.Stamp() != m.Stamp() || !maps.Equal(again.clients, m.clients) {
		t.Errorf("restored %q, %v, %v\nwant     %q, %v, %v", got, again.Stamp(), again.clients, want, m.Stamp(), m.clients)
	}
}

// FuzzRecover loads an image and two records. A history that is accepted can be stored again, and its member serves.
func FuzzRecover(f *testing.F) {
	records := transcript(f, "record")
	for i := 1; i < len(records); i++ {
		f.Add(transcript(f, "image")[i%2], records[i-1], records[i])
	}
	f.Fuzz(func(t *testing.T, image, first, second []byte) {
		third := NewWith(Member{}, &appended{}, &recorded{}, Options{Store: &recorded{}})
		if third.Restore(bytes.NewReader(image)) == nil && third.Replay(first) == nil && third.Replay(second) == nil {
			checkImage(t, third)
		}
		g, state := &recorder{t: t}, &appended{}
		h := &recorded{recorder: g, self: Member{Node: 7, Process: 301}}
		m := NewWith(h.self, state, h, Options{Env: h, Log: h})
		h.machine, g.machines = m, []*Machine{m}
		if m.Restore(bytes.NewReader(image)) != nil || m.Replay(first) != nil || m.Replay(second) != nil {
			return
		}
		checkImage(t, m)
		m.Recovered()
		m.Nodes([]uint32{7}, []uint32{7})
		m.Formed(48)
		m.View([]Member{h.self}, nil)
		m.Thaw()
		m.Propose(1, 1, []byte("new"))
		if g.run(); !bytes.HasSuffix(state.text, []byte("new")) || len(m.clients) != 1 {
			t.Errorf("%v with %q and the clients %v", m.Phase(), state.text, m.clients)
		}
	})
}
