//go:build system

package ctl

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

// operation returns false if it does not apply to the present state. via is a running node of the cluster.
type operation struct {
	name   string
	weight int
	run    func(a *admin, via int) bool
}

var operations = []operation{
	{"set", 14, func(a *admin, via int) bool { return a.change(via, "config set "+a.setting(via)) }},
	{"unset", 2, func(a *admin, via int) bool {
		return a.change(via, "config unset "+strings.Split(a.setting(via), "=")[0])
	}},
	{"votes", 6, func(a *admin, via int) bool {
		return a.change(via, fmt.Sprintf("config set node.n%d.quorum_votes=%d", a.pick(a.isListed), 1+a.rnd.IntN(4)))
	}},
	{"link", 2, (*admin).toggleLink},
	{"apply", 2, (*admin).applyFile},
	{"edit", 1, func(a *admin, via int) bool {
		a.run(via, "VISUAL='echo \"# %d\" >>' corosyncctl config edit", a.rnd.Uint32())
		return true
	}},
	{"rollback", 2, func(a *admin, via int) bool { return a.change(via, "config rollback") }},
	{"rotate", 2, func(a *admin, via int) bool { return a.change(via, "key rotate") }},
	{"toggle", 2, func(a *admin, via int) bool {
		a.run(via, "corosyncctl %[1]s disable; corosyncctl %[1]s enable", []string{"", "kv"}[a.rnd.IntN(2)])
		return true
	}},
	{"query", 3, func(a *admin, via int) bool {
		queries := []string{"status", "incidents", "config history", "config diff", "config show", "invite --cancel", "completion", "kv status",
			"kv get w", "kv delete --prefix x/", "lock -n other true", "snapshot save --force corosync_kv " + a.backup(), "snapshot inspect " + a.backup()}
		a.run(via, "corosyncctl %s >/dev/null", queries[a.rnd.IntN(len(queries))])
		return true
	}},
	{"join", 8, (*admin).add},
	{"remove", 7, (*admin).remove},
	{"witness", 8, (*admin).addWitness},
	{"witness remove", 3, (*admin).removeWitness},
	{"witness fault", 3, (*admin).toggleWitness},
	{"reuse", 4, (*admin).reuse},
	{"snapshot", 2, func(a *admin, via int) bool {
		a.powerOff(via)
		a.takeSnapshot(via)
		a.boot(via, true)
		return true
	}},
	{"restore", 4, (*admin).restore},
	{"two_node", 12, (*admin).setTwoNode},
	{"full disk", 3, (*admin).fillDisks},
	{"hand edit", 1, (*admin).editByHand},
	{"restart", 5, func(a *admin, via int) bool {
		if _, ok := a.run(via, "corosyncctl ok-to-stop"); ok {
			a.stopDaemon(via)
			a.boot(via, true)
		}
		return true
	}},
	{"fault", 6, func(a *admin, _ int) bool {
		a.fault()
		time.Sleep(time.Duration(a.rnd.IntN(6000)) * time.Millisecond)
		return true
	}},
}

// operate runs one operation. The more is broken, the sooner that is the end of the faults.
func (a *admin) operate() {
	down := a.pick(func(id int) bool { return a.isListed(id) && !a.on[id] })
	via := a.member(0)
	if via == 0 || (a.split || down != 0) && a.rnd.IntN(4) == 0 {
		a.counts["recover"]++
		if a.Heal(); a.rnd.IntN(4) == 0 { // another majority meets
			a.partition()
		} else {
			a.split = false
		}
		for _, id := range a.listed(a.latest()) {
			a.boot(id, a.inProduction(id))
		}
		time.Sleep(time.Duration(a.rnd.IntN(3000)) * time.Millisecond)
		return
	}
	var urn []operation
	for _, op := range operations {
		urn = append(urn, slices.Repeat([]operation{op}, op.weight)...)
	}
	op := urn[a.rnd.IntN(len(urn))]
	for ; !op.run(a, via); op = urn[a.rnd.IntN(len(urn))] {
	}
	a.counts[op.name]++
}

func (a *admin) fault() {
	if a.rnd.IntN(2) == 0 {
		a.partition()
		return
	}
	for range 1 + a.rnd.IntN(6)/5*machines {
		if id := a.pick(func(id int) bool { return a.on[id] && a.isListed(id) }); id != 0 {
			a.powerOff(id)
		}
	}
}

func (a *admin) partition() {
	var groups [2][]int
	for id := 1; id <= machines+witnesses; id++ {
		side := a.rnd.IntN(3) / 2
		groups[side] = append(groups[side], id)
	}
	a.split = true
	a.Partition(groups[:]...)
}

