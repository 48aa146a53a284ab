package openais

import (
	"slices"

	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Values of SaAmfProtectionGroupChangesT.
const (
	memberStays   = 1
	memberAdded   = 2
	memberRemoved = 3
	memberChanged = 4
)

const (
	trackHead = 304
	trackItem = 280
	// maxTracks bounds what a program follows.
	maxTracks = 256
)

// tracks are the parts of the work that a program follows.
type tracks map[string]*track

type track struct {
	flags uint32
	last  []amf.Member
}

type memberChange struct {
	amf.Member
	change uint32
}

// compare says what has become of the members.
func compare(before, now []amf.Member, all bool) (list []memberChange, changed bool) {
	add := func(m amf.Member, change uint32) {
		changed = changed || change != memberStays
		if all || change != memberStays {
			list = append(list, memberChange{m, change})
		}
	}
	for _, m := range now {
		i := slices.IndexFunc(before, func(b amf.Member) bool { return b.Component == m.Component })
		switch {
		case i < 0:
			add(m, memberAdded)
		case before[i] != m:
			add(m, memberChanged)
		default:
			add(m, memberStays)
		}
	}
	for _, b := range before {
		if !slices.ContainsFunc(now, func(m amf.Member) bool { return b.Component == m.Component }) {
			add(b, memberRemoved)
		}
	}
	return list, changed
}

// group is an answer or event with members.
func (m *manager) group(id uint32, part string, list []memberChange, members int) response {
	r := reply(id, cserr.OK, trackHead+len(list)*trackItem).u32(24, uint32(len(list))).name(32, []byte(part)).u32(296, uint32(members))
	for i, x := range list {
		at := trackHead + i*trackItem
		r.name(at, []byte(x.Component)).u32(at+264, uint32(x.Role)).u32(at+268, x.change)
	}
	return r
}

func (m *manager) track(c *client, r message) {
	part, flags := string(r.name(16)), r.u32(280)
	all, _ := c.own.(tracks)
	switch {
	case m.plan.Part(part) == nil:
		c.reply(reply(r.id(), cserr.NotExist, trackHead))
		return
	case all[part] == nil && len(all) >= maxTracks:
		c.reply(reply(r.id(), cserr.NoResources, trackHead))
		return
	}
	now := m.plan.Members(part)
	if more := flags & (trackChanges | trackChangesOnly); more != 0 {
		if all == nil {
			all = make(tracks)
			c.own = all
		}
		all[part] = &track{more, now}
	}
	list, _ := compare(now, now, flags&trackCurrent != 0)
	c.reply(m.group(r.id(), part, list, len(now)))
	if r.u32(288) != 0 && flags&trackCurrent != 0 {
		c.tell(m.group(amfTracked, part, list, len(now)))
	}
}

func (m *manager) untrack(c *client, part string) cserr.Error {
	all, _ := c.own.(tracks)
	if all[part] == nil {
		return cserr.NotExist
	}
	delete(all, part)
	return cserr.OK
}

// notify tells programs of changes that they follow.
func (m *manager) notify() {
	for _, c := range m.host.clients {
		all, _ := c.own.(tracks)
		for part, t := range all {
			now := m.plan.Members(part)
			if list, changed := compare(t.last, now, t.flags&trackChangesOnly == 0); changed {
				c.tell(m.group(amfTracked, part, list, len(now)))
				t.last = now
			}
		}
	}
}
