package pacemaker

import (
	"encoding/json"
	"os"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Presence lists the nodes that run Pacemaker, or did when they left.
type Presence []uint32

// Update takes the nodes of [ipcmsg.PacemakerFencerGroup], and a ring that was read after them.
func (p Presence) Update(group []uint32, ring ipcmsg.Absences) Presence {
	next := slices.Clone(group)
	for _, a := range ring.Absent {
		if !a.Clean && slices.Contains(p, a.ID) {
			next = append(next, a.ID)
		}
	}
	slices.Sort(next)
	return slices.Compact(next)
}

// LoadPresence returns what an earlier process of the service has saved, if anything.
func LoadPresence(path string) (p Presence) {
	if data, err := os.ReadFile(path); err != nil || json.Unmarshal(data, &p) != nil {
		return nil
	}
	return p
}

// Save replaces the file. Absent nodes cannot be asked again after a restart.
func (p Presence) Save(path string) error {
	data, _ := json.Marshal(p) // numbers always encode
	if err := os.WriteFile(path+".new", data, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
