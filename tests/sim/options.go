package sim

// A dimension is one independent choice of a plan.
type dimension struct {
	name    string
	options []option
}

// An option is called dimension=value. Its function, if any, writes it into the plan, and draws its details.
// An option of weight 0 is chosen only if a filter leaves no other.
type option struct {
	value  string
	weight int
	apply  func(*draw)
}

// toggle is a dimension with the values yes and no. Its percentage applies where no conflict decides.
func toggle(name string, percent int, apply func(*draw)) dimension {
	return dimension{name, []option{{"yes", percent, apply}, {"no", 100 - percent, nil}}}
}

// always is a dimension that has only details.
func always(name string, apply func(*draw)) dimension {
	return dimension{name, []option{{"any", 1, apply}}}
}

// dimensions are chosen and applied in this order, except that the faults are applied last: they need the complete cluster.
// The weights let each pair of options occur in one of 200 plans.
var dimensions = []dimension{
	{"faults", []option{
		{"random", 46, (*draw).randomFaults}, {"partial", 9, (*draw).partialFaults}, {"lasting", 12, (*draw).lastingFaults},
		{"passing", 12, (*draw).passingFaults}, {"staged", 12, (*draw).stagedFaults}, {"race", 9, (*draw).race},
		{eventLoss, 0, (*draw).lossEverywhere}, {eventRack, 0, (*draw).rackLoss}, {eventSwitch, 0, (*draw).switchRestart},
		{eventColdStart, 0, (*draw).coldStart}, {eventRolling, 0, (*draw).rollingUpgrade},
	}},
	{"quorum", []option{
		{"majority", 28, nil}, {"wait_for_all", 10, func(d *draw) { d.p.WaitForAll = true }},
		{"two_node", 10, func(d *draw) { d.p.TwoNode = true }}, {"auto_tie_breaker", 10, func(d *draw) { d.p.AutoTieBreaker = true }},
		{"last_man_standing", 10, (*draw).lastManStanding}, {"allow_downscale", 10, nil}, {"weighted", 10, nil}, {"qdevice", 12, nil},
	}},
	{"nodes", []option{
		{"1-2", 15, (*draw).fewNodes}, {"3", 35, nodes(3)}, {"4", 20, nodes(4)}, {"5+", 30, (*draw).manyNodes},
		{"11-20", 0, (*draw).mediumNodes}, {"large", 0, (*draw).largeNodes},
	}},
	always("votes", (*draw).votes),
	{"transport", []option{{"knet", 60, transportNamed("knet")}, {"udpu", 25, nil}, {"udp", 15, transportNamed("udp")}}},
	{"links", []option{{"1", 45, nil}, {"2", 33, links(2)}, {"3", 22, links(3)}}},
	toggle("encryption", 22, func(d *draw) { d.p.Key = 1 + d.IntN(keys-1) }),
	always("token", (*draw).token),
	always("network", (*draw).network),
	toggle("sites", 16, (*draw).sites),
	toggle("skew", 20, (*draw).skew),
	toggle("silence", 25, func(d *draw) { d.p.SilenceMs = pick(d.Rand, 1000, 1000, 1500, 2000, 4000) }),
	toggle("no-quarantine", 13, func(d *draw) { d.p.NoQuarantine = true }),
	toggle("tuned", 30, (*draw).tuning),
	toggle("own-settings", 14, (*draw).ownSettings),
	toggle("wraparound", 25, (*draw).wraparound),
	toggle("buggify", 20, (*draw).buggify),
	toggle("byte-order", 13, func(d *draw) { d.p.Foreign = d.properSubset() }),
	toggle("c-nodes", 13, func(d *draw) { d.p.CRules = d.properSubset() }),
	toggle("guardians", 25, func(d *draw) { d.p.Guardians = true }),
	toggle("upgrades", 18, (*draw).upgrades),
	toggle("admin", 22, nil), // its changes are drawn with the faults
	always("load", (*draw).load),
	toggle("groups", 75, (*draw).groupClients),
	toggle("maps", 20, func(d *draw) { d.p.Maps = true }),
	toggle("safe", 20, (*draw).safe),
	{"service", []option{
		{"none", 66, nil}, {"durable", 10, serviceWith(stateDurable)}, {"memory", 7, serviceWith(stateMemory)},
		{"leases", 9, serviceWith(stateLeases)}, {"kv", 8, serviceWith(stateDurable)},
	}},
	toggle("fencing", 28, func(d *draw) { d.p.Service.Fencing = true }),
	toggle("old-release", 35, (*draw).oldRelease),
}

