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
	Percent   = int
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
	// MissedPings fail a direct path, a relay or a packet size. Fewer are lost by chance.
	MissedPings Probes = 3
	// RelayTimeout ends the use of a silent relay for which there is no replacement.
	RelayTimeout time.Duration = 2 * time.Second
	// RelaySearch is the number of relays that a node tries at a time, however many peers it has lost.
	RelaySearch Probes = 8
	// MTUCheck is the interval at which the size in use is checked, which bounds the time to notice a black hole.
	MTUCheck time.Duration = time.Second
	// MTUChecks is the number of hosts for which a node does that, so that large rings check less often.
	MTUChecks PerSecond = 16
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
	// Streak is a run of responses that ends an outage, or of missed ones that chance does not explain.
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
	// MergePause is how long a ring that has just grown collects further nodes, at most a quarter of the consensus timeout. The ports
	// of a switch return within a few seconds.
	MergePause time.Duration = 2 * time.Second
	// LargeRing is the size of the smallest cluster that does so. A smaller one has few configuration changes, and loses few tokens.
	LargeRing Nodes = 8
	// ReturnWait, in intervals of the JOINs, lets a node of such a cluster complete a ring without this one, and propose the merge again.
	ReturnWait Times = 8
	// BriefRun is the round trip of the slowest useful link. A node that runs for longer between its pauses is told of an eviction.
	BriefRun time.Duration = time.Second
)

// Token shortcuts
const (
	// RouteSamples are taken of each round trip. The fastest counts, because any one can meet a queue.
	RouteSamples Rounds = 3
	// RoutePause, for each member, separates two measurements, so that a node's rate of probes does not grow with the ring.
	RoutePause time.Duration = time.Second
	// Negligible is a difference between two times that scheduling may explain, and a rotation too short to be worth avoiding.
	Negligible time.Duration = 500 * time.Microsecond
	// TrafficSample is the least traffic by which a node judges whether it should be the sequencer.
	TrafficSample Messages = 8
	// GoodSamples must follow a bad one, so that a borderline load stays with the token.
	GoodSamples Times = 3
	// NearShare of a rotation excludes a sender at the far end of the ring, whose average wait would double.
	NearShare Percent = 85
	// SequencerPause is how long a node refuses a sequencer after its requests have failed.
	SequencerPause time.Duration = 5 * time.Second
)

// Congestion window
const (
	// RotationFactor is how many times as long as an unloaded rotation a loaded one may take. A long path is then kept full.
	RotationFactor Times = 3
	// QueueTarget is the queueing delay that bursts may add to that. A resource move of Pacemaker waits for many rotations, and with
	// the 5 ms of CoDel it can take more than twice its idle time.
	QueueTarget time.Duration = 4 * time.Millisecond
	// QuickSlack replaces it while another node sends only a few messages, because those wait for the token.
	QuickSlack time.Duration = 30 * time.Microsecond
	// FewMessages at a time come from a client that waits for their delivery. More show a stream.
	FewMessages Messages = 4
	// QuickVisits is how long QuickSlack outlasts such messages, so that the next ones find short rotations.
	QuickVisits Visits = 1000
	// StandingBursts that are slow or lost in a row show a standing queue. One late token makes two look slow.
	StandingBursts Bursts = 3
	// LeastBurst is what a visit may always send. The pacer can still judge the network by it.
	LeastBurst Bytes = 10_500
	// HeavyBurst is two of knet's frames. A ring starts with that budget, a heavier sender does without the sequencer, and no more of
	// the send queue counts towards a stall.
	HeavyBurst Bytes = 128 << 10
	// LeastRate, in bytes, is what a node may always send. Where rotations are that slow, a backlog gets nodes evicted.
	LeastRate PerSecond = 512 << 10
	// NoiseDecay is how long the delay of light traffic is remembered under load, so that the end of its cause is noticed.
	NoiseDecay Visits = 128
	// LossyScale is the growth of the windows up to which some loss is the network's. Beyond it, a receiver is overrun.
	LossyScale Times = 8
	// AvoidanceVisits separate the steps after a loss. Retransmission requests take about that long to report the next.
	AvoidanceVisits Visits = 8
	// TokenFirstBurst is what the token does not wait for. A receiver takes less together with the token, and would wake up twice.
	TokenFirstBurst Bytes = 33_000
	// LeastNozzleWindow lets two Ethernet frames pass per round trip.
	LeastNozzleWindow Bytes = 3 << 10
	// NozzleDelay is the queueing delay that nozzle traffic may cause for the ring.
	NozzleDelay time.Duration = 10 * time.Millisecond
)

// Retransmission
const (
	// Jitter is the delay that scheduling and reordering may add to a frame, before it is retransmitted early.
	Jitter time.Duration = 2 * time.Millisecond
	// OverdueRotations make a token overdue. Its retransmission then makes the link suspect, so it must rarely be needless.
	OverdueRotations Times = 8
	// Spin is how long the token keeps rotating after messages in close succession. Their sender probably waits for each delivery.
	Spin time.Duration = 2 * time.Millisecond
	// RepairBatch is how many missing messages a node requests directly at a time.
	RepairBatch Messages = 4
	// LossMemory is how long after such a request a node sends each token twice.
	LossMemory time.Duration = 10 * time.Second
	// CancelRetry is the least interval at which a node repeats TOKEN_HOLD_CANCEL, which may have been lost.
	CancelRetry time.Duration = 200 * time.Millisecond
)

// Pacing and segmentation offload
const (
	// SampleBurst is the size below which the loss of a burst says nothing about queues. Twice as much may leave back to back.
	SampleBurst Bytes = 8000
	// PacedRotation is how long the paced bursts of all members take together. It is below the shortest token retransmit timeout.
	PacedRotation time.Duration = 32 * time.Millisecond
	// PacingShare is how many times longer the token timeout is than the delay of pacing on all members together.
	PacingShare Times = 4
	// LongestRun of lost bursts lowers the rate even under random loss.
	LongestRun Bursts = 96
	// RateProof is the number of delivered bursts after which a higher rate is tried.
	RateProof Bursts = 8
	// OffloadTrial is the number of unsegmented bursts that must all arrive for a trial to count against segmentation.
	OffloadTrial Bursts = 12
	// OffloadTrials disable segmentation. An outage that happens to end during one must not.
	OffloadTrials Times = 3
	// OffloadPause separates the trials on a network that also loses unsegmented bursts.
	OffloadPause time.Duration = 2 * time.Second
	// OffloadRetry is when disabled segmentation is tried again. Each attempt loses a few bursts.
	OffloadRetry time.Duration = 10 * time.Minute
)

// Batching
const (
	// BusyRotation is the longest wait of the token for a client that is about to send. Faster rotations take the CPU from the clients.
	BusyRotation time.Duration = 150 * time.Microsecond
	// StreamRotation bounds a rotation while the token waits for a streaming client.
	StreamRotation time.Duration = time.Millisecond
	// SharedPeriod is how long after another node's message the token does not wait for a stream that has queued nothing.
	SharedPeriod time.Duration = 10 * time.Millisecond
	// RhythmSteps must come in time before the token waits for a client's next message.
	RhythmSteps Messages = 8
	// QuickWakes in close succession make the next message wait on a ring with a sequencer, which lets a stream show.
	QuickWakes Messages = 16
)

// Diagnosis
const (
	// ShortestGap is the least absence of the token that is counted for a node.
	ShortestGap time.Duration = 750 * time.Millisecond
	// GapSilence is how much longer a node must fail to run or to respond. It exceeds the interval of the probes in a small ring.
	GapSilence time.Duration = 120 * time.Millisecond
)