// interrupted runs a command, and now and then injects a fault while it runs.
func (a *admin) interrupted(within time.Duration, name string, command func() bool) {
	result := make(chan bool)
	go func() { result <- command() }()
	if a.rnd.IntN(5) == 0 {
		time.Sleep(time.Duration(a.rnd.Int64N(int64(within))))
		a.counts["interruptions"]++
		a.fault()
	}
	if <-result {
		a.counts[name+" succeeded"]++
	}
}

func (a *admin) change(via int, args string) bool {
	a.interrupted(300*time.Millisecond, "change", func() bool {
		_, ok := a.run(via, "corosyncctl %s", args)
		return ok
	})
	return true
}

// settingValues has the values of keys for which the general ones would be useless, or reach beyond the node.
var settingValues = map[string][]string{
	"totem.token": {"30", "1500", "3000"}, "totem.token_coefficient": {"0", "100"}, "totem.consensus": {"30", "2500", "4000"},
	"totem.silence_timeout": {"0", "2000"}, "totem.keyfile": {"/etc/corosync/authkey", "/etc/hostname", "/absent"},
	"totem.transport": {"knet", "udpu"}, "totem.link_mode": {"active", "rr", "passive"}, "totem.knet_compression_model": {"zlib", "lz4", "none"},
	"logging.logfile":  {"/var/log/corosync", "/var/log/other.log", "/absent/log", "/proc/log", "/etc/corosync/corosync.conf"},
	"system.state_dir": {"state", "/var/log", "/proc", "/var/lib/corosync"}, "system.priority": {"0", "top"},
	"system.sched_rr": {"no"}, "system.move_to_root_cgroup": {"no"}, "resources.watchdog_device": {"off", "/absent"},
	"quorum.device.model": {"net"}, "quorum.auto_tie_breaker_node": {"lowest", "highest"}, "logging.debug": {"on", "off"},
}

// setting returns KEY=VALUE for any key of the schema.
func (a *admin) setting(via int) string {
	k := config.Schema[a.rnd.IntN(len(config.Schema))]
	for k.Name != "logging.logfile" && k.Name != "system.state_dir" && a.rnd.IntN(8) == 0 { // what only a start reads is drawn more often
		k = config.Key{Name: []string{"logging.logfile", "system.state_dir"}[a.rnd.IntN(2)]}
	}
	values := settingValues[k.Name]
	switch {
	case values != nil:
	case k.Values != nil:
		values = k.Values
	case k.Type == icmap.TypeString:
		values = []string{"on", "off", "yes", "no", "info", "10.77.0.9"}
	default:
		values = []string{"0", "1", "2", "50", "1000", "60000"}
	}
	name := strings.NewReplacer("nodelist.node.N", fmt.Sprint("node.n", via), "ringN", "ring0", ".N.", ".0.").Replace(k.Name)
	if name == fmt.Sprintf("node.n%d.quorum_votes", via) || strings.HasSuffix(name, ".pending") { // a node without a vote could leave two voters
		return fmt.Sprintf("node.n%d.quorum_votes=2", via)
	}
	return name + "=" + values[a.rnd.IntN(len(values))]
}

func (a *admin) toggleLink(via int) bool {
	set, unset := "config set", "config unset"
	for _, id := range a.listed(via) {
		set, unset = set+fmt.Sprintf(" node.n%d.ring1_addr=10.78.0.%[1]d", id), unset+fmt.Sprintf(" node.n%d.ring1_addr", id)
	}
	if strings.Contains(a.read(via, conf), "ring1_addr") {
		return a.change(via, unset)
	}
	return a.change(via, set)
}

// applyFile applies the copy that it has made the last time, which may be stale by now, with a new comment.
func (a *admin) applyFile(via int) bool {
	path := filepath.Join(a.Dir(), "kept.conf")
	a.run(via, "test -s %[1]s || corosyncctl config show >%[1]s; echo '# %d' >>%[1]s; corosyncctl config apply %[1]s || rm %[1]s", path, a.rnd.Uint32())
	return true
}

func (a *admin) add(via int) bool {
	id := a.pick(func(id int) bool { return !a.isListed(id) && !a.inProduction(id) })
	if id == 0 {
		return false
	}
	if a.boot(id, false); a.read(id, conf) != "" {
		a.forget(id)
	}
	a.interrupted(3*time.Second, "join", func() bool { return a.join(id, via) })
	return true
}

func (a *admin) remove(via int) bool {
	ids := a.listed(via)
	id := a.pick(func(id int) bool { return id != via && slices.Contains(ids, id) })
	if len(ids) <= leastNodes || pendingNode.MatchString(a.read(via, conf)) {
		return false
	}
	a.interrupted(time.Second, "remove", func() bool {
		_, ok := a.run(via, "corosyncctl remove n%d", id)
		return ok
	})
	return true
}

