//go:build timing

package bench

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// Targets that mean "no worse than the reference", with an allowance for the noise between two equal clusters.
const (
	sameMedian = 0.95
	sameTail   = 1 / 1.2
)

// inTurn measures both clusters alternately, and returns the results by cluster and repetition.
func inTurn[T any](s settings, p pair, measure func(*netns.Cluster) T) (results [2][]T) {
	for range s.reps {
		for i, c := range p {
			results[i] = append(results[i], measure(c))
		}
	}
	return results
}

func each[T, U any](list []T, f func(T) U) (results []U) {
	for _, v := range list {
		results = append(results, f(v))
	}
	return results
}

func (s settings) client(argv ...string) []string {
	if s.realtime {
		return append([]string{"chrt", "-r", "1"}, argv...)
	}
	return argv
}

// sample runs a client that prints latencies in milliseconds.
func (s settings) sample(n *netns.Node, argv ...string) (samples []float64, err error) {
	out, err := n.TryTimeout(5*s.length+time.Minute, "", s.client(argv...)...)
	if err != nil {
		return nil, fmt.Errorf("%s: %v: %w: %s", n.Name, argv, err, out)
	}
	for word := range strings.FieldsSeq(out) {
		v, err := strconv.ParseFloat(word, 64)
		if err != nil {
			return nil, fmt.Errorf("%s: %v: unexpected output: %s", n.Name, argv, out)
		}
		samples = append(samples, v)
	}
	if samples == nil {
		return nil, fmt.Errorf("%s: %v: no samples; increase -length", n.Name, argv)
	}
	return samples, nil
}

// p99 pools the repetitions, because one has too few samples for a tail.
func p99(repetitions [][]float64) float64 {
	all := slices.Sorted(slices.Values(slices.Concat(repetitions...)))
	return all[int(math.Ceil(0.99*float64(len(all))))-1]
}

func (tab *table) addTimes(name string, reference, current []float64, target float64) {
	tab.add(name, "ms", reference, current, ratios(reference, current), target)
}

func (tab *table) addMedian(name string, samples [2][][]float64, target float64) {
	tab.addTimes(name+", p50", each(samples[0], median), each(samples[1], median), target)
}

func (tab *table) addTail(name string, samples [2][][]float64, target float64) {
	tab.addTimes(name+", p99", []float64{p99(samples[0])}, []float64{p99(samples[1])}, target)
}
