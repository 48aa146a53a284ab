package sim

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
)

// A choice is an option, by its positions in dimensions.
type choice struct{ dimension, option int }

func (c choice) String() string {
	return dimensions[c.dimension].name + "=" + dimensions[c.dimension].options[c.option].value
}

// A selection has the chosen option of each dimension.
type selection []choice

// optionIndex has each option under its name, and under its value if that is unique. A dimension's name means its value yes.
type optionIndex struct {
	byWord    map[string]choice
	conflicts map[choice][]choice
}

// index is set in init, because the functions of the options use it.
var index func() optionIndex

func init() { index = sync.OnceValue(buildIndex) }

func buildIndex() optionIndex {
	x, byValue := optionIndex{map[string]choice{}, map[choice][]choice{}}, map[string][]choice{}
	for i, d := range dimensions {
		for k, o := range d.options {
			c := choice{i, k}
			if x.byWord[c.String()], byValue[o.value] = c, append(byValue[o.value], c); o.value == "yes" {
				x.byWord[d.name] = c
			}
		}
	}
	for value, list := range byValue {
		if len(list) == 1 {
			x.byWord[value] = list[0]
		}
	}
	for _, row := range conflicts {
		for _, a := range must(x.parse(row.these)) {
			for _, b := range must(x.parse(row.those)) {
				x.conflicts[a], x.conflicts[b] = append(x.conflicts[a], b), append(x.conflicts[b], a)
			}
		}
	}
	return x
}

func (x optionIndex) parse(words string) (list []choice, err error) {
	for word := range strings.FieldsSeq(words) {
		c, ok := x.byWord[word]
		if !ok {
			return nil, fmt.Errorf("no option is called %q; docs/simulation.md lists them", word)
		}
		list = append(list, c)
	}
	return list, nil
}

// has reports whether the plan has any of the named options.
func (d *draw) has(words string) bool {
	return slices.ContainsFunc(must(index().parse(words)), func(c choice) bool { return d.selected[c.dimension] == c })
}

// A Filter restricts the options that a seed draws from. The zero value permits all.
type Filter struct{ wanted []choice }

// ParseFilter reads names of options, such as "lasting silence links=2". Options of one dimension are alternatives.
func ParseFilter(words string) (Filter, error) {
	wanted, err := index().parse(words)
	if err == nil && (Filter{wanted}).choose(0) == nil {
		err = fmt.Errorf("the options %q cannot be combined", words)
	}
	return Filter{wanted}, err
}

func mustFilter(words string) Filter { return must(ParseFilter(words)) }

// Plan draws the plan of a seed. Each dimension has its own random numbers, so a filter changes only what it names, what
// conflicts with that, and the details that must fit these.
func (f Filter) Plan(seed uint64) Plan {
	p, selected := Plan{Seed: seed, Faults: map[string]float64{}}, f.choose(seed)
	for _, c := range slices.Concat(selected[1:], selected[:1]) {
		if apply := dimensions[c.dimension].options[c.option].apply; apply != nil {
			apply(&draw{stream(seed, dimensions[c.dimension].name+" details"), &p, selected})
		}
	}
	p.normalize()
	return p
}

// choose returns nil if no selection satisfies the filter.
func (f Filter) choose(seed uint64) selection {
	excluded := map[choice]bool{}
	for _, c := range f.wanted {
		for k := range dimensions[c.dimension].options {
			excluded[choice{c.dimension, k}] = !slices.Contains(f.wanted, choice{c.dimension, k})
		}
	}
	return extend(seed, nil, func(c choice) bool { return !excluded[c] })
}

// extend completes a selection. It tries the options of the next dimension in a weighted random order, and takes the first
// that leaves each later dimension a choice.
func extend(seed uint64, selected selection, allowed func(choice) bool) selection {
	if len(selected) == len(dimensions) {
		return selected
	}
	for _, c := range shuffled(seed, len(selected)) {
		rest, conflicts := allowed, index().conflicts[c]
		if len(conflicts) > 0 {
			rest = func(o choice) bool { return !slices.Contains(conflicts, o) && allowed(o) }
		}
		if !allowed(c) || slices.ContainsFunc(conflicts, func(o choice) bool { return exhausted(o.dimension, rest) }) {
			continue
		}
		// Without conflicts, another option of this dimension would fail in the same way.
		if complete := extend(seed, append(selected, c), rest); complete != nil || len(conflicts) == 0 {
			return complete
		}
	}
	return nil
}

func exhausted(dimension int, allowed func(choice) bool) bool {
	for k := range dimensions[dimension].options {
		if allowed(choice{dimension, k}) {
			return false
		}
	}
	return true
}

// shuffled orders the options of a dimension by exponential times with their weights as rates. So the first of any subset is
// chosen by weight. Those of weight 0 come last, in random order.
func shuffled(seed uint64, dimension int) (order []choice) {
	r, times := stream(seed, dimensions[dimension].name), []float64{}
	for k, o := range dimensions[dimension].options {
		order, times = append(order, choice{dimension, k}), append(times, r.ExpFloat64()/max(float64(o.weight), 1e-100))
	}
	slices.SortFunc(order, func(a, b choice) int { return cmp.Compare(times[a.option], times[b.option]) })
	return order
}

func stream(seed uint64, name string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(name))
	return rand.New(rand.NewPCG(hashOf(seed, h.Sum64()), h.Sum64()))
}