func (a *admin) backup() string { return filepath.Join(a.Dir(), "backup") }

// reuse makes a removed machine a cluster of its own, on which a restore is rehearsed.
func (a *admin) reuse(via int) bool {
	id := a.pick(func(id int) bool {
		return !a.isListed(id) && a.read(id, conf) == "" && a.read(id, conf+".removed") != ""
	})
	if id == 0 {
		return false
	}
	a.boot(id, false)
	a.stopDaemon(id)
	a.run(via, "corosyncctl snapshot save --force --json corosync_kv %s", a.backup())
	a.run(id, "corosyncctl init --name drill --link 10.77.0.%d %s && corosyncctl kv enable && corosyncctl snapshot restore corosync_kv %s",
		id, quickSettings, a.backup())
	return true
}

// copyDisks replaces the contents of two directories, which may be mount points, by those of two others.
func (a *admin) copyDisks(id int, from, to string) {
	a.Node(id).Exec("sh", "-ec", "set -- "+from+" "+to+`; rm -f `+filler+`; mkdir -p $3 $4; find $3 $4 -mindepth 1 -delete; cp -a $1/. $3; cp -a $2/. $4`)
}

// takeSnapshot copies the disks of a machine, while its daemon is stopped.
func (a *admin) takeSnapshot(id int) {
	dir := a.t.TempDir()
	snapshot, running := dir+"/etc "+dir+"/lib", a.running(id)
	a.stopDaemon(id)
	a.copyDisks(id, nodeDisks, snapshot)
	a.snapshots[id] = append(a.snapshots[id], snapshot)
	if running {
		a.boot(id, true)
	}
}

// fillDisks lets another program take all space of one machine, or of all. The disks stay full until a start or a repair.
func (a *admin) fillDisks(via int) bool {
	all := a.rnd.IntN(2) == 0
	for id := 1; id <= machines; id++ {
		if all || id == via {
			a.run(id, "cat /dev/zero >>%s; df -m /var/lib/corosync", filler)
		}
	}
	a.run(via, "for i in 1 2 3 4; do corosyncctl kv put x/$i $(printf %%0100000d 0) --timeout 2; done")
	return true
}

// setTwoNode accepts the one risk that the services must survive: both halves of a split have quorum.
func (a *admin) setTwoNode(via int) bool {
	return len(a.listed(via)) == 2 && a.change(via, "config set quorum.two_node=1 --accept split-brain")
}

// restore follows the runbook: all other nodes are up, and a snapshot with an old key boots without its daemon.
func (a *admin) restore(int) bool {
	if a.pick(func(id int) bool { return a.isListed(id) && len(a.snapshots[id]) > 0 }) == 0 {
		return false
	}
	a.check()
	id := a.pick(func(id int) bool { return a.isListed(id) && len(a.snapshots[id]) > 0 })
	if id == 0 {
		return true // the repair has completed its removal
	}
	via := a.member(id)
	if _, ok := a.run(via, "corosyncctl ok-to-stop n%d --wait 5s", id); !ok {
		return true
	}
	a.stopDaemon(id)
	a.powerOff(id)
	a.t.Logf("n%d is restored", id)
	a.copyDisks(id, a.snapshots[id][a.rnd.IntN(len(a.snapshots[id]))], nodeDisks)
	encryption := func(id int) string {
		return a.read(id, key) + fmt.Sprint(slices.DeleteFunc(strings.Split(a.read(id, conf), "\n"), func(l string) bool { return !strings.Contains(l, "crypto_") }))
	}
	a.boot(id, encryption(id) == encryption(via))
	time.Sleep(2 * time.Second)
	a.join(id, via)
	a.counts["restore succeeded"]++
	a.repair()
	return true
}

// editByHand edits the file of a stopped node, and raises its revision. It then undoes the edit.
func (a *admin) editByHand(int) bool {
	a.check()
	via := a.member(0)
	if via == 0 {
		return true
	}
	a.stopDaemon(via)
	good := a.read(via, conf)
	a.write(via, conf, revisionLine.ReplaceAllString(good, "config_revision: 9${1}")+"# by hand\n")
	a.boot(via, true)
	time.Sleep(2 * time.Second)
	a.stopDaemon(via)
	if id := a.pick(func(id int) bool { return id != via && strings.Contains(a.read(id, conf), "# by hand") }); id != 0 {
		a.t.Fatalf("VIOLATION: the manual edit of n%d has spread to n%d", via, id)
	}
	a.write(via, conf, good)
	a.boot(via, true)
	return true
}
