package seed

import (
	"fmt"
	"os"
	"strconv"
	"testing"
)

// Selected reports whether SEED is set. A test may then log more.
func Selected() bool { return os.Getenv("SEED") != "" }

// Range returns the seeds that the environment selects, or else the given ones.
func Range(t testing.TB, first, count uint64) (selectedFirst, selectedCount uint64) {
	t.Helper()
	if Selected() {
		return number(t, "SEED", 0), 1
	}
	return number(t, "FIRST", first), number(t, "SEEDS", count)
}

// One returns SEED, or else the given seed, and logs it if the test fails.
func One(t testing.TB, seed uint64) uint64 {
	t.Helper()
	seed = number(t, "SEED", seed)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("repeat with SEED=%d", seed)
		}
	})
	return seed
}

// Each runs a subtest for each seed of [Range], until one fails.
func Each(t *testing.T, first, count uint64, test func(t *testing.T, seed uint64)) {
	t.Helper()
	first, count = Range(t, first, count)
	for i := range count {
		if !t.Run(fmt.Sprint(first+i), func(t *testing.T) { test(t, One(t, first+i)) }) {
			return
		}
	}
}

func number(t testing.TB, variable string, fallback uint64) uint64 {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return fallback
	}
	n, err := strconv.ParseUint(text, 0, 64)
	if err != nil || n == 0 && variable == "SEEDS" {
		t.Fatalf("%s is %q, want a positive integer", variable, text)
	}
	return n
}
