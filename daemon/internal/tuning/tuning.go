package tuning

import "time"

// The units, besides time.Duration.
type (
	Bytes     = int
	PerSecond = int
	Nodes     = int
	Probes    = int
	Rounds    = int
	Bursts    = int
	Visits    = int
	Messages  = int
	Times     = int
)

// Measurement
const (
	// ProbeBudget is the number of probes that a whole cluster may send. Nodes can share a host or an uplink, and probes that
	// overload it would prolong the stall that started them.
	ProbeBudget PerSecond = 2000
	// ProbeGroup is the number of nodes that start their rounds together. Smaller clusters get no larger share of the budget.
	ProbeGroup Nodes = 10
	// ProbeTimeout is the delay beyond which a response, or this node's own timer, is of no use to a ring.
	ProbeTimeout time.Duration = time.Second
	// PairEvery is the interval of the small and full probes that a diagnosis adds. Sixteen pairs rule out chance.
	PairEvery Rounds = 4
	// RoundTripMemory is the age at which the estimate of a round trip weighs as much as a new sample.
	RoundTripMemory time.Duration = time.Second
	// Granularity is the least margin of a timeout, because timers are that late even on an idle host.
	Granularity time.Duration = time.Millisecond
	// QueueDelay is a delay that shows a full queue. Processes on a busy host are delayed for less.
	QueueDelay time.Duration = 50 * time.Millisecond
	// Outage is a delay that random loss rarely explains. A shorter stall is blamed on nobody.
	Outage time.Duration = 500 * time.Millisecond
)

// Links and relay
const (
	// UrgentPing is the interval of the pings on a suspect link, and of the probes through a relay. It makes failover independent
	// of the token timeout.
	UrgentPing time.Duration = 100 * time.Millisecond
	// DownPing is the interval of the pings on a link that is down, which bounds the time to notice its return.
	DownPing time.Duration = 250 * time.Millisecond
	// AbsentPing is the interval of the pings and relay searches for a host that is probably down.
	AbsentPing time.Duration = 500 * time.Millisecond
	// MissedPings fail a direct path or a relay. Fewer are lost by chance.
	MissedPings Probes = 3
	// RelayTimeout ends the use of a silent relay for which there is no replacement.
	RelayTimeout time.Duration = 2 * time.Second
	// RelaySearch is the number of relays that a node tries at a time, however many peers it has lost.
	RelaySearch Probes = 8
	// FirstHoldDown is how long a link, a direct path or a rate is avoided after a failure. It doubles with each further one.
	FirstHoldDown time.Duration = 500 * time.Millisecond
	// LongestHoldDown bounds that. Working for as long ends a series of failures.
	LongestHoldDown time.Duration = 30 * time.Second
)

// Failure detector
const (
	// ProbeAfter is the stall that starts the probes. Retransmissions repair ordinary loss sooner.
	ProbeAfter time.Duration = 300 * time.Millisecond
	// Forgiveness is how much longer than a stall the ring must work until that no longer counts towards the start of probes.
	// It applies beyond ProbeGroup nodes, where a healthy membership change outlasts ProbeAfter.
	Forgiveness Times = 20
	// PoorMargin is how many more probes than twice the baseline a poor path misses. Half of it keeps a node under suspicion.
	PoorMargin Probes = 8
	// Thinning is the interval of the probes on a path with a queue, so that a narrow link can drain.
	Thinning Rounds = 4
	// Streak is a run of responses that ends an outage, or of missed ones that shows that a fault continues.
	Streak Probes = 4
	// Grace lets upstream's timeouts expire first when a node has died, and a culprit give up quorum before it is declared failed.
	Grace time.Duration = 500 * time.Millisecond
	// ToleratedFailures of a series cause no quarantine, and as many evictions only a short one.
	ToleratedFailures Times = 2
	// ShortProbation is far below the timeout of any watchdog that would have survived the eviction itself. It also bounds how
	// long an evicted minority avoids a merge with C nodes.
	ShortProbation time.Duration = 4 * time.Second
	// SeriesGap, in detection times, is how long a node must work to end a series of failures. It then stalls the ring for a
	// fifth of the time at most.
	SeriesGap Times = 4
	// LongestProbation, in detection times, keeps a node that fails after each probation from stalling the ring for a tenth of the time.
	LongestProbation Times = 12
	// LongestWait is half of the timeout of Proxmox VE's watchdog. Two halves separate after it, and no verdict on a path takes more
	// than half of it.
	LongestWait time.Duration = 30 * time.Second
	// MergeBackoff is how much rarer MERGE_DETECT becomes while nothing arrives from outside. Each one interrupts a ring of C nodes.
	MergeBackoff Times = 32
	// BriefRun is two rounds of probes. A node that runs for longer between its pauses is told of an eviction.
	BriefRun time.Duration = 200 * time.Millisecond
)

// Token shortcuts
const (
	// RouteSamples are taken of each round trip. The fastest counts, because any one can meet a queue.
	RouteSamples Rounds = 3
	// RoutePause, for each member, separates two measurements, so that a node's rate of probes does not grow with the ring.
	RoutePause time.Duration = time.Second
	// Negligible is a difference between two times that scheduling may explain, and a rotation too short to be worth avoiding.
	Negligible time.Duration = 500 * time.Microsecond
)

// Diagnosis
const (
	// ShortestGap is the least absence of the token that is counted for a node.
	ShortestGap time.Duration = 750 * time.Millisecond
	// GapSilence is how much longer a node must fail to run or to respond. It exceeds the interval of the probes in a small ring.
	GapSilence time.Duration = 120 * time.Millisecond
)
