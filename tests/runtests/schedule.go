package main

import (
	"slices"
	"strings"
)

// clusterPackages run two at a time, in this order. The longest start first, so that none is left to run alone at the
// end. The simulation is last: it has no real-time timeouts, and uses every core that is free.
var clusterPackages = []string{
	"/tests/interop", "/tests/netns", "/tests/packages", "/tests/capi", "/tests/replication", "/tests/contracts",
	"/tests/corosync-lab", "/tests/docs", "/daemon/cmd/corosync-vqsim", "/tests/bench", "/tests/compare", buildPackage, "/tests/sim",
}

// buildPackage mostly compiles, at the lowest priority. It uses the CPU time in which the cluster tests wait.
const buildPackage = "/tests/platforms"

// schedule divides packages into unit tests, which run first, cluster tests in their starting order, and those that
// run in the background of the cluster tests.
func schedule(packages []string, short, serial bool) (unit, cluster, background []string) {
	for _, p := range packages {
		switch {
		case !serial && strings.HasSuffix(p, buildPackage):
			background = append(background, p)
		case !short && clusterRank(p) >= 0:
			cluster = append(cluster, p)
		default:
			unit = append(unit, p)
		}
	}
	slices.SortFunc(cluster, func(a, b string) int { return clusterRank(a) - clusterRank(b) })
	return unit, cluster, background
}

func clusterRank(pkg string) int {
	return slices.IndexFunc(clusterPackages, func(suffix string) bool { return strings.HasSuffix(pkg, suffix) })
}
