package sim

import (
	"maps"
	"slices"
	"time"
)

// blackoutDamage are the values of Fault.Disk for a blackout: what it does to the directory of its node.
var blackoutDamage = map[string]func(*serviceNode, *Fault){
	"lose-tail": (*serviceNode).loseTail, "damage-log": (*serviceNode).damageLog,
	"damage-record": (*serviceNode).damageRecord, "wipe-disk": (*serviceNode).wipe,
}

// blackout draws a damage only of those kinds that the plan has.
func (d *draw) blackout(f *Fault) {
	f.Groups, f.Time = [][]int{d.someNodes(1 + d.IntN(d.p.Nodes))}, between(d.Rand, 100*time.Millisecond, time.Second)
	for _, name := range slices.Sorted(maps.Keys(d.p.Faults)) {
		if blackoutDamage[dashed(name)] != nil && !d.oneIn(3) {
			f.Disk, f.Part = dashed(name), pick(d.Rand, 0.7, 0.9, 0.97)
		}
	}
}

// blackout leaves copies that differ as much as possible. The disks of f.Groups hang for f.Time, then all hosts lose power,
// and they return in any order.
func (n *serviceNode) blackout(f *Fault) func() {
	s := n.s
	for _, o := range s.nodes {
		o.drive.hung = o.drive.hung || slices.Contains(slices.Concat(f.Groups...), int(o.id))
	}
	s.unlessHealed(f.Time, func() {
		for _, o := range s.nodes {
			o.powerOff()
			o.drive.hung = false
			s.unlessHealed(s.exp(f.For/2), o.reboot)
		}
		if damage := blackoutDamage[f.Disk]; damage != nil {
			tampering(damage)(n, f)
		}
	})
	return nil
}
