package cfgtool

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The types below are the JSON of corosync_json(7). Fields are never left out, renamed or given
// another meaning: what is not there is null.

// jsonLinks is what -s shows.
type jsonLinks struct {
	LocalNode uint32     `json:"local_node"`
	Transport string     `json:"transport"`
	Links     []jsonLink `json:"links"`
}

type jsonLink struct {
	ID       int         `json:"id"`
	Protocol string      `json:"protocol"`
	Address  string      `json:"address"`
	Nodes    []jsonState `json:"nodes"`
}

type jsonState struct {
	ID    uint32 `json:"id"`
	State string `json:"state"`
}

// jsonNodes is what -n shows.
type jsonNodes struct {
	LocalNode uint32     `json:"local_node"`
	Transport string     `json:"transport"`
	Nodes     []jsonNode `json:"nodes"`
	Unheard   string     `json:"unheard"`
}

type jsonNode struct {
	ID        uint32         `json:"id"`
	Reachable bool           `json:"reachable"`
	Relay     uint32         `json:"relay"`
	Links     []jsonNodeLink `json:"links"`
}

type jsonNodeLink struct {
	ID          int    `json:"id"`
	Protocol    string `json:"protocol"`
	Address     string `json:"address"`
	PeerAddress string `json:"peer_address"`
	Connected   bool   `json:"connected"`
	MTU         uint32 `json:"mtu"`
}

// jsonAddresses is what -a shows.
type jsonAddresses struct {
	ID        uint32   `json:"id"`
	Addresses []string `json:"addresses"`
}

// jsonComponents is what --components shows.
type jsonComponents struct {
	Components []jsonComponent `json:"components"`
}

type jsonComponent struct {
	Name     string  `json:"name"`
	Version  string  `json:"version"`
	State    string  `json:"state"`
	PID      *uint64 `json:"pid"`
	Nodes    *uint64 `json:"nodes"`
	Clients  *uint64 `json:"clients"`
	Changes  *uint64 `json:"changes"`
	Restarts *uint64 `json:"restarts"`
	componentHealth
}

// addresses returns those of this node, one for each link. The status of links has them with knet only.
func (cl *cluster) addresses(ctx context.Context) [ipcmsg.CfgLinksMax]string {
	var list [ipcmsg.CfgLinksMax]string
	addrs, _ := cl.cfg.NodeAddrs(ctx, cl.local)
	copy(list[:], tool.AddrList(addrs))
	return list
}

// protocol returns that of a link. The text leaves it out where it repeats the transport.
func (cl *cluster) protocol(link int) string { return cmp.Or(cl.links[link], "udp") }

// linksJSON describes each link that this node has to another one. A node alone has those to itself.
func (cl *cluster) linksJSON(ctx context.Context, status []cfg.NodeStatus) jsonLinks {
	out := jsonLinks{LocalNode: cl.local, Transport: cl.transport, Links: []jsonLink{}}
	addrs := cl.addresses(ctx)
	for i := range cl.links {
		l := jsonLink{ID: i, Protocol: cl.protocol(i), Address: addrs[i]}
		used := false
		for j, id := range cl.nodes {
			s := &status[j]
			state := "disconnected"
			switch {
			case id == cl.local:
				state = "localhost"
			case s.NodeID != id:
				state = "unknown" // the daemon did not say
			case s.Links[i].Connected:
				state = "connected"
			case !s.Links[i].Enabled:
				state = "disabled"
			}
			l.Nodes = append(l.Nodes, jsonState{id, state})
			used = used || s.Links[i].Enabled && (id != cl.local || len(cl.nodes) == 1)
		}
		if used {
			out.Links = append(out.Links, l)
		}
	}
	return out
}

// nodesJSON describes the other nodes. The text has only those that can be reached.
func (cl *cluster) nodesJSON(ctx context.Context) jsonNodes {
	out := jsonNodes{LocalNode: cl.local, Transport: cl.transport, Nodes: []jsonNode{}, Unheard: cl.unheard}
	addrs := cl.addresses(ctx)
	for _, id := range cl.nodes {
		if id == cl.local {
			continue
		}
		s, _ := cl.cfg.NodeStatus(ctx, id) // a node that the daemon does not know cannot be reached
		n := jsonNode{ID: id, Reachable: s.Reachable, Relay: cl.relays[id], Links: []jsonNodeLink{}}
		for i, l := range s.Links {
			if !l.Enabled {
				continue
			}
			peer := l.Dst
			if !cl.knet() {
				peer = l.Src // as the C daemon has it
			}
			n.Links = append(n.Links, jsonNodeLink{
				ID: i, Protocol: cl.protocol(i), Address: addrs[i], PeerAddress: peer, Connected: l.Connected, MTU: l.MTU,
			})
		}
		out.Nodes = append(out.Nodes, n)
	}
	return out
}

func componentsJSON(rows []componentRow, health []componentHealth) jsonComponents {
	out := jsonComponents{make([]jsonComponent, len(rows))}
	for i, row := range rows {
		if row[2] == stateWaiting || row[2] == stateFencing { // the list of states is closed
			row[2] = "no quorum"
		}
		out.Components[i] = jsonComponent{
			Name: row[0], Version: row[1], State: strings.ReplaceAll(row[2], " ", "_"), PID: number(row[3]),
			Nodes: number(row[4]), Clients: number(row[5]), Changes: number(row[6]), Restarts: number(row[7]),
			componentHealth: health[i],
		}
		if pid := out.Components[i].PID; pid != nil && *pid == 0 {
			out.Components[i].PID = nil // it has no process at the moment
		}
	}
	return out
}

// number returns nil for what is not known.
func number(text string) *uint64 {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return nil
	}
	return &n
}
