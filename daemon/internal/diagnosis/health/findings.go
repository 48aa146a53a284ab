package health

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/sched"
)

// finding is something that this node finds at home and that will hurt. corosync -t prints it, and
// corosync-status shows that of all nodes. corosync-status(8) lists the ids.
type finding struct{ id, what, why, do string }

func (f finding) String() string { return f.what + ". " + f.why + " " + f.do }

// keyFindings is followed by the id. The value has what, why and what to do, with bars between.
const keyFindings = "runtime.findings."

func publish(list []finding, db *icmap.Map) {
	for _, f := range list {
		value := f.what + " | " + f.why + " | " + f.do
		if old, _ := db.GetString(keyFindings + f.id); old != value {
			_ = db.SetString(keyFindings+f.id, value) // without it the daemon works as well
		}
	}
}

// examine looks at the configuration. root is the root directory.
func examine(cfg *config.Config, db *icmap.Map, root string) []finding {
	s := readStack(root, cib{})
	return s.withPrecautions(slices.Concat(examineWatchdog(&cfg.Totem.Params, deviceWait(cfg, db), &s), examineQuorumPolicy(&s), examineCluster(cfg, db, &s)))
}

func examineCluster(cfg *config.Config, db *icmap.Map, s *stack) (list []finding) {
	links := 0
	for i := range cfg.Links {
		if cfg.Links[i].Configured {
			links++
		}
	}
	if links == 1 && len(cfg.Nodes) > 1 {
		advice := "Give each node a name, and an address on a second network as ring1_addr, in corosync.conf; then reload. corosyncctl config set does both."
		if s.proxmox {
			advice = "Give each node an address on a second network as ring1_addr in /etc/pve/corosync.conf, and raise config_version."
		}
		if cfg.Totem.Transport != config.Knet {
			advice = string(cfg.Totem.Transport) + " has only one link. Stop all nodes, set totem.transport to knet, and give each node a name and a ring1_addr."
		}
		list = append(list, finding{"one-link", "the cluster has no redundant link", "A single link or switch failure can partition the cluster.", advice})
	}
	return append(list, examineVotes(cfg, db, s)...)
}

// votesOf is the sum of the votes in the nodelist; 0 if no votes are counted.
func votesOf(cfg *config.Config) (sum uint32) {
	if cfg.Quorum.Provider != config.Votequorum {
		return 0
	}
	for i := range cfg.Nodes {
		sum += cfg.Nodes[i].Votes
	}
	return sum
}

func anyOn(db *icmap.Map, keys ...string) bool {
	for _, key := range keys {
		if v, err := db.GetUint8(key); err == nil && v != 0 {
			return true
		}
	}
	return false
}

// slowWrite is the time for a small file that a disk in good order never needs.
const slowWrite = 200 * time.Millisecond

// examineDisk writes a small file into the state directory. It may take long.
func examineDisk(dir string) []finding {
	began := time.Now()
	f, err := os.CreateTemp(dir, ".speed")
	if err != nil {
		return nil // the daemon itself says so
	}
	defer func() { _, _ = f.Close(), os.Remove(f.Name()) }()
	if _, err := f.Write(make([]byte, 8)); err != nil || unix.Fsync(int(f.Fd())) != nil {
		return nil
	}
	took := time.Since(began)
	if took < slowWrite {
		return nil
	}
	return []finding{{"slow-disk", fmt.Sprintf("a synchronous write to %s took %v", filepath.Clean(dir), took.Round(time.Millisecond)),
		"Startup, live upgrades and durable services wait for this disk.", "Move the state directory to a faster disk with system.state_dir, or reduce other I/O on this disk."}}
}

// examinePriority says that the daemon has to wait for other programs.
func examinePriority(cfg *config.Config) []finding {
	if !cfg.System.SchedRR || sched.Current() != sched.Normal {
		return nil
	}
	return []finding{{"no-realtime", "the daemon is running without real-time priority", "Under CPU load, the other nodes may declare this node failed.",
		"Start the daemon as root. If its cgroup denies real-time scheduling, see system.move_to_root_cgroup in corosync.conf(5)."}}
}
