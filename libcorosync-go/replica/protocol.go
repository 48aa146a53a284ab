package replica

import "io"

// The types protocol1, protocol2 and protocol3 have what differs between the protocols. A Machine refers to two of them, through
// the interfaces in this file, and negotiate.go selects both.

// roundProtocol is the behavior that all members of a round must share.
type roundProtocol interface {
	version() int
	// conclude chooses the history at the end of a round. place is that of the round's last message.
	conclude(place uint64)
	// deliver handles a message of the present round that only one protocol has, and ignores those of the others.
	deliver(k kind, from Member, place uint64, in *reader)
	// continued is called when this member has the history that continues with quorum.
	continued()
	// moving is called instead of applying events, in phase Moving.
	moving()
	// assignToken is called before the event at position i of held is applied.
	assignToken(i int)

	// expiresClients reports whether the clients of a departed member stay until [Machine.Expire].
	expiresClients() bool
	// extending reports whether a heartbeat extends a lease although no session is established.
	extending() bool
	// mayExtend reports whether it does so now, or may once the ring has quorum.
	mayExtend() bool
	// prepareImport is [Machine.Pause] for a member that serves.
	prepareImport(Backup) error

	// The rest is called only while there is a plan.

	// holds reports whether a member has the history that the session begins with.
	holds(*report) bool
	// vouch stores a mark that vouches for the planned session.
	vouch(mark)
	// acceptance is the message with which a member accepts the session.
	acceptance() kind
	// established is called on all members, and beginSession then on those that hold the history.
	established()
	beginSession()
	// betterSource compares two members that could send the history.
	betterSource(r, than *report) bool
	// suffix returns the stream that brings lagging receivers up to date, or nil, and whether others need an image.
	suffix() (stream io.Reader, others bool)
	// limitRecent sets how many applied events are kept for a later suffix.
	limitRecent()
	// buffering reports whether the receivers buffer all changes.
	buffering() bool
	// countsAsCopy is the protocol's condition for [Machine.Transfer].
	countsAsCopy() bool
	// outdated reports whether this member would change the result of the last round.
	outdated() bool
}

// memberProtocol is the behavior that follows from a member's own options, under any roundProtocol: what it reports, and how
// it uses its disk.
type memberProtocol interface {
	// joining is called before the first round.
	joining()
	// report returns nil after a failure.
	report() *report
	// skipsMembers reports whether this member can follow a round that ends without all reports.
	skipsMembers() bool
	forecast() (waits, empty bool)
	writeRecord(Record)
	// recordRepair is called when the log may have received the history of a primary.
	recordRepair()
	// syncsToAccept reports whether the log must be on disk before this member accepts a session without Session.Majority.
	syncsToAccept() bool

	// delivered is called for each new event, and place whenever this member may have come to hold the primary's history.
	// One of them logs the events.
	delivered(*entry)
	place()
	// loggedEvents counts the events at the front of held that the log has been given.
	loggedEvents() int
	// logSession logs the beginning of the session. id is added to the lineage, unless it is 0.
	logSession(id uint64)
	// imageNote returns what an image stores as its note, or nil.
	imageNote() *placement
	// backlogged reports that too many records wait for the disk, and imagePending that an image does.
	backlogged() bool
	imagePending() bool
	// keepDiverged saves what would be lost when h replaces this member's history.
	keepDiverged(h *image) error

	// replayMark returns false if the mark is malformed.
	replayMark(mark) bool
	// withheld returns how many of the n events that a log has as unapplied stay so in a recovery.
	withheld(n uint64) uint64
	// lagging reports that the state lacks acknowledged changes, although the member is in phase Running.
	lagging() bool
}
