package faults

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Choice is a kind of fault with its relative frequency and the bounds of its duration. Short durations are more likely.
type Choice struct {
	Kind     fault.Kind
	Weight   int
	Min, Max time.Duration
}

// Repair ends a fault. It is called until it reports that it is done.
type Repair = func() (done bool)

// Sequence starts random faults, and repairs each after a random time. Faults overlap unless they need the same part of
// the cluster. The seed fixes the candidates and their times; which of them are possible depends on the cluster.
type Sequence struct {
	Seed    uint64
	Nodes   int // at least 2
	Choices []Choice
	// Gap draws the time until the next fault.
	Gap func(*rand.Rand) time.Duration
	// Start applies a fault, or returns nil if it is impossible now.
	Start func(fault.Fault, *rand.Rand) Repair
	// Counts has the number of faults that were started.
	Counts map[fault.Kind]int

	now, next time.Duration
	drawn     uint64
	active    []activeFault
}

type activeFault struct {
	fault.Fault
	until  time.Duration
	repair Repair
}

// Step repairs the faults that are due, and starts the next one if its time has come.
func (s *Sequence) Step(now time.Duration) {
	const attempts = 8
	s.now = now
	s.repairUntil(now)
	if now < s.next {
		return
	}
	s.drawn++
	r := rand.New(rand.NewPCG(s.Seed, s.drawn))
	s.next = now + s.Gap(r)
	for range attempts {
		if f, d := s.draw(r); s.Try(f, d, r) {
			return
		}
	}
}

// Try starts a fault, and reports whether that was possible.
func (s *Sequence) Try(f fault.Fault, d time.Duration, r *rand.Rand) bool {
	if !s.Free(f) {
		return false
	}
	repair := s.Start(f, r)
	if repair != nil {
		s.Hold(f, d, repair)
	}
	return repair != nil
}

// Hold records a fault that has been applied. A partition replaces the previous one, which is not healed first.
func (s *Sequence) Hold(f fault.Fault, d time.Duration, repair Repair) {
	if s.Counts == nil {
		s.Counts = map[fault.Kind]int{}
	}
	s.Counts[f.Kind]++
	s.active = slices.DeleteFunc(s.active, func(a activeFault) bool { return a.Kind == fault.Partition && f.Kind == fault.Partition })
	s.active = append(s.active, activeFault{f, s.now + d, repair})
}

// RepairAll repairs all faults, due or not. Call it until it succeeds.
func (s *Sequence) RepairAll() error {
	if s.repairUntil(math.MaxInt64); len(s.active) > 0 {
		return fmt.Errorf("not yet repaired: %v", s.active[0].Fault)
	}
	return nil
}

func (s *Sequence) repairUntil(limit time.Duration) {
	for i := len(s.active) - 1; i >= 0; i-- { // a repair may call Free
		if a := s.active[i]; a.until <= limit && a.repair() {
			s.active = slices.Delete(s.active, i, i+1)
		}
	}
}

// Free reports whether no active fault uses a part of the cluster that f needs.
func (s *Sequence) Free(f fault.Fault) bool {
	return !slices.ContainsFunc(s.active, func(a activeFault) bool {
		shared := parts[a.Kind] & parts[f.Kind]
		return shared == paths || shared != 0 && a.Node == f.Node
	})
}

// Healthy reports whether no active fault concerns the daemon or the service of a node.
func (s *Sequence) Healthy(node int) bool { return s.Free(fault.Fault{Kind: fault.Kill, Node: node}) }

// The parts of a node, and the paths between all nodes.
const (
	daemon = 1 << iota
	clients
	link
	queue
	disk
	sharedMemory
	paths
)

var parts = map[fault.Kind]int{
	fault.Kill: daemon, fault.Leave: daemon, fault.Pause: daemon, fault.CrashLoop: daemon, fault.Replace: daemon,
	fault.KillService: daemon, fault.PauseService: daemon, fault.ReplaceService: daemon,
	fault.PowerOff: daemon | clients | link | sharedMemory, fault.KillClients: clients, fault.PauseClients: clients,
	fault.Disconnect: link, fault.InterfaceDown: link, fault.Narrow: queue, fault.Cut: paths, fault.Isolate: paths,
	fault.DiskFull: disk, fault.SharedMemoryFull: sharedMemory,
}

func (s *Sequence) draw(r *rand.Rand) (fault.Fault, time.Duration) {
	var urn []Choice
	for _, c := range s.Choices {
		urn = append(urn, slices.Repeat([]Choice{c}, c.Weight)...)
	}
	c, order := pick(r, urn...), r.Perm(s.Nodes)
	f := fault.Fault{Kind: c.Kind, Node: order[0] + 1, Peer: order[1] + 1}
	switch f.Kind {
	case fault.Isolate:
		f.Direction = pick(r, fault.Both, fault.Inbound, fault.Outbound)
	case fault.Narrow:
		f.BitsPerSecond, f.Delay = 8_000_000, 25*ms
	case fault.Partition:
		f.Groups = make([][]int, min(pick(r, 2, 2, 3), s.Nodes))
		for group, i := range order {
			if group >= len(f.Groups) {
				group = r.IntN(len(f.Groups))
			}
			f.Groups[group] = append(f.Groups[group], i+1)
		}
	}
	return f, c.Min + Below(r, c.Max-c.Min)
}

// Below draws a time below the limit. Short ones are more likely.
func Below(r *rand.Rand, limit time.Duration) time.Duration {
	x := r.Float64()
	return time.Duration(x * x * float64(limit))
}
