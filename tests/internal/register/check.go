package register

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// checkTimeout bounds the search for one key.
const checkTimeout = time.Minute

// model is one register. An indeterminate write never returns, so the checker can place it after all other operations, which is
// the same as having no effect.
var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		o := input.(*Operation)
		switch {
		case o.Request.Kind == Read:
			return state == o.Response.Value, state
		case o.Request.Kind == Write, state == o.Request.Old:
			return o.Response.Outcome != Mismatch, o.Request.New
		}
		return o.Response.Outcome != OK, state
	},
}

// Summary counts the operations of a history.
type Summary struct {
	Keys, Reads, Writes, Swaps, Mismatches, Indeterminate int
}

func (s Summary) String() string {
	return fmt.Sprintf("%d reads, %d writes, %d swaps, %d mismatched swaps and %d indeterminate operations on %d keys",
		s.Reads, s.Writes, s.Swaps, s.Mismatches, s.Indeterminate, s.Keys)
}

func (s *Summary) count(o *Operation) {
	switch {
	case o.indeterminate():
		s.Indeterminate++
	case o.Response.Outcome == Mismatch:
		s.Mismatches++
	case o.Request.Kind == Read:
		s.Reads++
	case o.Request.Kind == Write:
		s.Writes++
	default:
		s.Swaps++
	}
}

// Check returns an error unless Porcupine proves the history linearizable. The error lists the operations on the first failing key.
func Check(history []Operation) (Summary, error) {
	var summary Summary
	byKey := map[int][]*Operation{}
	for i := range history {
		o := &history[i]
		summary.count(o)
		byKey[o.Request.Key] = append(byKey[o.Request.Key], o)
	}
	summary.Keys = len(byKey)
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		switch checkKey(byKey[key]) {
		case porcupine.Ok:
		case porcupine.Illegal:
			return summary, fmt.Errorf("key %d is not linearizable:\n%s", key, list(byKey[key]))
		default:
			return summary, fmt.Errorf("the check of key %d is inconclusive after %v:\n%s", key, checkTimeout, list(byKey[key]))
		}
	}
	return summary, nil
}

func checkKey(history []*Operation) porcupine.CheckResult {
	operations := make([]porcupine.Operation, len(history))
	for i, o := range history {
		operations[i] = porcupine.Operation{Input: o, Call: int64(o.Call), Return: int64(o.Return)}
		if o.indeterminate() {
			operations[i].Return = math.MaxInt64
		}
	}
	return porcupine.CheckOperationsTimeout(model, operations, checkTimeout)
}

func list(history []*Operation) string {
	slices.SortFunc(history, func(a, b *Operation) int { return cmp.Compare(a.Call, b.Call) })
	var b strings.Builder
	for _, o := range history {
		fmt.Fprintln(&b, o)
	}
	return b.String()
}
