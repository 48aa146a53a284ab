package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/node"
)

// hostInterval is the time between two rounds of the checks that read files.
const hostInterval = 5 * time.Second

// Monitor keeps the findings in cmap current. It is used on the event loop.
type Monitor struct {
	DB    *icmap.Map
	Turns clock.Scheduler
	// Offload runs work off the event loop, and afterwards the second function on it.
	Offload func(work, then func())
	Disks   []Disk
	// Witness, optional, is the last inspection of corosync-qdevice.
	Witness *api.WitnessReport
	// PendingDurability is that of the supervisor.
	PendingDurability func() (notYet, still []string)

	last     node.Condition
	stack    *stack // nil until it has been read
	host     hostState
	hostAt   clock.Instant
	checking bool
}

// hostState is the result of the checks that read files.
type hostState struct {
	findings []finding
	// diskFast ends the timing of writes, which would keep an idle disk busy.
	diskFast bool
}

// Update publishes the findings for the current state of the node.
func (m *Monitor) Update(c node.Condition) {
	m.last = c
	m.publish()
	if m.checking || m.hostAt != 0 && m.Turns.Now().Sub(m.hostAt) < hostInterval {
		return
	}
	m.checking = true
	system, next := c.Config.System, hostState{diskFast: m.host.diskFast}
	s := *cmp.Or(m.stack, &stack{})
	m.Offload(func() { s = readStack("/", s.pacemaker) }, func() { // apart from the state directory, which may hang
		m.stack = &s
		m.publish()
	})
	m.Offload(func() { next.examine(&system) }, func() {
		m.host, m.hostAt, m.checking = next, m.Turns.Now(), false
		m.publish()
	})
}

func (h *hostState) examine(system *config.System) {
	h.findings = examineStorage(system)
	if !h.diskFast {
		slow := examineDisk(system.StateDir)
		h.findings, h.diskFast = append(h.findings, slow...), len(slow) == 0
	}
}

func (m *Monitor) publish() {
	cfg, detection := m.last.Config, m.last.Detection
	list := slices.Concat(examineQuarantine(cfg, detection), examineSilence(cfg, m.DB, detection.WithoutSilence), examinePriority(cfg),
		examineAddresses(cfg, m.last.Interfaces), withDefaultsAdvice(examineRejected(cfg, m.last.Rejected), cfg, m.DB),
		examineDelivery(m.last.Stall),
		examineDuplicates(cfg, m.last.Duplicates), examineBehind(m.last.Behind), examineOutdated(m.last.Outdated), examineRestart(m.DB),
		examineDurability(m.PendingDurability()), examineWitness(cfg, m.DB, m.Witness, time.Now()),
		examineRelays(cfg, m.last.Relayed, detection), examineDisks(m.Disks, m.Turns.Now()), examineNozzle(m.last.NozzleFailure), m.host.findings)
	if s := m.stack; s != nil {
		timeouts := &withSilence(cfg, detection.Silence).Totem.Params
		list = s.withPrecautions(slices.Concat(list, examineWatchdog(timeouts, deviceWait(cfg, m.DB), s), examineQuorumPolicy(s), examineCluster(cfg, m.DB, s)))
	}
	for key := range m.DB.All(keyFindings) {
		if !slices.ContainsFunc(list, func(f finding) bool { return f.id == strings.TrimPrefix(key, keyFindings) }) {
			_ = m.DB.Delete(key) // it exists
		}
	}
	publish(list, m.DB)
}
