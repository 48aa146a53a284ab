package clients

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

const sec = time.Second

// writes are the deliveries of a closed loop.
func writes(at time.Duration, sender, count int) (t Trace) {
	for i := range count {
		t = append(t, Event{Sent: at, At: at + 1, Write: Write{sender, i + 1}})
		at++
	}
	return t
}

func change(at time.Duration, seq int, quorum Kind, left Set, members ...int) Trace {
	return Trace{{At: at, Kind: Left, Nodes: left}, {At: at, Kind: Installed, Ring: Ring{seq, members[0]}}, {At: at, Kind: quorum, Nodes: SetOf(members...)}}
}

func TestModels(t *testing.T) {
	join := slices.Concat[Trace]
	two, three := SetOf(1, 2), SetOf(3)
	merge := func(at time.Duration) Trace { return change(at, 2, Quorate, Set{}, 1, 2, 3) }
	alone := func(at time.Duration, id int) Trace {
		return change(at, 1, Inquorate, two.Union(three).Without(SetOf(id)), id)
	}
	evict := join(change(8*sec, 1, Quorate, three, 1, 2), writes(9*sec, 1, 5))
	fenced, reset := Resets{Pacemaker: three, DLM: three}, Resets{Pacemaker: three, DLM: three, SBD: three}
	for name, row := range map[string]struct {
		majority, minority Trace
		want               Score
	}{
		"deliveries in flight":  {writes(0, 3, 2), writes(0, 3, 4), Score{}},
		"brief absence":         {join(evict, merge(10*sec)), join(alone(8*sec, 3), merge(10*sec)), Score{Resets: fenced}},
		"return in one change":  {change(sec, 2, Quorate, three, 1, 2, 3), change(sec, 2, Quorate, two, 1, 2, 3), Score{Resets: fenced}},
		"writes without quorum": {evict, join(alone(8*sec, 3), writes(9*sec, 3, 9)), Score{Resets: reset}},
		"last pass":             {evict, join(writes(0, 3, 1), alone(8*sec, 3)), Score{LastPass: 1, Resets: reset}},
		"minority loses":        {evict, join(writes(0, 3, 3), alone(8*sec, 3)), Score{Lost: 2, LastPass: 1, Resets: reset}},
		"minority wins":         {join(evict, merge(20*sec)), join(writes(0, 3, 9), alone(8*sec, 3), merge(20*sec)), Score{Lost: 4, LastPass: 1, Resets: reset}},
		"locks after takeover":  {evict, join(writes(9*sec, 3, 2), alone(10*sec, 3)), Score{Lost: 1, LastPass: 1, Owners: three, Resets: reset}},
		"late loss of quorum":   {evict, alone(14*sec, 3), Score{Owners: three, Resets: reset}},
		"paused daemon":         {evict, Trace{{Kind: Paused}}, Score{Resets: reset}},
		"short pause":           {nil, Trace{{Kind: Paused}, {At: 4 * sec, Kind: Resumed}}, Score{}},
		"no side has quorum":    {join(change(sec, 1, Inquorate, three, 1, 2), merge(2*sec)), join(alone(sec, 3), merge(2*sec)), Score{Resets: Resets{DLM: three}}},
	} {
		if got := (Run{Traces: []Trace{row.majority, row.majority, row.minority}, To: 30 * sec}).Score(nil); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}

func TestSetOfALargeRing(t *testing.T) {
	a, b := SetOf(1, 63, 64, 256), SetOf(64, 128, 200, 256)
	if got := a.Intersect(b).IDs(); !slices.Equal(got, []int{64, 256}) || a.Union(b).Len() != 6 || a.Without(b) != SetOf(1, 63) {
		t.Errorf("intersection %v, union %v, difference %v", got, a.Union(b), a.Without(b))
	}
	if all := (Run{Traces: make([]Trace, 256)}).All(); all.Len() != 256 || !all.Has(256) || all.Has(0) || !a.Outranks(b) || b.Outranks(a) {
		t.Errorf("all nodes: %v; %v outranks %v: %t", all, a, b, a.Outranks(b))
	}
}

func TestProxmoxNeedsWritesWithQuorum(t *testing.T) {
	r := Run{Traces: []Trace{writes(30*sec, 1, 1), append(Trace{{Kind: Inquorate}}, writes(30*sec, 2, 1)...), writes(30*sec, 1, 1)}, To: 70 * sec}
	if got := r.Score([]int{1}); got.Resets.Proxmox != SetOf(2, 3) || got.Longest.Round(sec) != 40*sec {
		t.Error(got)
	}
}

func TestOrderOfScores(t *testing.T) {
	ascending := []Score{{LastPass: 1}, {Gaps: faults.Gaps{Stalled: time.Hour}}, {Resets: Resets{SBD: SetOf(1, 2)}}, {Owners: SetOf(1)}, {Lost: 1}}
	for i, a := range ascending {
		for j, b := range ascending {
			if got := a.WorseThan(b); (len(got) > 0) != (i > j) {
				t.Errorf("%v is worse than %v by %q", a, b, got)
			}
		}
	}
}

func TestStaleQuorum(t *testing.T) {
	evict := change(8*sec, 1, Quorate, SetOf(3), 1, 2)
	for want, minority := range map[time.Duration]Trace{
		0:        {{At: 7 * sec, Kind: Inquorate}},
		6 * sec:  {{At: sec, Kind: Inquorate}, {At: 2 * sec, Kind: Quorate, Nodes: SetOf(1, 2, 3)}, {At: 14 * sec, Kind: Inquorate}},
		22 * sec: nil,
	} {
		if got := (Run{Traces: []Trace{evict, evict, minority}, To: 30 * sec}).StaleQuorum(); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
