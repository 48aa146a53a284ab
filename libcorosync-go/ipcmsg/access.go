package ipcmsg

import "fmt"

// Access is what a local user may do with the daemon and its services.
type Access uint8

// The levels of access, in ascending order.
const (
	NoAccess Access = iota
	ReadOnlyAccess
	FullAccess
)

// AccessOf returns the highest level that cmap grants to a user or its primary group. isSet reports whether a key has
// the value 1.
func AccessOf(uid, gid uint32, isSet func(key string) bool) Access {
	listed := func(prefix string) bool {
		return isSet(fmt.Sprintf("%suid.%d", prefix, uid)) || isSet(fmt.Sprintf("%sgid.%d", prefix, gid))
	}
	switch {
	case uid == 0, gid == 0, listed("uidgid."), listed("uidgid.config."):
		return FullAccess
	case listed("uidgid.read_only."), listed("uidgid.config.read_only."):
		return ReadOnlyAccess
	}
	return NoAccess
}
