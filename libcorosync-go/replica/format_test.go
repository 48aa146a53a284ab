package replica

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"
)

var record = flag.Bool("record", false, "write the transcript if it does not exist yet")

// appended is a state that is all of its changes.
type appended struct{ text []byte }

func (s *appended) Change(_ Client, change []byte) []byte {
	s.text = append(s.text, change...)
	return nil
}
func (s *appended) Gone(Client)             { s.text = append(s.text, '.') }
func (s *appended) Save() ([]byte, error)   { return bytes.Clone(s.text), nil }
func (s *appended) Load(saved []byte) error { s.text = saved; return nil }

// recorder is a group that writes down its messages and the logs of its members.
type recorder struct {
	t        *testing.T
	lines    strings.Builder
	members  []Member
	machines []*Machine
	queue    []func()
	third    bool // the members have a Store
	rounds   uint64
}

type recorded struct {
	*recorder
	Env
	self    Member
	machine *Machine
	record  Record
	logged  uint64
}

func (r *recorded) Answer(Client, uint64, []byte)   {}
func (r *recorded) Lost()                           {}
func (r *recorded) Established(Outcome)             {}
func (r *recorded) Now() time.Time                  { return time.Time{} }
func (r *recorded) Random() uint64                  { r.rounds++; return 9000 + r.rounds }
func (r *recorded) ReadRecord() (Record, error)     { return r.record, nil }
func (r *recorded) WriteRecord(record Record) error { r.record = record; return nil }
func (r *recorded) Append(record []byte)            { r.store("record", record) }

func (r *recorded) Reset(image io.Reader) {
	b, _ := io.ReadAll(image) // from memory
	r.store("image", b)
}

func (r *recorded) store(what string, b []byte) {
	fmt.Fprintf(&r.lines, "%d %s %x\n", r.self.Node, what, b)
	r.queue = append(r.queue, func() { r.logged++; r.machine.Stored(r.logged) })
}

func (r *recorded) Send(msg []byte) {
	if flags := msg[min(len(msg), 1+4*8):]; kind(msg[0]) == kindHere && r.third { // the transcript predates this capability
		binary.LittleEndian.PutUint64(flags, binary.LittleEndian.Uint64(flags)&^uint64(flagIncumbents))
	}
	fmt.Fprintf(&r.lines, "%d message %x\n", r.self.Node, msg)
	r.queue = append(r.queue, func() {
		for _, m := range r.machines {
			if err := errors.Join(deliver(m, r.self, msg), m.Err()); err != nil {
				r.t.Fatal(err)
			}
		}
	})
}

func (g *recorder) run() {
	for ; len(g.queue) > 0; g.queue = g.queue[1:] {
		g.queue[0]()
	}
}

func (g *recorder) join(self Member) *Machine {
	r := &recorded{recorder: g, self: self}
	options, nodes := Options{Env: r, Log: r}, []uint32{7, 8}
	if g.third {
		options.Store, nodes = r, []uint32{7, 8, 9}
	}
	r.machine = NewWith(self, &appended{}, r, options)
	g.members, g.machines = append(g.members, self), append(g.machines, r.machine)
	r.machine.Nodes(nodes, []uint32{7, 8, 9})
	r.machine.Formed(44)
	r.machine.Vacant([]uint32{8, 9})
	for _, m := range g.machines {
		m.View(g.members, nil)
		m.Thaw()
	}
	g.run()
	return r.machine
}

// The transcript pins protocol 2 and the log, which later releases must read. Never edit it.
func TestProtocol2Format(t *testing.T) {
	g := &recorder{t: t}
	first := g.join(Member{Node: 7, Process: 300})
	first.Propose(701, 5, []byte("a"))
	g.run()
	second := g.join(Member{Node: 8, Process: 400})
	second.Propose(801, 6, []byte("b"))
	first.Leave(701)
	first.Retire()
	g.run()
	g.requireTranscript("testdata/protocol2.txt")
}

// requireTranscript compares the run with a file, and recovers its logs without a Store.
func (g *recorder) requireTranscript(path string) string {
	t := g.t
	golden, err := os.ReadFile(path)
	if *record && err != nil {
		golden = []byte(g.lines.String())
		err = os.WriteFile(path, golden, 0o644)
	}
	if err != nil || string(golden) != g.lines.String() {
		t.Fatalf("the format has changed (%v):\n%s", err, &g.lines)
	}
	for _, node := range []string{"7", "8"} {
		state := &appended{}
		m := NewWith(Member{}, state, nil, Options{})
		if g.replay(m, string(golden), node); string(state.text) != "ab." || m.Stamp() != g.machines[0].Stamp() {
			t.Errorf("node %s recovers %q with %v", node, state.text, m.Stamp())
		}
	}
	return string(golden)
}

// replay gives a machine the log of a node in a transcript.
func (g *recorder) replay(m *Machine, transcript, node string) {
	for line := range strings.Lines(transcript) {
		f := strings.Fields(line)
		b, err := hex.DecodeString(f[2])
		if f[0] == node && f[1] == "image" {
			err = errors.Join(err, m.Restore(bytes.NewReader(b)))
		} else if f[0] == node && f[1] == "record" {
			err = errors.Join(err, m.Replay(b))
		}
		if err != nil {
			g.t.Fatal(err)
		}
	}
}
