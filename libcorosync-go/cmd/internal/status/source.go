package status

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/internal/problem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// counters are the keys that become rates by a second look.
var counters = []string{"stats.srp.mcast_*"}

// patterns are the keys that each node is asked for. What a pattern finds is sent only where it differs from the node that asks. So
// keys that differ by nature are left out: totem.interface.* and totem.nodeid.
var patterns = slices.Concat([]string{
	"totem.[^in]*", "totem.ip_version", "totem.netmtu", "quorum.*", "nodelist.node.*", "runtime.config.totem.*", "runtime.findings.*",
	"runtime.totem.unheard", keyWaitForAll, keyVoteWait, keyVetoed, "stats.srp.mtt_rx_token", "stats.schedmiss.*.timestamp",
	"stats.knet.node*.link*.enabled", "stats.knet.node*.link*.connected", "stats.knet.node*.link*.latency_ave",
	"stats.knet.node*.link*.mtu", "stats.knet.node*.link*.tx_ping_packets", "stats.knet.node*.link*.rx_pong_packets",
	"stats.knet.node*.link*.down_count", "stats.links.*", "stats.daemon.version", absencePattern, ipcmsg.MutePrefix + "*",
	"stats.ipcs.service*.procname", "stats.ipcs.service*.queued", problem.Pattern, componentPrefix + "*",
}, counters, stopPatterns, upgrade.Keys, upgrade.LocalKeys)

// Source looks at the cluster again and again. The zero value is ready.
type Source struct {
	nodes  *view.Client
	groups *cpg.Client
	votes  *votequorum.Client
	before *Cluster
	pings  []pings // of the last looks, oldest first
}

// pings are what links have sent and had answered at one moment.
type pings map[way]count

type count struct {
	sent, answered uint64
	downs          uint32
}

type way struct {
	from, to uint32
	link     int
}

// lossWindow is over how many looks the loss of a link is taken. In one second there are few pings.
const lossWindow = 60

// Close ends its connections.
func (s *Source) Close() {
	if s.nodes != nil {
		s.nodes.Close()
	}
	if s.groups != nil {
		s.groups.Close(context.Background())
	}
	if s.votes != nil {
		s.votes.Close()
	}
	*s = Source{before: s.before, pings: s.pings}
}

func (s *Source) connect(ctx context.Context) (err error) {
	if s.nodes != nil {
		return nil
	}
	if s.nodes, err = view.Dial(ctx, nil); err != nil {
		return err
	}
	if s.groups, err = cpg.Dial(ctx, cpg.Options{}); err != nil {
		return err
	}
	s.votes, err = votequorum.Dial(ctx, votequorum.Options{})
	if errors.Is(err, votequorum.ErrNotRunning) {
		return nil // no votes are counted
	}
	return err
}

// Count looks at the counters only, for the rates of the next Look.
func (s *Source) Count(ctx context.Context) error {
	answers, here, err := s.ask(ctx, counters)
	if err == nil {
		s.before = assemble(answers, here, time.Now())
	}
	return err
}

// ask asks all nodes, and says which one it has reached. After an error the next call connects again.
func (s *Source) ask(ctx context.Context, patterns []string) (answers []view.View, here uint32, err error) {
	reused := s.nodes != nil
	if err = s.connect(ctx); err == nil {
		answers, err = s.nodes.Ask(ctx, patterns...)
	}
	if err == nil {
		here, err = s.groups.LocalNode(ctx)
	}
	if err != nil {
		s.Close()
	}
	if err != nil && reused && ctx.Err() == nil {
		return s.ask(ctx, patterns) // a live upgrade disconnects read-only clients
	}
	return answers, here, err
}

