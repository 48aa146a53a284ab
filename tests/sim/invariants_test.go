package sim

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
)

// withField returns a hand-over state in which one field, given as "part.field.field", has another value.
func withField(state []byte, path string, value thing) []byte {
	names := strings.Split(path, ".")
	out := []byte{state[0]}
	for in := state[1:]; len(in) > 0; {
		name := in[:4+binary.LittleEndian.Uint32(in)]
		in = in[len(name):]
		data := in[4 : 4+binary.LittleEndian.Uint32(in)]
		in = in[4+len(data):]
		if string(name[4:]) == names[0] {
			r := release{in: data, rnd: rand.New(rand.NewPCG(1, 1))}
			root := r.value()
			field := &root
			for _, name := range names[1:] {
				if field.kind == kindPointer {
					field = &field.of[0]
				}
				field = &field.of[slices.Index(field.shape.names, name)]
			}
			*field = value
			w := releaseWriter{known: map[*shape]uint64{}}
			w.value(root)
			data = w.out
		}
		out = append(binary.LittleEndian.AppendUint32(append(out, name...), uint32(len(data))), data...)
	}
	return out
}

// upgradeWith upgrades one node of a healthy cluster, and returns why the new daemon refused the state.
func upgradeWith(t *testing.T, change func([]byte) []byte) (refusal string) {
	t.Helper()
	plan := quiet(2)
	c := New(plan.Seed, plan, Options{LogLevel: -1, Mutant: &Mutant{State: change}})
	c.Start()
	c.Heal()
	c.Settle()
	c.run(time.Second)
	c.hosts[0].proc.replace(replacePatience)
	if !c.runUntil(time.Second, func() bool { return c.faults["replaced"] == 1 }) {
		t.Fatalf("no upgrade was attempted: %v", c.violations)
	}
	for _, v := range c.violations {
		refusal += v.String()
	}
	return refusal
}

func TestInconsistentStateIsRefused(t *testing.T) {
	zero, number := thing{kind: kindZero}, thing{kind: kindUnsigned, bytes: binary.AppendUvarint(nil, 77777)}
	for _, x := range []struct {
		field string
		value thing
		want  string
	}{
		{"totem/srp/machine.delivered", zero, "last delivered message"},
		{"totem/srp/machine.id", number, "belongs to node 77777"},
		{"totem/srp/machine.state", zero, "not operational"},
		{"totem/srp/machine.target", number, "next hop"},
		{"totem/srp/machine.deadlines?.token", zero, "token timeout"},
		{"totem/srp/machine.regular", zero, "sort queue"},
		{"totem/srp/machine.regular.count", number, "sort queue"},
		{"totem/srp/machine.ring.Seq", number, "but totem is on"},
		{"totem/pg/pg.ordinary.head", number, "send queue"},
		{"services/router.ready", zero, "not synchronized"},
		{"services/router.members", zero, "but totem is on"},
		{"services/cpg/engine.sync.ring", zero, "groups were synchronized"},
		{"services/quorum/engine.quorate", zero, "quorate is false"},
		{"services/quorum/engine.oldRing", zero, "membership is that of"},
		{"services/votequorum/engine.quorate", zero, "quorum decision"},
		{"services/votequorum/engine.ring", zero, "votes were counted"},
		{"services/votequorum/engine.us", zero, "votes of this node"},
		{"services/votequorum/nodes", zero, "node table"},
	} {
		got := upgradeWith(t, func(state []byte) []byte { return withField(state, x.field, x.value) })
		if !strings.Contains(got, handover.ErrInvariant.Error()) || !strings.Contains(got, x.want) {
			t.Errorf("%s: got %q, want a refusal with %q", x.field, got, x.want)
		}
	}
	if got := upgradeWith(t, nil); got != "" {
		t.Errorf("the unchanged state was refused: %s", got)
	}
}
