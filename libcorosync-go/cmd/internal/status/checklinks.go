package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// wire is a link between two nodes, the lower one first.
type wire struct {
	a, b uint32
	link int
}

func (w wire) other(id uint32) uint32 { return w.a + w.b - id }

// leastMTU is what all of IP passes. A link that has just come up has measured less than that.
const leastMTU = 576

// linkFaults is the condition of the links between members.
type linkFaults struct {
	down, lossy map[wire]float64
	since       string // the period of the loss, unless it is recent
	mtus        map[uint32]bool
}

func (c *Cluster) linkFaults() linkFaults {
	down, lossy := map[wire]float64{}, map[wire]float64{}
	since := ""
	mtus := map[uint32]bool{}
	for _, n := range c.Nodes {
		for _, l := range n.Links {
			to := c.Node(l.To)
			if to == nil || !to.Member || !n.Member {
				continue
			}
			w := wire{min(n.ID, l.To), max(n.ID, l.To), l.Number}
			switch {
			case !l.Up:
				down[w] = 1
			case l.Lost > lossyPart:
				lossy[w] = max(lossy[w], l.Lost)
				if !l.lately {
					since = " since the daemon started"
				}
			case l.MTU >= leastMTU:
				mtus[l.MTU] = true
			}
		}
	}
	return linkFaults{down, lossy, since, mtus}
}

func (c *Cluster) checkLinks(add adder) {
	faults := c.linkFaults()
	down, lossy, since, mtus := faults.down, faults.lossy, faults.since, faults.mtus
	if !c.Still { // else the links of the node that holds the token are down
		c.byNode(down, func(nodes []uint32, links string, _ float64) {
			add("link-down", nodes, links+" down", "Redundancy is reduced: another link failure may isolate a node.",
				"Check the cabling, interfaces and firewall rules of this link.")
		})
	}
	c.byNode(lossy, func(nodes []uint32, links string, most float64) {
		add("link-lossy", nodes, fmt.Sprintf("%s losing packets: up to %.0f%%%s", links, 100*most, since),
			"Packet loss causes retransmissions, which slow down the whole ring.", "Check the error counters of the interfaces (ip -s link) and of the switch.")
	})
	if len(mtus) > 1 {
		sizes := slices.Sorted(maps.Keys(mtus))
		add("mtu-differs", nil, fmt.Sprintf("path MTU differs between links: %d to %d bytes", sizes[0], sizes[len(sizes)-1]),
			"The smallest MTU applies to the whole ring.", "Configure the same MTU on all interfaces and switches.")
	}
}

// byNode tells of wires together that end at one node: one bad cable is one finding. most is the highest value.
func (c *Cluster) byNode(wires map[wire]float64, tell func(nodes []uint32, links string, most float64)) {
	count, ends := map[uint32]int{}, map[uint32][]wire{}
	for _, w := range slices.SortedFunc(maps.Keys(wires), func(x, y wire) int { return cmp.Compare(x.link, y.link) }) {
		for _, id := range []uint32{w.a, w.b} {
			count[id], ends[id] = count[id]+1, append(ends[id], w)
		}
	}
	for len(wires) > 0 {
		hub := slices.MaxFunc(slices.Sorted(maps.Keys(count)), func(x, y uint32) int { return cmp.Or(cmp.Compare(count[x], count[y]), cmp.Compare(y, x)) })
		links := map[uint32][]string{} // by node at the other end
		most := 0.0
		for _, w := range ends[hub] {
			if _, untold := wires[w]; untold {
				count[w.a]--
				count[w.b]--
				links[w.other(hub)] = append(links[w.other(hub)], fmt.Sprint(w.link))
				most = max(most, wires[w])
				delete(wires, w)
			}
		}
		peers := map[string][]uint32{}
		for _, id := range slices.Sorted(maps.Keys(links)) {
			text := "link " + links[id][0]
			if len(links[id]) > 1 {
				text = "links " + strings.Join(links[id], ", ")
			}
			peers[text] = append(peers[text], id)
		}
		for _, text := range slices.Sorted(maps.Keys(peers)) {
			names := c.names(peers[text])
			if n := len(peers[text]); n > 1 && n == c.members()-1 {
				names = "all other nodes"
			}
			is := map[bool]string{true: "are", false: "is"}[strings.HasPrefix(text, "links")]
			tell(append([]uint32{hub}, peers[text]...), fmt.Sprintf("%s between %s and %s %s", text, c.name(hub), names, is), most)
		}
	}
}
