package main

import (
	"fmt"
	"testing"
)

func TestSchedule(t *testing.T) {
	packages := []string{"m/lcr", "m/tests/docs", "m/tests/interop", "m/tests/platforms"}
	for _, tc := range []struct {
		short, serial bool
		want          string
	}{
		{want: "[m/lcr] [m/tests/interop m/tests/docs] [m/tests/platforms]"},
		{serial: true, want: "[m/lcr] [m/tests/interop m/tests/docs m/tests/platforms] []"},
		{short: true, want: "[m/lcr m/tests/docs m/tests/interop] [] [m/tests/platforms]"},
	} {
		if got := fmt.Sprint(schedule(packages, tc.short, tc.serial)); got != tc.want {
			t.Errorf("short %v, serial %v: got %s, want %s", tc.short, tc.serial, got, tc.want)
		}
	}
}
