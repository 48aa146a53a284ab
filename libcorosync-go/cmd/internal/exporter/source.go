package exporter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// source reads the daemon. Its connections stay open between readings, since corosync-notifyd tells
// of each new one. One goroutine at a time uses it.
type source struct {
	services tool.Services
	keys     *cmap.Client // nil without a connection; then the others have none either
	stats    *cmap.Client
	cfg      *cfg.Client
	quorum   *quorum.Client
	votes    *votequorum.Client // nil where nobody counts votes
	clients  clients
}

// reading is what one pass over the daemon has found.
type reading struct {
	*source
	ctx     context.Context
	metrics []prometheus.Metric
	cluster string
	knet    bool // the transport
	local   uint32
	nodes   []node // of the nodelist, and others that were members
}

// node is a node that this one knows.
type node struct {
	id     uint32
	label  string // the name if there is one, or else the id
	member bool
	joins  float64
	links  []int // numbers
}

// read returns the metrics of the daemon. Only an answer that is late leaves the connections as
// they are: the daemon may be stopped for a moment.
func (s *source) read(ctx context.Context) (*reading, error) {
	for {
		used := s.keys != nil
		r, err := s.pass(ctx)
		if err == nil || errors.Is(err, context.DeadlineExceeded) {
			return r, err
		}
		s.close()
		if !used {
			return r, err
		}
		// The daemon may have been started again since the last reading.
	}
}

func (s *source) pass(ctx context.Context) (*reading, error) {
	r := &reading{source: s, ctx: ctx}
	if err := s.connect(ctx); err != nil {
		return r, err
	}
	for _, part := range []func() error{r.readNodes, r.readQuorum, r.readLinks, r.readRing, r.readUpgrade, r.readIncidents} {
		if err := part(); err != nil {
			return r, err
		}
	}
	// The many. A daemon that is too busy for all of them is no daemon that is down.
	for _, part := range []func() error{r.readServices, r.readTraffic, r.readClients} {
		if err := part(); errors.Is(err, context.DeadlineExceeded) {
			r.addBool(complete, false)
			return r, nil
		} else if err != nil {
			return r, err
		}
	}
	r.addBool(complete, true)
	return r, nil
}

// connect leaves all connections or none.
func (s *source) connect(ctx context.Context) error {
	if s.keys != nil {
		return nil
	}
	err := s.dial(ctx)
	if err != nil {
		s.close()
	}
	return err
}

func (s *source) dial(ctx context.Context) (err error) {
	if s.keys, err = s.services.Cmap(ctx, cmap.Icmap); err != nil {
		return err
	}
	if s.stats, err = s.services.Cmap(ctx, cmap.Stats); err != nil {
		return err
	}
	if s.cfg, err = s.services.Cfg(ctx); err != nil {
		return err
	}
	if s.quorum, err = s.services.Quorum(ctx, quorum.Callbacks{}); err != nil {
		return err
	}
	if s.quorum.Type() == quorum.Free {
		return nil
	}
	s.votes, err = s.services.Votequorum(ctx, votequorum.Callbacks{})
	return err
}

// close ends the connections. The daemon may be gone already, so errors say nothing.
func (s *source) close() {
	if s.keys != nil {
		_ = s.keys.Close()
	}
	if s.stats != nil {
		_ = s.stats.Close()
	}
	if s.cfg != nil {
		_ = s.cfg.Close()
	}
	if s.quorum != nil {
		_ = s.quorum.Close()
	}
	if s.votes != nil {
		_ = s.votes.Close()
	}
	*s = source{services: s.services, clients: s.clients}
}

// valid makes a label of a text. Names come from configurations and from programs, so they may be
// no UTF-8, or have control characters. Callers compare the results, so that no two series have the same labels.
func valid(text string) string { return printable.Escape(strings.ToValidUTF8(text, "\uFFFD"), "") }

func (r *reading) add(f *family, value float64, labels ...string) {
	r.metrics = append(r.metrics, prometheus.MustNewConstMetric(f.desc, f.kind, value, labels...))
}

func (r *reading) addBool(f *family, value bool, labels ...string) {
	n := 0.0
	if value {
		n = 1
	}
	r.add(f, n, labels...)
}

// values reads the keys that begin with prefix and that want says yes to, if there is one. A key
// that goes away meanwhile is left out.
func (r *reading) values(c *cmap.Client, prefix string, want func(name string) bool,
	use func(name string, v cmap.Value)) error {
	for e, err := range c.All(r.ctx, prefix) {
		if err != nil {
			return err
		}
		name := strings.TrimPrefix(e.Key, prefix)
		if !want(name) {
			continue
		}
		v, err := c.Get(r.ctx, e.Key)
		if errors.Is(err, cserr.NotExist) {
			continue
		} else if err != nil {
			return err
		}
		use(name, v)
	}
	return nil
}

