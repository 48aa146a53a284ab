package main

import (
	"slices"
	"testing"
)

func TestSaid(t *testing.T) {
	got := said([]string{
		"=== RUN   TestX\n",
		"    differential_test.go:310: --- start\n",
		"    differential_test.go:44:   0.065 n1: corosync -f (c)\n",
		"    differential_test.go:398: after \"start\":\n",
		"        - one\n",
		"        + two\n",
		"    cluster.go:258: n1 log/corosync/corosync.log ends:\n",
		"        Nov 20 16:21:07.436 [12] n1 corosync info\n",
		"    knet_test.go:202:  21.901 not within 10s: no ring\n",
		"    cluster.go:248: logs saved\n",
		"--- FAIL: TestX (1.00s)\n",
	})
	want := []string{
		"    differential_test.go:398: after \"start\":",
		"        - one",
		"        + two",
		"    knet_test.go:202:  21.901 not within 10s: no ring",
		"    cluster.go:248: logs saved",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestSlowest(t *testing.T) {
	r := &result{took: map[string]float64{
		"tests/netns TestRing": 60, "tests/netns TestRing/c": 30, "tests/netns TestRing/c/udp": 20, "tests/netns TestRing/go": 25,
		"tests/netns TestOne": 20, "daemon/loop TestQuick": 1,
	}}
	want := []string{"tests/netns TestRing/go", "tests/netns TestOne", "tests/netns TestRing/c/udp"}
	if got := r.slowest(); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}
