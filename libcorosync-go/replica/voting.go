package replica

import "cmp"

// voting is the voting record of a member with a [Store]. The member decides by its copy in memory, so that only its own
// acceptance of a session waits for its disk.
type voting struct {
	record Record
	// damaged: the copy of the state may lack changes that this node has confirmed. moved: the files were written by
	// another node, or in another cluster. Both end when the member has the history of a primary.
	damaged, moved bool
	restarted      bool // the record was not blank at the start

	loading bool // the record is being read again
	saving  bool
	dirty   bool // the record has changed since Save was called

	completions []func(loaded Record) // of the calls of the Store
	completed   uint64
}

// Opened gives the voting record to a member with a [Store], before the first View. partial says that another process of
// this node has a log that may be later than this one.
func (m *Machine) Opened(r Record, partial bool) {
	moved := r.Node != 0 && r.Node != m.self.Node || r.Cluster != "" && r.Cluster != m.options.Cluster ||
		r.UUID != "" && m.options.UUID != "" && r.UUID != m.options.UUID
	if !moved {
		r.Node, r.Cluster, r.UUID = m.self.Node, m.options.Cluster, m.options.UUID
	}
	m.voting = voting{record: r, damaged: r.Damaged || partial, moved: moved, restarted: r.Highest() > 0}
}

func (v *voting) expect(completion func(loaded Record)) {
	v.completions = append(v.completions, completion)
}

// merge takes the sessions of another record, and keeps what describes this node.
func (v *voting) merge(r Record) {
	r.Cluster, r.UUID, r.Node, r.Damaged = v.record.Cluster, v.record.UUID, v.record.Node, v.record.Damaged
	r.Overruled = cmp.Or(v.record.Overruled, r.Overruled)
	v.record = r
}

// Completed says that the oldest pending call of the [Store] has succeeded. loaded is the result of Load.
func (m *Machine) Completed(loaded Record) {
	v := &m.voting
	completion := v.completions[0]
	v.completions, v.completed = v.completions[1:], v.completed+1
	completion(loaded)
}

// Pending identifies the oldest incomplete call of the [Log], and that of the [Store]. Each is 0 if there is none.
func (m *Machine) Pending() (log, store uint64) {
	if m.stored < m.logged {
		log = m.stored + 1
	}
	if len(m.voting.completions) > 0 {
		store = m.voting.completed + 1
	}
	return log, store
}

// joining reads what another process of this node may have accepted before this one was in the group.
func (m protocol3) joining() {
	if m.options.Ephemeral {
		return
	}
	v := &m.voting
	v.loading = true
	v.expect(func(loaded Record) {
		if v.loading && loaded.Highest() >= v.record.Highest() {
			v.merge(loaded)
		}
		v.loading = false
		m.sendReport()
	})
	m.options.Store.Load()
}

func (m protocol3) writeRecord(r Record) {
	if own := &m.voting.record; !m.options.Ephemeral && !m.active && m.plan.overrules(own.Last) {
		own.Overruled = m.loggedSession // the copy outlasts the record that explains it, until the transfer is complete
	}
	m.voting.merge(r)
	m.saveRecord()
}

// saveRecord keeps at most one write pending, however long the disk hangs.
func (m protocol3) saveRecord() {
	v := &m.voting
	if v.dirty = v.saving; v.dirty {
		return
	}
	v.saving = true
	v.expect(func(Record) {
		if v.saving = false; v.dirty {
			m.saveRecord()
		}
		m.accept()
	})
	m.options.Store.Save(v.record)
}

// recordRepair notes on disk that the copy is this node's own and complete, once the log has the history of a primary.
func (m protocol3) recordRepair() {
	v, o := &m.voting, &m.options
	suspect := v.record.Damaged || v.record.Node != m.self.Node || v.record.Cluster != o.Cluster || v.record.UUID != o.UUID
	if suspect && !v.damaged && !v.moved && m.synced() {
		v.record.Damaged, v.record.Node, v.record.Cluster, v.record.UUID = false, m.self.Node, o.Cluster, o.UUID
		m.saveRecord()
	}
}