// number is a value as metrics have them.
func number(v cmap.Value) (float64, bool) {
	switch v.Type {
	case cmap.TypeUint8:
		return scalar[uint8](v)
	case cmap.TypeInt32:
		return scalar[int32](v)
	case cmap.TypeUint32:
		return scalar[uint32](v)
	case cmap.TypeUint64:
		return scalar[uint64](v)
	case cmap.TypeFloat:
		return scalar[float32](v)
	}
	return 0, false
}

func scalar[T uint8 | int32 | uint32 | uint64 | float32](v cmap.Value) (float64, bool) {
	n, err := cmap.As[T](v)
	return float64(n), err == nil
}

// optional reads a key that need not be there.
func optional[T cmap.Scalar](r *reading, key string) (v T, found bool, err error) {
	v, err = cmap.Get[T](r.ctx, r.keys, key)
	if errors.Is(err, cserr.NotExist) {
		return v, false, nil
	}
	return v, err == nil, err
}

// readNodes reads who belongs to the cluster, and who is there.
func (r *reading) readNodes() (err error) {
	if r.cluster, _, err = optional[string](r, "totem.cluster_name"); err != nil {
		return err
	}
	r.add(clusterInfo, 1, valid(r.cluster))
	transport, _, err := optional[string](r, "totem.transport")
	if err != nil {
		return err
	}
	r.knet = transport != "udp" && transport != "udpu"
	if r.local, err = r.cfg.LocalNode(r.ctx); err != nil {
		return err
	}
	if err := r.readNodelist(); err != nil {
		return err
	}
	listed := len(r.nodes)
	if err := r.readMembers(); err != nil {
		return err
	}
	// A node that has left, and is not in the nodelist any more, is nobody's business. Without a
	// nodelist it may come back.
	if listed > 0 {
		others := slices.DeleteFunc(r.nodes[listed:], func(n node) bool { return !n.member })
		r.nodes = r.nodes[:listed+len(others)]
	}
	for _, n := range r.nodes {
		r.add(nodeInfo, 1, n.label, id(n.id))
		r.addBool(nodeLocal, n.id == r.local, n.label)
		r.addBool(nodeMember, n.member, n.label)
		r.add(nodeJoins, n.joins, n.label)
	}
	return nil
}

func (r *reading) readNodelist() error {
	type entry struct {
		id   uint32
		name string
	}
	list := map[string]*entry{}
	err := r.values(r.keys, "nodelist.node.", func(name string) bool {
		return strings.HasSuffix(name, ".nodeid") || strings.HasSuffix(name, ".name")
	}, func(name string, v cmap.Value) {
		position, key, _ := strings.Cut(name, ".")
		if list[position] == nil {
			list[position] = &entry{}
		}
		if key == "name" {
			name, _ := cmap.As[string](v)
			list[position].name = valid(name)
		} else {
			list[position].id, _ = cmap.As[uint32](v)
		}
	})
	if err != nil {
		return err
	}
	// A label stands for one node only. So a name that two nodes have is none, nor is one that
	// looks like an id.
	uses := map[string]int{}
	for _, e := range list {
		uses[e.name]++
	}
	for _, e := range list {
		if e.id == 0 {
			continue // the daemon has made one up, which its members have
		}
		if _, err := strconv.ParseUint(e.name, 10, 32); err == nil || uses[e.name] > 1 {
			e.name = ""
		}
		r.node(e.id, e.name)
	}
	return nil
}

func (r *reading) readMembers() error {
	return r.values(r.keys, "runtime.members.", func(name string) bool {
		return strings.HasSuffix(name, ".status") || strings.HasSuffix(name, ".join_count")
	}, func(name string, v cmap.Value) {
		text, key, _ := strings.Cut(name, ".")
		id, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return
		}
		n := r.node(uint32(id), "")
		if key == "status" {
			status, _ := cmap.As[string](v)
			n.member = status == "joined"
		} else {
			n.joins, _ = number(v)
		}
	})
}

func id(n uint32) string { return strconv.FormatUint(uint64(n), 10) }

// node returns the node with an id, and remembers it if it is new.
func (r *reading) node(number uint32, name string) *node {
	for i := range r.nodes {
		if r.nodes[i].id == number {
			return &r.nodes[i]
		}
	}
	if name == "" {
		name = id(number)
	}
	r.nodes = append(r.nodes, node{id: number, label: name})
	return &r.nodes[len(r.nodes)-1]
}

