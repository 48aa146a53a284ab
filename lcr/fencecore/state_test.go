package fencecore

import (
	"os"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// input is a change about node 9 from a process of another node, or with op "gone" the exit of that process.
type input struct {
	by         uint32
	op         fencing.Op
	ring, seen uint64
	clean      bool
}

func apply(inputs ...input) (s *State, causes []string) {
	s = &State{Changed: func() {}, Concluded: func(r ipcmsg.FenceResult) { causes = append(causes, r.Cause) }}
	for _, in := range inputs {
		by := replica.Client{Node: in.by, Number: 1}
		if in.op == "gone" {
			s.Gone(by)
			continue
		}
		s.Change(by, fencing.Encode(fencing.Change{Op: in.op, Key: fencing.Key{Node: 9, Ring: in.ring}, Seen: in.seen, Clean: in.clean}))
	}
	return s, causes
}

func TestState(t *testing.T) {
	request, again := input{1, fencing.OpRequest, 8, 4, false}, input{1, fencing.OpRequest, 16, 12, false}
	stopped := input{2, fencing.OpRequest, 8, 4, true}
	by := func(node uint32, op fencing.Op) input { return input{node, op, 8, 4, false} }
	claim, succeed, fail := by(1, fencing.OpClaim), by(1, fencing.OpSucceed), by(1, fencing.OpFail)
	for name, c := range map[string]struct {
		inputs   []input
		state    fencing.State
		ring     uint64
		executor uint32
		results  int
	}{
		"the first claim wins":            {[]input{request, claim, by(2, fencing.OpRequest), by(2, fencing.OpClaim)}, fencing.Pending, 8, 1, 0},
		"only the executor concludes":     {[]input{request, claim, by(2, fencing.OpSucceed)}, fencing.Pending, 8, 1, 0},
		"a claim ends with its process":   {[]input{request, claim, by(1, "gone"), by(2, fencing.OpClaim)}, fencing.Pending, 8, 2, 0},
		"later requests share the result": {[]input{request, claim, succeed, {2, fencing.OpRetry, 20, 0, false}, claim}, fencing.Fenced, 8, 0, 1},
		"a request keeps a failure":       {[]input{request, claim, fail, request}, fencing.Failed, 8, 0, 1},
		"a retry ends it":                 {[]input{request, claim, fail, by(1, fencing.OpRetry)}, fencing.Pending, 8, 0, 1},
		"a confirmation is final":         {[]input{request, claim, by(2, fencing.OpConfirm), fail}, fencing.Confirmed, 8, 0, 1},
		"a new incarnation":               {[]input{request, claim, succeed, again}, fencing.Pending, 16, 0, 1},
		"a late result":                   {[]input{request, claim, again, succeed, by(1, fencing.OpWithdraw)}, fencing.Pending, 16, 0, 0},
		"a late confirmation":             {[]input{again, by(1, fencing.OpConfirm)}, fencing.Pending, 16, 0, 0},
		"a clean stop":                    {[]input{{1, fencing.OpRequest, 8, 0, false}, claim, stopped}, fencing.Stopped, 5, 0, 0},
		"a failure after a clean stop":    {[]input{{2, fencing.OpRequest, 20, 4, true}, again}, fencing.Pending, 16, 0, 0},
		"an outdated clean stop":          {[]input{again, stopped}, fencing.Pending, 16, 0, 0},
	} {
		s, causes := apply(c.inputs...)
		e := s.Entries[0]
		if len(s.Entries) != 1 || e.Record.State != c.state || e.Record.Key.Ring != c.ring || e.Executor.Node != c.executor || len(causes) != c.results {
			t.Errorf("%s: %+v, results %v", name, s.Entries, causes)
		}
	}
	if s, _ := apply(request, by(2, fencing.OpWithdraw), claim, by(1, "future")); len(s.Entries) != 0 {
		t.Errorf("after a withdrawal: %+v", s.Entries)
	}
}

// Processes of different releases exchange this snapshot.
func TestSnapshot(t *testing.T) {
	golden, err := os.ReadFile("testdata/v1.json")
	if err != nil {
		t.Fatal(err)
	}
	want, _ := apply(input{1, fencing.OpRequest, 8, 4, false}, input{2, fencing.OpClaim, 8, 0, false})
	if saved, err := want.Save(); err != nil || string(saved)+"\n" != string(golden) {
		t.Errorf("saved %s (%v)", saved, err)
	}
	got, _ := apply()
	if err := got.Load(golden); err != nil || !slices.Equal(got.Entries, want.Entries) {
		t.Errorf("loaded %+v (%v)", got.Entries, err)
	}
}

// Of two equal halves, exactly one yields. A majority never does.
func TestYields(t *testing.T) {
	ring := func(members []uint32, absent ...uint32) (r ipcmsg.Absences) {
		for _, id := range members {
			r.Members = append(r.Members, ipcmsg.NamedNode{ID: id, Name: string('a' + rune(id-1))})
		}
		for _, id := range absent {
			r.Absent = append(r.Absent, ipcmsg.Absence{NamedNode: ipcmsg.NamedNode{ID: id, Name: string('a' + rune(id-1))}})
		}
		return r
	}
	yields := func(prefer uint32, ring ipcmsg.Absences) bool {
		r := newRace(Policy{Preferred: prefer, Delay: 1}, ring, ring.Absent[0], 0)
		return r != nil && r.second
	}
	for prefer, firstYields := range map[uint32]bool{0: false, 1: false, 2: true} {
		if yields(prefer, ring([]uint32{1}, 2)) != firstYields || yields(prefer, ring([]uint32{2}, 1)) == firstYields {
			t.Errorf("prefer %d: the wrong node yields", prefer)
		}
		if yields(prefer, ring([]uint32{3, 4, 5}, 1, 2)) {
			t.Errorf("prefer %d: a majority yields", prefer)
		}
	}
}
