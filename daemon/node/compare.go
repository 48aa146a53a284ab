package node

import "github.com/corosync-go/corosync/daemon/config"

// readConfig reads the configuration off the loop, and calls done on it. A live upgrade waits for that.
func (n *Node) readConfig(done func(*config.Candidate)) error {
	reader, err := Reader(n.config.Interfaces)
	if err != nil {
		return err
	}
	path := n.config.Path
	var candidate *config.Candidate
	n.reloads++
	n.betweenTransactions(func() {
		n.env.Offload(func() { candidate = config.Prepare(reader.Read, path, n.env.Files) }, func() {
			n.reloads--
			done(candidate)
		})
	})
	return nil
}

// CompareConfig reads the configuration off the loop and calls done with the result of
// [config.Candidate.Compare]. It applies nothing.
func (n *Node) CompareConfig(done func(changed bool, needRestart []string, err error)) {
	if err := n.readConfig(func(c *config.Candidate) { done(c.Compare(n.db, n.config)) }); err != nil {
		done(false, nil, err)
	}
}

// CompleteConfig reads the settings that the previous daemon of a live upgrade has not stored, and calls done.
func (n *Node) CompleteConfig(done func(error)) {
	if !n.config.LacksDurability(n.db) {
		done(nil)
	} else if err := n.readConfig(func(c *config.Candidate) { done(c.CommitDurability(n.db, n.config)) }); err != nil {
		done(err)
	}
}
