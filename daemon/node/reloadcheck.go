package node

import (
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/rekey"
	"github.com/corosync-go/corosync/daemon/totem"
)

// The results of the last check of the files; see cmap_keys(7). An empty one is absent.
const (
	keyCheckObstacles = "config.check_obstacles"
	keyCheckNotes     = "config.check_notes"
	keyCheckRefusal   = "config.check_refusal"
	keyCheckCrypto    = "config.check_crypto"
)

// fileChecks is the state of the dry runs that CheckFiles requests. One runs at a time, for all requests before it.
type fileChecks struct {
	verify            func(*config.Config, *icmap.Map) error
	requested, served uint64
	running           bool
}

// VerifyStartWith sets the function that returns the error with which a start would end. It runs off the loop.
func (n *Node) VerifyStartWith(verify func(*config.Config, *icmap.Map) error) {
	n.checks.verify = verify
}

// CheckFiles asks all members to publish what a restart or a reload would make of their files. It returns false if
// the send queue is full.
func (n *Node) CheckFiles() bool { return n.multicaster(execCheckFiles)([]byte("{}")) }

func (n *Node) serveFileChecks() {
	checks := &n.checks
	if checks.running || checks.served == checks.requested {
		return
	}
	serves := checks.requested
	checks.running = true
	err := n.readConfig(func(c *config.Candidate) {
		var files checkedFiles
		verify, running := checks.verify, config.SaveCryptoKeys(n.db)
		n.env.Offload(func() { files = checkFiles(c, verify, running, n.env.Files) }, func() {
			n.publishCheck(c, files)
			checks.served, checks.running = serves, false
			n.serveFileChecks()
		})
	})
	if err != nil {
		n.publishLines(keyCheckObstacles, err.Error())
		checks.served, checks.running = serves, false
	}
}

// checkedFiles is what a start would read.
type checkedFiles struct {
	start *config.Config // valid if err is nil
	err   error
	// fingerprint is empty if the key is unreadable. Beside an invalid file, it is that of the key file in use.
	fingerprint string
}

func checkFiles(c *config.Candidate, verify func(*config.Config, *icmap.Map) error, running config.CryptoKeys, env config.Env) checkedFiles {
	start, keys, err := c.Startup()
	if err == nil && verify != nil {
		err = verify(start, keys)
	}
	files := checkedFiles{start: start, err: err}
	if start != nil {
		files.fingerprint = start.Crypto.Fingerprint()
	} else if crypto, err := running.Read(env); err == nil {
		files.fingerprint = crypto.Fingerprint()
	}
	return files
}

func (n *Node) publishCheck(c *config.Candidate, files checkedFiles) {
	var refusal, crypto string
	if _, _, err := c.Preview(n.db, n.config); err != nil {
		refusal = strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	if files.fingerprint != n.reloader().active().Fingerprint() {
		crypto = files.fingerprint
	}
	n.publishLines(keyCheckRefusal, refusal)
	n.publishLines(keyCheckCrypto, crypto)
	n.publishLines(keyCheckObstacles, n.restartObstacles(files)...)
	var notes []string
	if changed, restart, _ := c.Compare(n.db, n.config); len(restart) > 0 {
		notes = append(notes, "a restart changes "+strings.Join(restart, ", "))
	} else if changed || refusal != "" {
		notes = append(notes, "a restart applies changes of its files that have not been reloaded")
	}
	n.publishLines(keyCheckNotes, notes...)
}

// restartObstacles lists why a restarted daemon would exit, or would not rejoin the present members.
func (n *Node) restartObstacles(files checkedFiles) (list []string) {
	if files.err != nil {
		return []string{strings.ReplaceAll(files.err.Error(), "\n", "; ")}
	}
	if active := n.reloader().active().Fingerprint(); files.fingerprint != active {
		list = append(list, fmt.Sprintf("the %s on its disk differs from the one that the cluster uses", rekey.Difference(files.fingerprint, active)))
	}
	var peers []uint32
	versions := []uint64{0}
	for _, id := range n.router.Members() {
		if id != totem.NodeID(n.config.NodeID) {
			version, _ := n.db.GetUint64(fmt.Sprintf("runtime.members.%d.config_version", id))
			peers, versions = append(peers, uint32(id)), append(versions, version)
		}
	}
	if own, highest := files.start.Totem.ConfigVersion, slices.Max(versions); own != 0 && own < highest {
		list = append(list, fmt.Sprintf("its file has config_version %d, but the cluster has %d", own, highest))
	}
	return append(list, files.start.Incompatibilities(n.config, peers)...)
}