// conflicts are the options that cannot be combined: none of the first list goes with any of the second.
var conflicts = []struct{ these, those, reason string }{
	{"udp udpu", "links=2 links=3 encryption", "the daemon refuses these without knet"},
	{"two_node", "nodes=3 nodes=4 nodes=5+ nodes=11-20", "the daemon ignores two_node in a larger cluster"},
	{"last_man_standing allow_downscale", "nodes=1-2", "two nodes cannot lose one and keep quorum"},
	{"service=none", "staged race fencing old-release", "these are properties of a service"},
	{"race", "fencing=no nodes=3 nodes=4 nodes=5+ nodes=11-20 majority wait_for_all auto_tie_breaker last_man_standing allow_downscale weighted qdevice",
		"only two quorate nodes with fencing race"},
	{"old-release", "kv staged race", "that release has no key-value service, and does not guarantee what these scripts expect"},
	{"large", "random partial lasting passing staged race", "these faults cost too much in a large ring"},
	{filterEvents, "nodes=1-2 nodes=3 nodes=4 nodes=5+ nodes=11-20", "these are the events of a large ring"},
	{"large", "two_node last_man_standing allow_downscale weighted qdevice c-nodes own-settings admin durable memory leases kv fencing old-release",
		"the checks of a large ring assume equal corosync-go nodes, majority quorum and no service"},
	{"nodes=11-20", "tuned own-settings", "a throttled ring cannot carry the traffic of so many nodes"},
	{"rack switch cold-start", "sites tuned", "the limits on a membership change assume a LAN and the default keys"},
}

const filterEvents = "loss rack switch cold-start rolling-upgrade"

// Filters that stand for the former modes.
const (
	filterLasting  = "lasting passing"
	filterServices = "durable memory leases"
)

// NewPlan draws a plan from all options.
func NewPlan(seed uint64) Plan { return mustFilter("").Plan(seed) }

// NewPartialPlan draws a plan whose network stays partially partitioned for minutes.
func NewPartialPlan(seed uint64) Plan { return mustFilter("partial").Plan(seed) }

// NewGuardedPlan draws a plan with crash notifiers.
func NewGuardedPlan(seed uint64) Plan { return mustFilter("guardians").Plan(seed) }

// NewAdministeredPlan draws a plan with configuration changes.
func NewAdministeredPlan(seed uint64) Plan { return mustFilter("admin").Plan(seed) }

// NewReplacedPlan draws a plan with live upgrades.
func NewReplacedPlan(seed uint64) Plan { return mustFilter("upgrades").Plan(seed) }

// NewSafePlan draws a plan with safe messages.
func NewSafePlan(seed uint64) Plan { return mustFilter("safe").Plan(seed) }

// NewSitesPlan draws a plan with distant sites.
func NewSitesPlan(seed uint64) Plan { return mustFilter("sites").Plan(seed) }

// NewLastingPlan draws a plan with lasting or passing faults.
func NewLastingPlan(seed uint64) Plan { return mustFilter(filterLasting).Plan(seed) }

// NewServicePlan draws a plan with a replicated service other than the key-value store.
func NewServicePlan(seed uint64) Plan { return mustFilter(filterServices).Plan(seed) }

// NewKVPlan draws a plan with the key-value service.
func NewKVPlan(seed uint64) Plan { return mustFilter("kv").Plan(seed) }

// NewRacePlan draws a fence race of two nodes.
func NewRacePlan(seed uint64) Plan { return mustFilter("race").Plan(seed) }
