package replica

import "encoding/binary"

// report is what a member of protocol 2 tells in a round. It follows the fields of protocol 1, which ignores it.
type report struct {
	here
	member Member
	flags  reportFlags
	// ring is the present one. previous is the one before, unless the present one began without quorum.
	ring, previous uint64
	// holds is the latest established session of which the member has all acknowledged changes. vouched are the IDs of
	// the sessions that it has accepted since, as a holder. It knows that nothing was acknowledged in these.
	holds   uint64
	vouched []uint64
	// first is the first session that this process accepted, and established the ring of the last one that it saw established.
	first, established uint64
	// floor is a number that the next session must exceed, so that fencing tokens increase.
	floor      uint64
	recent     []uint64 // the end of the lineage
	configured []uint32
	record     Record

	// The rest belongs to protocol 3.
	copy        position
	older       []uint64 // the lineage before recent
	applied     Stamp
	lastApplied label
	recall      uint64 // how many applied events the member can send
	// vacant is as in Machine.Vacant. unloaded are the nodes whose last member has resigned.
	vacant, unloaded []uint32
	succession       Record
	abstains         bool // set by an election: the record is not this node's own
}

type reportFlags uint64

const (
	flagDurable       reportFlags = 1 << iota
	flagRecovered                 // the state is from disk, so it has no live clients
	flagLegacy                    // the history last went on under protocol 1
	flagForce                     // an administrator overrides the rule
	flagRetiring                  // the process is about to exit
	flagUnknownLeases             // see Outcome

	flagPositions      // the member speaks protocol 3
	flagDamaged        // see voting
	flagMoved          // see voting
	flagUnsafe         // its daemon does not report which messages all nodes have
	flagStalled        // see Machine.Stalled
	flagMinorityQuorum // see Machine.MinorityQuorum
	flagRestarted      // an earlier process of the node was in a session
	flagForeign        // set by an election: the copy belongs to another history
	flagIncomplete     // its last session ended before it had received an ephemeral state
	flagUnreadLog      // see Options.UnreadLog
	// flagSurvivor: the member is alone, and the only other node has been fenced. That node cannot have continued in a ring
	// of its own, because it would have fenced this process first, nor in a common one; see standing.consulted.
	flagSurvivor
	flagImporting   // see protocol3.importing
	flagLongLineage // the report includes older
	flagIncumbents  // the member applies election.withoutNewcomers
	flagContested   // see Machine.Contested
	flagSuccession  // the report includes succession
	flagOverruled   // see Record.Overruled
)

func flagIf(condition bool, f reportFlags) reportFlags {
	if condition {
		return f
	}
	return 0
}

func (r *report) is(f reportFlags) bool { return r.flags&f != 0 }

// append encodes the parts of protocols 2 and 3. Later protocols may add fields behind them.
func (r *report) append(b []byte) []byte {
	b = appendNumbers(b, uint64(r.flags), r.ring, r.previous, r.holds, r.first, r.established, r.floor)
	b = appendList(appendList(appendList(b, r.recent), r.vouched), r.configured)
	b = appendList(b, r.record.Holders)
	b = appendSessions(appendNumbers(b, uint64(flagIf(r.record.Durable, flagDurable))), r.record)
	if r.is(flagPositions) {
		return r.appendPosition(b)
	}
	return b
}

func (r *report) appendPosition(b []byte) []byte {
	b = r.copy.placed.append(appendNumbers(b, r.copy.identity, r.copy.number, r.copy.session))
	b = appendNumbers(r.lastApplied.append(r.applied.append(r.copy.last.append(b))), r.recall)
	b = appendList(appendList(b, r.vacant), r.unloaded)
	for _, s := range append([]Session{r.record.Last}, r.record.Attempts...) {
		b = appendList(appendNumbers(b, s.History, uint64(flagIf(s.Majority, 1))), s.Idle)
	}
	if r.is(flagLongLineage) {
		b = appendList(b, r.older)
	}
	if r.is(flagSuccession) {
		b = appendSessions(b, r.succession)
	}
	return b
}

func (r *report) readPosition(in *reader) {
	r.copy = position{identity: in.u64(), number: in.u64(), session: in.u64(), placed: readStamp(in), last: readLabel(in)}
	r.applied, r.lastApplied, r.recall = readStamp(in), readLabel(in), in.u64()
	r.vacant, r.unloaded = readList[uint32](in), readList[uint32](in)
	read := func(s *Session) { s.History, s.Majority, s.Idle = in.u64(), in.u64() != 0, readList[uint32](in) }
	read(&r.record.Last)
	for i := range r.record.Attempts {
		read(&r.record.Attempts[i])
	}
	if r.is(flagLongLineage) {
		r.older = readList[uint64](in)
	}
	if r.is(flagSuccession) {
		readSessions(in, &r.succession)
	}
}

func parseReport(in *reader, from Member, h here) *report {
	r := &report{
		here: h, member: from, flags: reportFlags(in.u64()), ring: in.u64(), previous: in.u64(), holds: in.u64(),
		first: in.u64(), established: in.u64(), floor: in.u64(), recent: readList[uint64](in),
		vouched: readList[uint64](in), configured: readList[uint32](in),
	}
	r.record.Holders, r.record.Durable = readList[uint32](in), in.u64() != 0
	readSessions(in, &r.record)
	if r.flags &^= flagForeign; r.is(flagPositions) {
		r.readPosition(in)
	}
	return r
}

func appendSessions(b []byte, r Record) []byte {
	b = appendNumbers(b, uint64(len(r.Attempts)))
	for _, s := range append([]Session{r.Last}, r.Attempts...) {
		b = appendList(appendNumbers(b, s.Number, s.ID, s.Ring), s.Voters)
	}
	return b
}

func readSessions(in *reader, r *Record) {
	attempts := in.count()
	r.Last = readSession(in)
	for range attempts {
		r.Attempts = append(r.Attempts, readSession(in))
	}
}

func readSession(in *reader) Session {
	return Session{Number: in.u64(), ID: in.u64(), Ring: in.u64(), Voters: readList[uint32](in)}
}

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	return b
}

func appendList[T uint32 | uint64](b []byte, list []T) []byte {
	b = appendNumbers(b, uint64(len(list)))
	for _, n := range list {
		b = appendNumbers(b, uint64(n))
	}
	return b
}

func readList[T uint32 | uint64](in *reader) (list []T) {
	for range in.count() {
		list = append(list, T(in.u64()))
	}
	return list
}

// count reads the number of the items that follow, each of at least 8 bytes.
func (r *reader) count() int {
	n := r.u64()
	if n > uint64(len(r.b))/8 {
		r.b, r.bad = nil, true
		return 0
	}
	return int(n)
}
