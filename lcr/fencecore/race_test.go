package fencecore

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// Whenever the two sides ask, their turns are at least one delay apart, and each comes within a round.
func TestTurnsAreDisjoint(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(least, most time.Duration) time.Duration {
			return time.Duration(rapid.Int64Range(int64(least), int64(most)).Draw(t, "duration"))
		}
		r := race{origin: time.Minute, delay: draw(time.Millisecond, time.Minute)}
		r.length = draw(time.Second, time.Minute) + r.margin()
		wall, round := time.Unix(1e9, int64(draw(0, time.Hour))), 2*(r.length+r.delay)
		var turns [2][]turn
		for side := range turns {
			r.second, r.opening = side == 1, rapid.Bool().Draw(t, "opening")
			for now := draw(0, r.origin); len(turns[side]) < 10; {
				next := r.next(now, wall.Add(now))
				if begin := max(next.begin, now); next.end-begin < r.margin() || begin > max(now, r.origin+4*r.delay)+round {
					t.Fatalf("%+v at %v: %+v", r, now, next)
				}
				turns[side], now = append(turns[side], next), next.end+draw(0, round)
			}
		}
		for _, a := range turns[0] {
			for _, b := range turns[1] {
				if a.end+r.delay > b.begin && b.end+r.delay > a.begin {
					t.Fatalf("%+v: %+v meets %+v", r, a, b)
				}
			}
		}
	})
}
