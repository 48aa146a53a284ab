package register

import (
	"testing"
	"time"
)

func TestCheck(t *testing.T) {
	write := func(value string, outcome Outcome) Operation {
		return Operation{Request: Request{Kind: Write, New: value}, Response: Response{Outcome: outcome}}
	}
	swap := func(old, value string, outcome Outcome) Operation {
		return Operation{Request: Request{Kind: Swap, Old: old, New: value}, Response: Response{Outcome: outcome}}
	}
	read := func(value string) Operation {
		return Operation{Request: Request{Kind: Read}, Response: Response{Outcome: OK, Value: value}}
	}
	for _, c := range []struct {
		name    string
		history []Operation
		valid   bool
	}{
		{"sequential", []Operation{read(""), swap("", "a", OK), swap("", "b", Mismatch), write("c", OK), read("c")}, true},
		{"lost write", []Operation{write("a", OK), read("")}, false},
		{"stale read", []Operation{write("a", OK), write("b", OK), read("a")}, false},
		{"value of a refused write", []Operation{read("a")}, false},
		{"two swaps win", []Operation{swap("", "a", OK), swap("", "b", OK)}, false},
		{"false mismatch", []Operation{write("a", OK), swap("a", "b", Mismatch)}, false},
		{"indeterminate write has no effect", []Operation{write("a", Unknown), read("")}, true},
		{"indeterminate write is late", []Operation{write("a", Unknown), write("b", OK), read("b"), read("a")}, true},
		{"indeterminate write is undone", []Operation{write("a", Unknown), read("a"), read("")}, false},
		{"indeterminate write is repeated", []Operation{write("a", Unknown), read("a"), write("b", OK), read("a")}, false},
		{"indeterminate swap cannot match", []Operation{swap("x", "a", Unknown), read("a")}, false},
	} {
		for i := range c.history {
			c.history[i].Call, c.history[i].Return = time.Duration(2*i), time.Duration(2*i+1)
		}
		if _, err := Check(c.history); (err == nil) != c.valid {
			t.Errorf("%s: got %v, want valid=%t", c.name, err, c.valid)
		}
	}
}