// Look asks all nodes.
func (s *Source) Look(ctx context.Context) (*Cluster, error) {
	answers, here, err := s.ask(ctx, patterns)
	if err != nil {
		return nil, err
	}
	c := assemble(answers, here, time.Now())
	c.compare(s.before)
	s.loss(c)
	if c.Groups, err = s.listGroups(ctx); err != nil {
		s.Close()
		return nil, err
	}
	if c.Incidents, err = s.incidents(ctx, recentIncidents); err != nil {
		s.Close()
		return nil, err
	}
	if s.votes != nil {
		c.readVotes(func(id uint32) (votequorum.Info, error) { return s.votes.Info(ctx, id) })
	}
	c.Services = askServices(ctx)
	c.readUpgrades()
	c.assess()
	s.before = c
	return c, nil
}

func (s *Source) listGroups(ctx context.Context) ([]Group, error) {
	groups := []Group{}
	for d, err := range s.groups.Walk(ctx, cpg.All, nil) {
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(groups, func(g Group) bool { return g.Name == d.Group })
		if i < 0 {
			groups, i = append(groups, Group{Name: d.Group}), len(groups)
		}
		groups[i].Members = append(groups[i].Members, Member{d.NodeID, d.PID})
	}
	for _, g := range groups {
		slices.SortFunc(g.Members, func(a, b Member) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Process, b.Process)) })
	}
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Compare(a.Name, b.Name) })
	return groups, nil
}

// assemble makes one picture of the answers. here is the node that was asked.
func assemble(answers []view.View, here uint32, now time.Time) *Cluster {
	c := &Cluster{Time: now, Here: here, Nodes: []*Node{}, Changes: []Change{}, Incidents: []view.Incident{}, Components: []Component{}}
	var own *view.View
	for i := range answers {
		if answers[i].Node == here {
			own = &answers[i]
		}
	}
	if own == nil {
		return c
	}
	c.Name, c.Transport, c.Quorate = own.Keys["totem.cluster_name"], cmp.Or(own.Keys["totem.transport"], "knet"), own.Quorate
	c.Still = own.Alone
	c.nodelist(own)
	for _, a := range answers {
		n := c.Node(a.Node)
		if n == nil {
			n = c.add(a.Node, "")
		}
		n.fill(&a)
	}
	for _, n := range c.Nodes {
		n.Member = slices.Contains(own.Members, n.ID)
	}
	slices.SortFunc(c.Nodes, func(a, b *Node) int { return cmp.Compare(a.ID, b.ID) })
	c.readAbsences()
	c.readComponents()
	for _, x := range slices.Backward(own.Changes) {
		c.Changes = append(c.Changes, Change{
			Time: now.Add(-time.Duration(x.Ago) * time.Millisecond), Ring: x.Ring, Members: list(x.Members), Joined: list(x.Joined),
			Left: list(x.Left), Took: float64(x.Took), Reason: x.Reason,
		})
	}
	return c
}

// list is never null in JSON.
func list(ids []uint32) []uint32 { return append([]uint32{}, ids...) }

func (c *Cluster) add(id uint32, name string) *Node {
	n := &Node{ID: id, Name: name, Members: []uint32{}, Clients: []Client{}, Links: []Link{}, UpgradePending: []string{},
		ServiceProblems: []ServiceProblem{}}
	c.Nodes = append(c.Nodes, n)
	return n
}

// nodelist adds the nodes that are configured, and members that are not.
func (c *Cluster) nodelist(own *view.View) {
	for key, value := range own.Keys {
		if entry, ok := strings.CutSuffix(key, ".nodeid"); ok && strings.HasPrefix(key, "nodelist.node.") {
			c.add(uint32(number(value)), own.Keys[entry+".name"]).Site = own.Keys[entry+".site"]
		}
	}
	for _, id := range own.Members {
		if c.Node(id) == nil {
			c.add(id, "")
		}
	}
}

func number(s string) uint64 {
	n, _ := strconv.ParseUint(s, 10, 64) // the daemon writes nothing else
	return n
}

func decimal(id uint32) string { return strconv.FormatUint(uint64(id), 10) }

const knetNode = "stats.knet.node"

