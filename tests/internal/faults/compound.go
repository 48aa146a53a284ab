package faults

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// DrawCompound gives one node up to three faults at once. Their parameters are continuous, and reach further than those of [Draw].
func DrawCompound(seed uint64) Scenario {
	r := rand.New(rand.NewPCG(seed, 7))
	s := Scenario{
		Seed:      seed,
		Nodes:     pick(r, 3, 3, 3, 4, 4, 5, 5, 6, 8, 10),
		Transport: pick(r, "knet", "knet", "knet", "udpu"),
		Token:     pick(r, time.Second, 3*time.Second),
		Traffic:   DrawTraffic(r),
	}
	s.Writer = 1 + r.IntN(s.Nodes)
	s.Faults = drawCompound(r, s.Writer)
	s.Duration = max(40*time.Second, 3*s.StallLimit()).Round(time.Second)
	if r.IntN(2) == 0 {
		s.Length, s.Repeats = share(r, s.TokenTimeout(), 30, 480), r.IntN(3)
		s.Period = s.Length + share(r, s.TokenTimeout(), 100, 300)
		s.Duration = (s.Episodes()[s.Repeats].To + s.StallLimit()).Round(time.Second)
	}
	switch r.IntN(6) {
	case 0:
		s.Votes = slices.Repeat([]int{1}, s.Nodes)
		s.Votes[r.IntN(s.Nodes)] = 2
	case 1:
		s.DrawDevice(r)
	case 2:
		s.CNodes = []int{1 + r.IntN(s.Nodes)}
	}
	return s
}

func drawCompound(r *rand.Rand, node int) (drawn []fault.Fault) {
	direction := func() fault.Direction { return pick(r, fault.Both, fault.Both, fault.Inbound, fault.Outbound) }
	flap, pause := logUniform(r, 300, 15_000), logUniform(r, 100, 6000)
	all := []fault.Fault{
		{Kind: fault.Loss, Node: node, Percent: float64(5 + r.IntN(90)), Direction: direction()},
		{Kind: fault.Delay, Node: node, Delay: logUniform(r, 30, 2500)},
		{Kind: fault.Jitter, Node: node, Delay: logUniform(r, 20, 1500)},
		{
			Kind: fault.Saturated, Node: node, Percent: float64(100 + r.IntN(60)), Delay: logUniform(r, 50, 2500),
			BitsPerSecond: 10_000_000, Direction: direction(),
		},
		{Kind: fault.Flap, Node: node, Period: flap, Down: share(r, flap, 10, 90)},
		{Kind: fault.SlowCPU, Node: node, Period: pause, Down: share(r, pause, 30, 95)},
	}
	for _, i := range r.Perm(len(all))[:1+r.IntN(3)] {
		drawn = append(drawn, all[i])
	}
	return drawn
}

// logUniform takes milliseconds.
func logUniform(r *rand.Rand, least, most float64) time.Duration {
	return time.Duration(least*math.Pow(most/least, r.Float64())) * ms
}

// share takes percentages.
func share(r *rand.Rand, of time.Duration, least, below int) time.Duration {
	return of * time.Duration(least+r.IntN(below-least)) / 100
}
