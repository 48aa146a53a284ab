package bench

import (
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// load is one kind of measurement.
type load struct {
	name    string
	nodes   int
	all     bool // every node sends
	latency bool
	plain   bool // the client has one thread, which sends and dispatches
	burst   bool // counted from the first message, without warm-up
	bytes   int
	// beside is the size of messages with which the last node floods the ring meanwhile, in a group of its own; 0 if it does not.
	beside int
	// target is the least ratio of throughput that is good enough, 0 if there is none.
	target float64
}

// loads are the rows of the table, by cluster size. What Debian's daemon does on
// the same machine is the measure; with three nodes and whole frames
// segmentation offload is expected to show.
var loads = []load{
	{name: "1 node, 64 B", nodes: 1, bytes: 64, target: 1},
	{name: "1 node, 1 kB", nodes: 1, bytes: 1000, target: 1},
	{name: "1 node, 8 kB", nodes: 1, bytes: 8000, target: 1},
	{name: "1 node, 60 kB", nodes: 1, bytes: 60000, target: 1},
	{name: "1 node, 1 MB", nodes: 1, bytes: 1000000, target: 1},
	{name: "1 node, latency", nodes: 1, bytes: 64, latency: true, target: 1},
	{name: "3 nodes, 64 B", nodes: 3, bytes: 64, target: 1},
	{name: "3 nodes, 64 B, one thread", nodes: 3, bytes: 64, plain: true, target: 2},
	{name: "3 nodes, 1 kB", nodes: 3, bytes: 1000, target: 1},
	{name: "3 nodes, 8 kB", nodes: 3, bytes: 8000, target: 5},
	{name: "3 nodes, 60 kB", nodes: 3, bytes: 60000, target: 5},
	{name: "3 nodes, 100 kB", nodes: 3, bytes: 100000, target: 8},
	{name: "3 nodes, 1 MB", nodes: 3, bytes: 1000000, target: 1.5},
	{name: "3 nodes, all send 64 B", nodes: 3, bytes: 64, all: true, target: 1},
	{name: "3 nodes, all send 8 kB", nodes: 3, bytes: 8000, all: true, target: 1.5},
	{name: "3 nodes, all send 1 MB", nodes: 3, bytes: 1000000, all: true, target: 1.5},
	{name: "3 nodes, latency", nodes: 3, bytes: 64, latency: true, target: 1},
	{name: "3 nodes, latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000, target: 1},
	{name: "3 nodes, latency under a flood of 100 kB", nodes: 3, bytes: 64, latency: true, beside: 100000, target: 1},
}

// mixedLoads are measured with one node of ours among C nodes, which sends.
var mixedLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64, target: 1},
	{name: "8 kB", nodes: 3, bytes: 8000, target: 1.5},
	{name: "100 kB", nodes: 3, bytes: 100000, target: 1.5},
	{name: "latency", nodes: 3, bytes: 64, latency: true, target: 1},
}

// network is what carries the ring; the zero value is udpu.
type network struct {
	name      string
	links     int
	encrypted bool
	mixed     bool // only node 1 is ours
	gigabit   bool // limited to 1 Gbit/s
	// defaultToken selects the daemon's default token timeout instead of the harness's.
	defaultToken bool
	totem        []netns.KV
}

// knetLoads are measured on each of knetNetworks. The targets are what the transport was made for.
var knetLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64, target: 2},
	{name: "64 B, one thread", nodes: 3, bytes: 64, plain: true, target: 2},
	{name: "1 kB", nodes: 3, bytes: 1000, target: 2},
	{name: "8 kB", nodes: 3, bytes: 8000, target: 2},
	{name: "60 kB", nodes: 3, bytes: 60000, target: 2},
	{name: "100 kB", nodes: 3, bytes: 100000, target: 3},
	{name: "1 MB", nodes: 3, bytes: 1000000, target: 2},
	{name: "latency", nodes: 3, bytes: 64, latency: true, target: 2},
	{name: "latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000, target: 1},
	{name: "latency under a flood of 100 kB", nodes: 3, bytes: 64, latency: true, beside: 100000, target: 1},
}

var knetNetworks = []network{
	{name: "knet", links: 1}, {name: "knet, aes256/sha256", links: 1, encrypted: true},
	{name: "knet, aes256/sha256, 2 links", links: 2, encrypted: true},
}

// gigabitLoads have no targets, because the link limits both daemons.
var gigabitLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64},
	{name: "8 kB", nodes: 3, bytes: 8000},
	{name: "100 kB", nodes: 3, bytes: 100000},
	{name: "latency", nodes: 3, bytes: 64, latency: true},
	{name: "latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000},
}

// comparison is one table of TestBesideC.
type comparison struct {
	table string
	nodes int
	net   network
	loads []load
}

var comparisons = []comparison{
	{"single", 1, network{}, loads},
	{"udpu", 3, network{}, loads},
	{"mixed", 3, network{name: "one among C", mixed: true}, mixedLoads},
	{"knet", 3, knetNetworks[0], knetLoads},
	{"knet-aes", 3, knetNetworks[1], knetLoads},
	{"knet-aes-2links", 3, knetNetworks[2], knetLoads},
	{"gigabit-knet-aes", 3, network{name: "1 Gbit/s, knet, aes256/sha256", links: 1, encrypted: true, gigabit: true}, gigabitLoads},
	{"gigabit-udpu", 3, network{name: "1 Gbit/s, udpu", gigabit: true}, gigabitLoads},
}

// controlRow compares Debian's libraries with themselves, which shows the noise. It is only logged.
const controlRow = "  Debian's with itself"

const (
	daemonPackage  = "daemon/cmd/corosync"
	pluginPackage  = "libcorosync-go/cmd/corosync-plugin"
	svcloadPackage = "tests/bench/internal/svcload"

	checkpointService = "openais_ckpt"
	kvService         = "kv"
	// diskDir holds the nodes' state directories. Unlike /tmp, it is normally on a disk.
	diskDir = "/var/tmp"
	// loadTimeout detects hangs of svcload.
	loadTimeout = 10 * time.Minute
)