func (r *reading) readQuorum() error {
	ok, err := r.quorum.Quorate(r.ctx)
	if err != nil {
		return err
	}
	r.addBool(quorate, ok)
	r.addBool(haQuorate, ok)
	if r.votes == nil {
		return nil
	}
	here, err := r.votes.Info(r.ctx, r.local)
	if err != nil {
		return err
	}
	for _, v := range []struct {
		family *family
		typ    string
		votes  uint32
	}{
		{votesExpected, "expected_votes", here.ExpectedVotes},
		{votesHighest, "highest_expected", here.HighestExpected},
		{votesTotal, "total_votes", here.TotalVotes},
		{votesNeeded, "quorum", here.Quorum},
	} {
		r.add(v.family, float64(v.votes))
		r.add(haQuorumVotes, float64(v.votes), v.typ)
	}
	for _, n := range r.nodes {
		if !n.member {
			continue
		}
		info, err := r.votes.Info(r.ctx, n.id)
		if errors.Is(err, cserr.NotExist) {
			continue // it has just joined
		} else if err != nil {
			return err
		}
		r.add(votesNode, float64(info.Votes), n.label)
		local := strconv.FormatBool(n.id == r.local)
		r.add(haMemberVotes, float64(info.Votes), id(n.id), n.label, local)
	}
	_, configured, err := optional[string](r, "quorum.device.model")
	if _, witness, _ := optional[string](r, "quorum.device.witness"); witness && here.QdeviceVotes == 0 {
		configured = false // on standby
	}
	if registered := here.Flags&votequorum.QdeviceRegistered != 0; configured && !registered {
		r.addBool(qdeviceAlive, false)
		r.add(qdeviceCastVote, 0)
	} else if registered {
		votes := 0.0
		if here.Flags&votequorum.QdeviceCastVote != 0 {
			votes = float64(here.QdeviceVotes)
		}
		r.addBool(qdeviceAlive, here.Flags&votequorum.QdeviceAlive != 0)
		r.add(qdeviceCastVote, votes)
		r.add(haMemberVotes, votes, id(votequorum.QdeviceNode), "Qdevice", "false")
	}
	return err
}

// readLinks reads the links as ha_cluster_exporter shows them: one for all nodes, which is good or
// not. A node that is away makes no link bad.
func (r *reading) readLinks() error {
	type link struct {
		address string
		bad     bool
	}
	var links [cfg.MaxLinks]link
	lowest := r.local
	for position, n := range r.nodes {
		if n.member {
			lowest = min(lowest, n.id)
		}
		// The node has one link to itself, which counts where there is no other node.
		if n.id == r.local && len(r.nodes) > 1 {
			continue
		}
		status, err := r.cfg.NodeStatus(r.ctx, n.id)
		if errors.Is(err, cserr.FailedOperation) {
			continue // a reload has taken it away
		} else if err != nil {
			return err
		}
		for i, l := range status.Links {
			if l.Enabled {
				r.nodes[position].links = append(r.nodes[position].links, i)
				links[i].address = valid(l.Src)
				links[i].bad = links[i].bad || n.member && n.id != r.local && !l.Connected
			}
		}
	}
	bad := 0
	for i, l := range links {
		if l.address == "" {
			continue
		}
		// ha_cluster_exporter has the whole id of the ring here. Its number changes with each ring,
		// which would make new series each time.
		r.addBool(haRings, !l.bad, id(lowest), id(r.local), strconv.Itoa(i), l.address)
		if l.bad {
			bad++
		}
	}
	r.add(haRingErrors, float64(bad))
	return nil
}

// limits are the reasons that stats.windows.limited_by knows.
var limits = []string{"demand", "loss", "rotation", "setting"}

// readRing reads the parts of the statistics map that are there once.
func (r *reading) readRing() error {
	for key, f := range map[string]*family{"token": tokenTimeout, "consensus": consensusLimit} {
		ms, found, err := optional[uint32](r, "runtime.config.totem."+key)
		if err != nil {
			return err
		} else if found {
			r.add(f, float64(ms)/milli)
		}
	}
	for name, k := range ringKeys {
		if strings.HasPrefix(name, "knet.") && !r.knet {
			continue
		}
		if err := r.statistic(name, k); err != nil {
			return err
		}
	}
	v, err := r.stats.Get(r.ctx, "stats.windows.limited_by")
	if errors.Is(err, cserr.NotExist) {
		return nil // the C daemon
	}
	reason, _ := cmap.As[string](v)
	for _, l := range limits {
		r.addBool(windowLimit, l == reason, l)
	}
	return err
}

// readTraffic reads the statistics of links to other nodes. What a node sends to itself sees no
// network.
func (r *reading) readTraffic() error {
	for _, n := range r.nodes {
		if n.id == r.local || !r.knet {
			continue
		}
		for _, link := range n.links {
			for name, k := range linkKeys {
				name = fmt.Sprintf("knet.node%d.link%d.%s", n.id, link, name)
				if err := r.statistic(name, k, n.label, strconv.Itoa(link)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// statistic makes a metric of a key of the statistics map, if it is there. The names are known, so
// they are not listed before: each key costs one request, and large clusters have thousands.
func (r *reading) statistic(name string, k key, labels ...string) error {
	v, err := r.stats.Get(r.ctx, "stats."+name)
	if errors.Is(err, cserr.NotExist) {
		return nil
	} else if err != nil {
		return err
	}
	n, ok := number(v)
	if !ok || k.none != 0 && n == k.none {
		return nil
	}
	if k.per != 0 {
		n /= k.per
	}
	if k.kind != "" {
		labels = append(labels, k.kind)
	}
	r.add(k.family, n, labels...)
	return nil
}
