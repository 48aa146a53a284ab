package node

import "github.com/corosync-go/corosync/daemon/config"

// CompareConfig reads the configuration off the loop and calls done with the result of
// [config.Candidate.Compare]. It applies nothing.
func (n *Node) CompareConfig(done func(changed bool, needRestart []string, err error)) {
	reader, err := Reader(n.config.Interfaces)
	if err != nil {
		done(false, nil, err)
		return
	}
	path := n.config.Path
	var candidate *config.Candidate
	n.reloads++ // a live upgrade waits for the result
	n.env.Offload(func() { candidate = config.Prepare(reader.Read, path, n.env.Files) }, func() {
		n.reloads--
		done(candidate.Compare(n.db, n.config))
	})
}
