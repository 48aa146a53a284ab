package transaction

import (
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// transportState is how the transport differs from the running configuration.
type transportState struct {
	due         bool // retune has been scheduled
	outdated    bool // it still sends with the previous encryption
	acceptsOld  bool
	acceptsNext bool // see alternative
}

// apply makes a candidate the running configuration.
func (s *Sync) apply(c *config.Candidate, together bool) error {
	old := s.env.Config().Crypto
	err := s.env.Commit(c, together)
	s.transport.outdated = s.transport.outdated || !old.Equal(&s.env.Config().Crypto)
	s.retuneSoon()
	return err
}

// alternative returns the encryption that another node may have committed. knet accepts it beside the running one, and
// responds in kind, so that a node that has missed the commit can catch up.
func (s *Sync) alternative() *config.Crypto {
	sw := s.record.Switch
	if sw == nil || !s.env.Config().Crypto.Equal((*config.Crypto)(&sw.From)) {
		return nil
	}
	if sw.To.Hash == "none" && (s.txn == nil || s.txn.change == nil || s.txn.next.Crypto.Enabled()) {
		return nil // anybody could send files
	}
	return (*config.Crypto)(&sw.To)
}

func (s *Sync) retuneSoon() {
	if s.transport.due {
		return
	}
	s.transport.due = true
	s.env.Turns.Next(func() {
		s.transport.due = false
		if err := s.retune(); err != nil {
			s.env.Log.Errorf("Cannot apply the network settings: %v", err)
		}
	})
}

// settings returns what Totem and the transport are to run with.
func (s *Sync) settings() *config.Config {
	c := *s.env.Config()
	if t := s.txn; t != nil && t.trial != nil && (!t.trial.failed || t.round == roundInstall) {
		c = *t.trial.settings
		c.Crypto = s.env.Config().Crypto
	}
	return &c
}

// retune brings the transport up to date. The old encryption is accepted until all members have switched.
func (s *Sync) retune() error {
	tr, c := &s.transport, s.settings()
	if tr.outdated {
		if err := s.env.Tune(c); err != nil {
			return err
		}
		_ = s.env.CryptoPhase(ipcmsg.CfgCryptoPhaseActivate) // the phases cannot fail
		tr.outdated, tr.acceptsOld, tr.acceptsNext = false, true, false
	}
	if tr.acceptsOld && (s.txn == nil || s.txn.round != roundInstall) {
		_ = s.env.CryptoPhase(ipcmsg.CfgCryptoPhaseCleanup)
		tr.acceptsOld = false
	}
	if next := s.alternative(); next != nil {
		c.Crypto, tr.acceptsNext = *next, true
	} else {
		s.dropAlternative()
	}
	return s.env.Tune(c)
}

// dropAlternative replaces the prepared encryption by the running one, and completes that change.
func (s *Sync) dropAlternative() {
	if s.transport.acceptsNext && s.env.Tune(s.settings()) == nil {
		_ = s.env.CryptoPhase(ipcmsg.CfgCryptoPhaseActivate)
		_ = s.env.CryptoPhase(ipcmsg.CfgCryptoPhaseCleanup)
		s.transport.acceptsNext = false
	}
}
