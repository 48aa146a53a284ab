package evt

// replayWindow is how many events are remembered. A member is ahead of another by the changes that it has found safe earlier, and each
// connection has one change under way at a time.
const replayWindow = 4096

// identity tells events apart even if they come from different histories.
type identity struct {
	id        uint64
	published int64
}

// Replays recognizes events that are published a second time on this node. A snapshot can be older than the state that it replaces,
// and is then followed by changes that this node has applied already. The zero value is ready for use.
type Replays struct {
	recent   [replayWindow]identity
	next     int
	possible map[identity]bool
}

// Loaded is called when the state has been replaced.
func (r *Replays) Loaded() {
	r.possible = make(map[identity]bool)
	for _, e := range r.recent {
		r.possible[e] = true
	}
}

// Repeated is called with each published event, and reports whether that was published before the state was replaced.
func (r *Replays) Repeated(e *Event) bool {
	id := identity{e.ID, e.Published}
	if r.possible[id] {
		return true
	}
	r.recent[r.next], r.next = id, (r.next+1)%replayWindow
	return false
}

// Replay is Deliver for an event that the mailbox has had. It only keeps a retained event from being delivered again later.
func (m *Mailbox) Replay(channel uint64, e *Event) {
	for _, id := range m.index()[channel] {
		o := m.opens[id]
		for _, filters := range o.subscriptions {
			if e.Retention > 0 && Match(filters, e) {
				o.seen[e.ID] = true
			}
		}
	}
}
