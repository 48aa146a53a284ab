package config

import (
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// Compare is a dry run of Commit. It reports whether the candidate differs from the running
// configuration, and lists the changed keys that only a restart can apply. The error is the reason
// why Commit would refuse the candidate, or an invalid logging value, which Commit accepts as upstream does.
func (c *Candidate) Compare(live *icmap.Map, old *Config) (changed bool, needRestart []string, err error) {
	p, err := c.plan(live, old, logsys.Discard())
	if err == nil {
		_, _, err = ReadLogging(p.keys)
	}
	if err != nil {
		return false, nil, err
	}
	changed = !p.config.Crypto.Equal(&old.Crypto)
	for key := range p.keys.All("") {
		changed = changed || !icmap.Equal(live, p.keys, key)
	}
	for _, prefix := range reloadPrefixes {
		for key := range live.All(prefix) {
			const command = "quorum.cancel_wait_for_all"
			changed = changed || !p.keys.Has(key) && !c.atStart.Has(key) && key != command
		}
	}
	return changed, c.NeedRestart(live, old), nil
}

// Preview returns the configuration and the keys that Commit would make live, or the reason why it would refuse.
// It changes neither live nor old. The keys lack changed entries that a reload drops, such as totem.cluster_name.
func (c *Candidate) Preview(live *icmap.Map, old *Config) (next *Config, keys *icmap.Map, err error) {
	p, err := c.plan(live, old, logsys.Discard())
	if err != nil {
		return nil, nil, err
	}
	return p.config, p.keys, nil
}
