package quorumtool

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// member is a row of the list.
type member struct {
	node     uint32
	name     string
	addrs    []netip.Addr
	info     *votequorum.Info // nil if it is not known
	extra    []byte           // extra information of its quorum device
	hasExtra bool
}

func (m *member) flag(f uint32) bool { return m.info != nil && m.info.Flags&f != 0 }

// votes of a node that is not known count as none.
func (m *member) votes() uint32 {
	if m.info == nil {
		return 0
	}
	return m.info.Votes
}

// membership is the last view, in the order asked for.
type membership struct {
	members []member
	// device is the first member's description of the quorum device; nil if no member has one.
	device *votequorum.Info
	voting bool // the device votes on this node
}

func (r *run) membership(ctx context.Context) membership {
	m := membership{members: make([]member, len(r.view))}
	registered := false
	for i, id := range r.view {
		row := &m.members[i]
		row.node = id
		if r.votes == nil {
			continue
		}
		info, err := r.votes.Info(ctx, id)
		if err != nil {
			r.Sayf("Unable to get node %d info\n", id)
			continue
		}
		row.info = &info
		if !row.flag(votequorum.QdeviceRegistered) {
			continue
		}
		registered = true
		if row.flag(votequorum.HasExtraInfo) {
			row.extra, err = r.votes.ExtraInfo(ctx, id)
			row.hasExtra = err == nil
		}
	}
	for i := range m.members {
		row := &m.members[i]
		row.name, row.addrs = r.name(ctx, row.node)
		m.voting = m.voting || row.node == r.local && row.flag(votequorum.QdeviceCastVote)
	}
	if registered {
		if m.device = m.members[0].info; m.device == nil {
			m.device = &votequorum.Info{}
		}
	}
	r.sort(m.members)
	return m
}

// displayNodes prints the members of the last view, with votes if there is
// votequorum, and then the quorum device if a member has one.
func (r *run) displayNodes(ctx context.Context) {
	m := r.membership(ctx)
	deviceColumn := r.votes != nil && (m.device != nil || r.machine)
	r.Printf("\nMembership information\n----------------------\n%10s ", "Nodeid")
	if r.votes != nil {
		r.Printf("%10s ", "Votes")
	}
	if deviceColumn {
		r.Printf("%10s ", "Qdevice")
	}
	r.Printf("Name\n")

	for i := range m.members {
		row := &m.members[i]
		r.Printf("%s", r.nodeID(row.node))
		if r.votes != nil {
			r.Printf("%10d ", row.votes())
		}
		if deviceColumn {
			r.Printf("%10s ", row.deviceState())
		}
		r.Printf("%s", row.name)
		if row.hasExtra {
			r.Printf(" [%s]", infoText(row.extra))
		}
		if row.node == r.local {
			r.Printf(" (local)")
		}
		r.Printf("\n")
	}
	if m.device == nil {
		return
	}
	// A device that does not vote here counts as nothing, so that the list is not confusing. Its votes are shown at the end.
	votes, remark := m.device.QdeviceVotes, ""
	if !m.voting {
		votes, remark = 0, " (votes "+strconv.Itoa(int(int32(m.device.QdeviceVotes)))+")"
	}
	r.Printf("%s%10d            %s%s\n", r.nodeID(votequorum.QdeviceNode), votes, m.device.QdeviceName, remark)
}

func (r *run) nodeID(id uint32) string {
	if r.hex {
		return "0x" + leftZeros(strconv.FormatUint(uint64(id), 16)) + " "
	}
	s := strconv.FormatUint(uint64(id), 10)
	return strings.Repeat(" ", max(0, 10-len(s))) + s + " "
}

func leftZeros(s string) string { return strings.Repeat("0", max(0, 8-len(s))) + s }

// deviceState tells how a node stands to its quorum device.
func (m *member) deviceState() string {
	if !m.flag(votequorum.QdeviceRegistered) {
		return "NR"
	}
	return choose(m.flag(votequorum.QdeviceAlive), "A", "NA") + "," +
		choose(m.flag(votequorum.QdeviceCastVote), "V", "NV") + "," +
		choose(m.flag(votequorum.QdeviceMasterWins), "MW", "NMW")
}

// sort orders the rows. Node ids above 2^31 come first, since the C tool
// compares them as signed numbers.
func (r *run) sort(list []member) {
	switch r.order {
	case byNode:
		slices.SortStableFunc(list, func(a, b member) int { return cmp.Compare(int32(a.node), int32(b.node)) })
	case byName:
		slices.SortStableFunc(list, func(a, b member) int { return strings.Compare(a.name, b.name) })
	}
}

// name returns the text for a node in the list, and its addresses. The text is the name in the nodelist, or else the name of its
// first address. With -i it is the address; with -a those of the other links follow.
func (r *run) name(ctx context.Context, node uint32) (string, []netip.Addr) {
	listed := ""
	if !r.numeric {
		listed = r.listedName(ctx, node)
	}
	addrs, err := r.cfg.NodeAddrs(ctx, node)
	if err != nil {
		r.Errorf("Unable to get node address for nodeid %d: %s\n", node, tool.Text(err))
		return "", nil
	}
	shown := addrs
	if !r.allAddrs && len(addrs) > 1 {
		shown = addrs[:1]
	}
	s := listed
	for i, a := range shown {
		if i == 0 && listed != "" || !a.IsValid() || a.IsUnspecified() {
			continue
		}
		if i > 0 {
			s += ", "
		}
		s += r.hostName(ctx, a)
	}
	return s, addrs
}

// listedNameMax is the longest name in bytes that is shown
// (_POSIX_HOST_NAME_MAX and the terminator).
const listedNameMax = 254

// listedName returns the name that the nodelist gives a node, or "".
func (r *run) listedName(ctx context.Context, node uint32) string {
	const prefix = "nodelist.node."
	for e, err := range r.keys.All(ctx, prefix) {
		if err != nil {
			return ""
		}
		position, key, _ := strings.Cut(strings.TrimPrefix(e.Key, prefix), ".")
		if _, err := strconv.ParseUint(position, 10, 32); err != nil || key != "nodeid" {
			continue
		}
		id, err := cmap.Get[uint32](ctx, r.keys, e.Key)
		if err != nil || id != node {
			continue
		}
		name, err := cmap.Get[string](ctx, r.keys, prefix+position+".name")
		if err != nil {
			continue
		}
		return name[:min(len(name), listedNameMax)]
	}
	return ""
}

// hostName resolves an address, unless -i. An address without a name shows as its text. If the question for the name failed,
// it shows as nothing, as with getnameinfo.
func (r *run) hostName(ctx context.Context, a netip.Addr) string {
	if r.numeric {
		return a.String()
	}
	names, err := r.lookup(ctx, a.String())
	var failure *net.DNSError
	switch {
	case err == nil && len(names) > 0:
		return strings.TrimSuffix(names[0], ".")
	case errors.As(err, &failure) && !failure.IsNotFound:
		return ""
	}
	return a.String()
}

func lookup(ctx context.Context, addr string) ([]string, error) {
	return nss.Host.LookupAddr(ctx, addr)
}
