package format

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

var record = flag.Bool("record", false, "write the transcripts that do not exist yet")

// transcript lists encoded records, each in hexadecimal and as the schema reads it.
type transcript struct {
	t    *testing.T
	text strings.Builder
}

func (tr *transcript) add(record string, data []byte) {
	fmt.Fprintf(&tr.text, "%s %s\n\t%x\n", record, decode(tr.t, record, data), data)
}

func (tr *transcript) compare(name string) {
	path := "testdata/v1/" + name + ".txt"
	golden, err := os.ReadFile(path)
	if *record && errors.Is(err, fs.ErrNotExist) {
		golden = []byte(tr.text.String())
		err = os.WriteFile(path, golden, 0o644)
	}
	if err != nil {
		tr.t.Fatal(err)
	}
	got, want := strings.Split(tr.text.String(), "\n"), strings.Split(string(golden), "\n")
	for i := range min(len(got), len(want)) { // only the last lines are empty
		if got[i] != want[i] {
			tr.t.Fatalf("%s:%d: the released format has changed; see docs/snapshot-format.md\n got %s\nwant %s", path, i+1, got[i], want[i])
		}
	}
}

func save(t *testing.T, state replica.State) []byte {
	t.Helper()
	snapshot, err := state.Save()
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// The services write the same bytes as the release, so each can read the other's.
func TestGoldenServices(t *testing.T) {
	for name, s := range scenarios {
		t.Run(name, func(t *testing.T) {
			tr, state := transcript{t: t}, s.empty()
			for _, step := range s.steps {
				if step.change != nil {
					tr.add(name+".change", step.change)
				}
				fmt.Fprintf(&tr.text, "response [%x]\n", step.apply(state))
				tr.add(name+".snapshot", save(t, state))
			}
			tr.compare(name)
		})
	}
}

// group delivers the messages of its members in total order.
type group struct {
	transcript
	members  []replica.Member
	machines []*replica.Machine
	queue    []func()
}

type host struct {
	*group
	self replica.Member
}

func (h host) Answer(replica.Client, uint64, []byte) {}
func (h host) Lost()                                 {}
func (h host) Random() uint64                        { return uint64(9000 + len(h.members)) }

func (h host) Send(message []byte) {
	const part, partHeader = 3, 25
	if h.add("replica.message", message); message[0] == part {
		h.add("replica.snapshot", message[partHeader:])
	}
	h.queue = append(h.queue, func() {
		for _, m := range h.machines {
			if err := errors.Join(m.Deliver(h.self, 0, message), m.Err()); err != nil {
				h.t.Fatal(err)
			}
		}
	})
}

func (g *group) deliver() {
	for ; len(g.queue) > 0; g.queue = g.queue[1:] {
		g.queue[0]()
	}
}

func (g *group) join(self replica.Member) *replica.Machine {
	g.deliver()
	joined := replica.New(self, scenarios["lck"].empty(), host{g, self})
	g.members, g.machines = append(g.members, self), append(g.machines, joined)
	joined.Formed(44)
	for _, m := range g.machines {
		m.View(g.members, nil)
		m.Thaw()
	}
	g.deliver()
	return joined
}

// The transcript includes history digests, which members of different releases must compute alike.
func TestGoldenReplica(t *testing.T) {
	g := &group{transcript: transcript{t: t}}
	old := g.join(replica.Member{Node: 7, Process: 300})
	old.Propose(701, 5, lckSteps[0].change)
	old.Propose(702, 6, lckSteps[1].change)
	next := g.join(replica.Member{Node: 7, Process: 200})
	next.Adopt(701)
	old.Leave(702)
	g.join(replica.Member{Node: 8, Process: 400}) // its snapshot comes from next
	g.compare("replica")
}
