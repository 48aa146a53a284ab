package earshot

import "slices"

// keepMajority returns best, unless only another clique of these nodes has more than half of all votes. It tries the preferred
// clique of each node, and takes the largest.
func (g *graph) keepMajority(best, of []int) []int {
	if g.majority(best) || !g.majority(of) || !g.weighted(of) {
		return best
	}
	for _, i := range of {
		neighbours := slices.DeleteFunc(slices.Clone(of), func(k int) bool { return g.apart[i][k] })
		if clique := g.preferred(neighbours); g.majority(clique) && (!g.majority(best) || len(clique) > len(best)) {
			best = clique
		}
	}
	return best
}

func (g *graph) weighted(set []int) bool {
	return slices.ContainsFunc(set, func(i int) bool { return g.votes[g.nodes[i]] != g.votes[g.nodes[set[0]]] })
}

func (g *graph) majority(set []int) bool {
	var all, votes uint64
	for _, v := range g.votes {
		all += uint64(v)
	}
	for _, i := range set {
		votes += uint64(g.votes[g.nodes[i]])
	}
	return 2*votes > all
}
