package clm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Node is a member of the cluster.
type Node struct {
	ID      uint32
	Name    string
	Address []byte // 4 or 16 bytes
	Boot    int64  // ns since 1970
	Since   uint64 // number of the view in which it came
}

// Change says what has become of a node.
type Change uint32

// The values of SaClmClusterChangesT.
const (
	NoChange     Change = 1
	Joined       Change = 2
	Left         Change = 3
	Reconfigured Change = 4
)

// Item is a node in a notification.
type Item struct {
	Node
	Change Change
}

// maxNodes bounds the descriptions.
const maxNodes = 1024

// Kinds of changes.
const (
	describe = 1 + iota
	view
)

// Describe is the change by which a node describes itself.
func Describe(n Node) []byte {
	var w pack.Writer
	w.Uint(describe)
	n.append(&w)
	return w
}

// View is the change by which a node says who is in the ring. The views of a cluster that has been started anew go on behind
// hint.
func View(hint uint64, ids []uint32) []byte {
	var w pack.Writer
	w.Uint(view, hint, uint64(len(ids)))
	for _, id := range ids {
		w.Uint(uint64(id))
	}
	return w
}

func (n Node) append(w *pack.Writer) {
	w.Uint(uint64(n.ID), uint64(n.Boot), n.Since)
	w.Bytes([]byte(n.Name))
	w.Bytes(n.Address)
}

func parseNode(r *pack.Reader) Node {
	return Node{ID: uint32(r.Uint()), Boot: int64(r.Uint()), Since: r.Uint(), Name: string(r.Bytes()), Address: slices.Clone(r.Bytes())}
}

// State is the membership. Use New.
type State struct {
	// Changed, optional, is called with each new view: the members, and those that have left.
	Changed func(items []Item)

	number  uint64
	known   map[uint32]Node
	members map[uint32]Node
}

// New returns a state without members.
func New(changed func(items []Item)) *State {
	return &State{Changed: changed, known: make(map[uint32]Node), members: make(map[uint32]Node)}
}

// Number is that of the view.
func (s *State) Number() uint64 { return s.number }

// Members are those of the view, in the order of their ids.
func (s *State) Members() (list []Node) {
	for _, id := range slices.Sorted(maps.Keys(s.members)) {
		list = append(list, s.members[id])
	}
	return list
}

// Member returns a member by its id.
func (s *State) Member(id uint32) (n Node, ok bool) {
	n, ok = s.members[id]
	return n, ok
}

// Knows says whether a node has described itself.
func (s *State) Knows(id uint32) bool {
	_, ok := s.known[id]
	return ok
}

// Outdated says whether the view is not that of these nodes.
func (s *State) Outdated(ids []uint32) bool {
	n := 0
	for _, id := range ids {
		if !s.Knows(id) {
			continue
		}
		if n++; s.members[id].ID != id {
			return true
		}
	}
	return n != len(s.members)
}

// Change implements replica.State.
func (s *State) Change(_ replica.Client, change []byte) []byte {
	result := cserr.OK
	r := pack.Read(change)
	switch r.Uint() {
	case describe:
		n := parseNode(r)
		n.Since = 0
		if r.Err() != nil || len(s.known) >= maxNodes {
			result = cserr.InvalidParam
			break
		}
		s.known[n.ID] = n
	case view:
		hint, ids := r.Uint(), make([]uint32, 0)
		for range r.Count() {
			ids = append(ids, uint32(r.Uint()))
		}
		if r.Err() != nil {
			result = cserr.InvalidParam
			break
		}
		s.view(hint, ids)
	default:
		result = cserr.InvalidParam
	}
	return []byte{byte(result)}
}

func (s *State) view(hint uint64, ids []uint32) {
	if !s.Outdated(ids) {
		return // two nodes have said the same
	}
	s.number = max(s.number+1, hint)
	before := s.members
	s.members = make(map[uint32]Node)
	for _, id := range ids {
		n, ok := s.known[id]
		if !ok {
			continue
		}
		if n.Since = s.number; before[id].ID == id {
			n.Since = before[id].Since
		}
		s.members[id] = n
	}
	for id := range before {
		if _, ok := s.members[id]; !ok {
			delete(s.known, id) // it describes itself anew when it comes back
		}
	}
	s.tell(before)
}

// Gone implements replica.State. Nodes leave with the ring.
func (s *State) Gone(replica.Client) {}

// Ask returns the number of the view and its members.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	w.Uint(s.number, uint64(len(s.members)))
	for _, n := range s.Members() {
		n.append(&w)
	}
	return w
}

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	w := pack.Writer(s.Ask(nil))
	w.Uint(uint64(len(s.known)))
	for _, id := range slices.Sorted(maps.Keys(s.known)) {
		s.known[id].append(&w)
	}
	return w, nil
}

// Load implements replica.State. A view that comes so is told as well.
func (s *State) Load(saved []byte) error {
	r := pack.Read(saved)
	before := s.members
	s.known, s.members = make(map[uint32]Node), make(map[uint32]Node)
	s.number = r.Uint()
	for _, m := range []map[uint32]Node{s.members, s.known} {
		for range r.Count() {
			n := parseNode(r)
			m[n.ID] = n
		}
	}
	if err := r.Verify(saved, s.invariants, s.Save); err != nil {
		return err
	}
	s.tell(before)
	return nil
}

// tell says what is different from the membership before.
func (s *State) tell(before map[uint32]Node) {
	var items []Item
	changed := false
	for id, n := range s.members {
		change := NoChange
		if was, ok := before[id]; !ok || was.Since != n.Since {
			change, changed = Joined, true
		}
		items = append(items, Item{n, change})
	}
	for id, n := range before {
		if _, ok := s.members[id]; !ok {
			items, changed = append(items, Item{n, Left}), true
		}
	}
	if changed && s.Changed != nil {
		slices.SortFunc(items, func(a, b Item) int { return cmp.Compare(a.ID, b.ID) })
		s.Changed(items)
	}
}
