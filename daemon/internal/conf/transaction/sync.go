package transaction

import (
	"errors"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Daemon is the running node.
type Daemon interface {
	assess.Daemon
	Ring() totem.RingID
	Quorate() bool
	// Multicast queues an ordered message; false if the queue is full. Unicast may lose its message.
	Multicast(body []byte) bool
	Unicast(to totem.NodeID, body []byte)
	// Notify sends a datagram that a node accepts even if its nodelist lacks this one.
	Notify(to totem.NodeID, body []byte)
	// Reconsider makes votequorum ask Sync.Veto again.
	Reconsider()
	// Isolate stops or resumes all traffic except that of Unicast.
	Isolate(bool)
	// AwaitToken calls fn after the next visit of the token.
	AwaitToken(fn func())

	// Tune gives settings to Totem and the transport, which only prepares other encryption. CryptoPhase continues
	// from there. Neither may be called while a message is being delivered.
	Tune(*config.Config) error
	CryptoPhase(phase int) error
	// Commit makes a candidate the running configuration, apart from what Tune does. together says that all members
	// do so at this point of the total order.
	Commit(c *config.Candidate, together bool) error
	// Occupied reports whether a reload or the shutdown is in progress.
	Occupied() bool
	// Synchronizing reports whether the services are still exchanging their state after a membership change.
	Synchronizing() bool

	// CanStop returns why Stop would harm a client.
	CanStop() error
	Stop()
}

// Env is what a [Sync] needs.
type Env struct {
	Daemon
	Turns   clock.Turns
	Offload func(work, then func())
	Log     logsys.Logger
	Disk    storage.Disk
	Machine assess.Machine
	// Foreign is set if the daemon reads another format than corosync.conf.
	Foreign bool
	// Kept, optional, returns where a removed node will put its state. It may block.
	Kept func() []string
	// FencingGap and FenceService, both optional, are for api.State. The first may block.
	FencingGap   func(fenceService bool) string
	FenceService func() bool
	// Witness, optional, runs a task in the background, and calls done on the loop.
	Witness func(task api.WitnessTask, done func(api.WitnessReport))
	Random  func() uint32
	Wall    func() time.Time
}

// Sync is the part of one node.
type Sync struct {
	env  Env
	self totem.NodeID

	file       runningFile
	record     storage.Record
	recordErr  error
	saveAlarm  clock.Alarm
	unsaved    bool      // saveAlarm is set
	latest     api.Entry // of record.Installed; see committed
	enabled    bool      // as of the last look at the disk
	loading    bool
	opened     bool // the record was read before the loop began
	installing bool // a committed transaction is not on the disk yet
	retired    bool

	jobs      []func() // writes; the first is running
	outbox    [][]byte // ordered messages for which the queue had no capacity
	client    *client
	stepping  bool // the next transaction of a split request is about to be proposed
	txn       *transaction
	postponed []func() // reloads

	transport transportState
	catchUp
	isolation isolation
	standing  standing
}

// runningFile is what follows from the text of the running configuration.
type runningFile struct {
	of       *config.Config
	text     []byte
	revision storage.Revision
	digest   string
	keyFile  string
	uuid     string
	votes    string // a digest
}

// New returns a Sync, which reads its record in the background.
func New(env Env) *Sync {
	s := &Sync{env: env, self: totem.NodeID(env.Config().NodeID), loading: true}
	s.peers = map[totem.NodeID]*peer{}
	s.alarm, s.saveAlarm = env.Turns.NewAlarm(s.tick), env.Turns.NewAlarm(s.retrySave)
	env.Turns.Next(s.load)
	return s
}

func (s *Sync) running() *runningFile {
	switch c := s.env.Config(); {
	case s.file.of == c:
	case len(c.Text) > api.MaxText: // parsing it would delay the loop
		s.file = runningFile{of: c, text: c.Text}
	default:
		uuid, _ := editor.Get(c.Text, api.UUIDKey)
		s.file = runningFile{c, c.Text, storage.RevisionOf(c.Text), storage.Digest(c.Text), assess.KeyFile(c.Text), uuid, storage.Digest(assess.Votes(c.Text))}
	}
	return &s.file
}

func (s *Sync) store() storage.Store {
	c := s.env.Config()
	return storage.Store{Disk: s.env.Disk, Conf: c.Path, StateDir: c.System.StateDir, KeyFile: s.running().keyFile}
}

func (s *Sync) load() {
	store, c := s.store(), s.env.Config()
	text := c.Text
	var (
		record  storage.Record
		err     error
		latest  api.Entry
		enabled bool
	)
	s.env.Offload(func() {
		if len(text) == 0 { // after a live upgrade from a release that does not keep it
			text, _ = store.Disk.ReadFile(store.Conf)
		}
		if enabled = store.Enabled(); enabled {
			store.Discard()
		}
		record, err = store.Load()
		latest = store.Committed(record.Installed)
	}, func() {
		c.Text, s.file.of = text, nil
		if s.enabled, s.latest, s.loading = enabled, latest, false; !s.opened {
			s.record, s.recordErr = record, err
		}
		s.QuorumChanged() // a live upgrade reports none
		s.recover()
		s.tick()
	})
}

// write runs work off the loop once all earlier writes have ended, and then calls done on the loop.
func (s *Sync) write(work func() error, done func(error)) {
	var err error
	s.jobs = append(s.jobs, func() {
		s.env.Offload(func() { err = work() }, func() {
			if s.jobs = s.jobs[1:]; len(s.jobs) > 0 {
				s.jobs[0]()
			}
			done(err)
		})
	})
	if len(s.jobs) == 1 {
		s.jobs[0]()
	}
}

// saveRecord retries until it succeeds, because the old record may have a key that is no longer in use.
func (s *Sync) saveRecord() {
	store, record := s.store(), s.record
	s.write(func() error { return store.Save(record) }, func(err error) {
		if err != nil {
			s.saveAfter(maxBackoff)
		}
	})
}

func (s *Sync) saveAfter(d time.Duration) {
	s.unsaved = true
	s.saveAlarm.Set(s.env.Turns.Now().Add(d))
}

func (s *Sync) retrySave() {
	if s.txn != nil || s.adopting || s.loading || len(s.jobs) > 0 {
		s.saveAfter(tickInterval)
	} else if s.unsaved = false; !s.retired {
		s.saveRecord()
	}
}

// Flush calls done once the record is on the disk, which a daemon that has given up quorum needs at its next start.
// A disk that hangs or fails delays that by at most maxBackoff.
func (s *Sync) Flush(done func()) { s.flushBy(s.env.Turns.Now().Add(maxBackoff), done) }

func (s *Sync) flushBy(deadline clock.Instant, done func()) {
	if s.superseded() != nil && (s.unsaved || len(s.jobs) > 0) && s.env.Turns.Now().Before(deadline) {
		s.env.Turns.After(tickInterval, func() { s.flushBy(deadline, done) })
		return
	}
	done()
}

// obstacle returns why the running daemon takes part in no transaction. Store.Obstacle has the reasons on the disk.
func (s *Sync) obstacle() error {
	switch c := s.env.Config(); {
	case s.env.Foreign:
		return fmt.Errorf("the daemon reads %s, which is in the format of cluster.conf; %s", c.Path, manualWay)
	case c.Crypto.Hash == "none":
		return errors.New("the cluster's traffic is not authenticated, so anybody could send files; first set transport knet, crypto_cipher " +
			"and crypto_hash, and distribute a key from corosync-keygen: " + manualWay)
	case s.recordErr != nil:
		return fmt.Errorf("%w; delete the file, and run 'corosync-cfgtool --replace' or restart the daemon", s.recordErr)
	case len(s.running().text) > api.MaxText:
		return errTooLarge
	}
	return nil
}

const manualWay = "edit the file on every node, and run 'corosync-cfgtool -R'"

var errTooLarge = fmt.Errorf("the file is larger than the limit of %d KiB; %s", (api.MaxText-stampBytes)>>10, manualWay)

// occupation returns what keeps this node from starting on new files, or "".
func (s *Sync) occupation() string {
	switch {
	case s.adopting:
		return "catching up with a newer configuration"
	case s.loading || len(s.jobs) > 0:
		return "waiting for its disk"
	case s.env.Occupied():
		return "reloading or shutting down"
	}
	return ""
}

func (s *Sync) idle() bool { return s.txn == nil && s.occupation() == "" }

// newest returns the highest revision that this node has had.
func (s *Sync) newest() storage.Revision {
	if r := s.running().revision; r.After(s.record.Installed) {
		return r
	}
	return s.record.Installed
}

// committed reports whether a transaction has written the running revision. Anybody can raise the number in a file.
func (s *Sync) committed() bool {
	return s.running().revision == s.record.Installed || s.unfinished()
}

func (s *Sync) name(id totem.NodeID) string { return assess.Name(s.env.Config(), uint32(id)) }

// Following reports whether this node fetches newer revisions from its peers.
func (s *Sync) Following() bool { return s.enabled && s.obstacle() == nil }

// Retired reports whether this node has been removed from the cluster.
func (s *Sync) Retired() bool { return s.retired }

// Exclusive calls reload when no transaction is changing the files.
func (s *Sync) Exclusive(reload func()) {
	s.postponed = append(s.postponed, reload)
	s.resumeReloads()
}

func (s *Sync) resumeReloads() {
	for len(s.postponed) > 0 && s.txn == nil && !s.installing {
		reload := s.postponed[0]
		s.postponed = s.postponed[1:]
		reload()
	}
}

// Release prepares a live upgrade, and reports whether it can proceed. The successor reads all else from the disk.
func (s *Sync) Release() bool {
	if s.txn != nil || s.client != nil || s.stepping || s.retired || s.adopting || len(s.jobs) > 0 || s.transport.due {
		return false
	}
	if s.disputed() || s.Undecided() != "" || s.unsaved && s.superseded() != nil { // the successor would not know of these
		return false
	}
	s.dropAlternative() // the next tick restores it if the upgrade fails
	return true
}