// fill takes what a node has told about itself.
func (n *Node) fill(a *view.View) {
	n.Answers, n.Quorate, n.Ring, n.Members, n.keys = true, a.Quorate, a.Ring, list(a.Members), a.Keys
	n.Version = a.Keys["stats.daemon.version"]
	n.readServiceProblems()
	n.Rotation = float64(number(a.Keys["stats.srp.mtt_rx_token"]))
	for key, value := range a.Keys {
		if conn, ok := strings.CutSuffix(key, ".procname"); ok && strings.HasPrefix(key, "stats.ipcs.") {
			n.Clients = append(n.Clients, Client{value, uint32(number(a.Keys[conn+".queued"]))})
		}
		link, ok := strings.CutSuffix(key, "enabled")
		if !ok || !strings.HasPrefix(link, knetNode) || value == "0" {
			continue
		}
		to, at, _ := strings.Cut(strings.Trim(link[len(knetNode):], "."), ".link")
		l := Link{To: uint32(number(to)), Number: int(number(at))}
		if l.To == n.ID {
			continue
		}
		get := func(what string) uint64 { return number(a.Keys[link+what]) }
		l.Up, l.Latency, l.MTU = get("connected") != 0, uint32(get("latency_ave")), uint32(get("mtu"))
		l.Downs, l.pings, l.pongs = uint32(get("down_count")), get("tx_ping_packets"), get("rx_pong_packets")
		recent := strings.Replace(link, "knet", "links", 1)
		l.roundTrip = uint32(number(a.Keys[recent+"round_trip"]))
		if loss, ok := a.Keys[recent+"ping_loss"]; ok {
			l.Lost, l.lately, l.measured = float64(number(loss))/100, true, true
		} else if l.Downs == 0 {
			l.Lost = part(l.pings, l.pongs)
		}
		n.Links = append(n.Links, l)
	}
	slices.SortFunc(n.Clients, func(a, b Client) int {
		return cmp.Or(cmp.Compare(a.Program, b.Program), cmp.Compare(a.Queued, b.Queued))
	})
	slices.SortFunc(n.Links, func(a, b Link) int { return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.Number, b.Number)) })
}

// part is the share of pings without an answer. The last ones may still get it, and a single one that is
// lost means nothing.
func part(pings, pongs uint64) float64 {
	const few = 2
	if pings <= pongs+few {
		return 0
	}
	return float64(pings-pongs) / float64(pings)
}

// compare finds out how fast counters grow.
func (c *Cluster) compare(before *Cluster) {
	if before == nil {
		return
	}
	seconds := c.Time.Sub(before.Time).Seconds()
	if seconds <= 0 {
		return
	}
	for _, n := range c.Nodes {
		was := before.Node(n.ID)
		if was == nil || !was.Answers || !n.Answers {
			continue
		}
		rate := func(key string) float64 {
			now, then := number(n.keys[key]), number(was.keys[key])
			if now < then { // the daemon has begun anew
				return 0
			}
			return float64(now-then) / seconds
		}
		n.Sent, n.Received, n.Again = rate("stats.srp.mcast_tx"), rate("stats.srp.mcast_rx"), rate("stats.srp.mcast_retx")
	}
}

// loss takes the loss of links over the last looks.
func (s *Source) loss(c *Cluster) {
	now := pings{}
	for _, n := range c.Nodes {
		for i := range n.Links {
			l := &n.Links[i]
			w := way{n.ID, l.To, l.Number}
			now[w] = count{l.pings, l.pongs, l.Downs}
			if len(s.pings) == 0 || l.measured {
				continue
			}
			if last := s.pings[len(s.pings)-1][w]; !l.Up || last.downs != l.Downs {
				for _, p := range s.pings { // pings to a link that is down tell nothing of its quality
					delete(p, w)
				}
			}
			if was, ok := s.pings[0][w]; ok && l.pings > was.sent && l.pongs >= was.answered {
				l.pings, l.pongs = l.pings-was.sent, l.pongs-was.answered
				l.Lost, l.lately = part(l.pings, l.pongs), true
			}
		}
	}
	if s.pings = append(s.pings, now); len(s.pings) > lossWindow {
		s.pings = s.pings[1:]
	}
}
