// Package mute stores which health checks are muted, and copies that to all members.
//
// Clients set and delete cmap keys below ipcmsg.MutePrefix on any node. Of two changes to a key, the later one wins, so nodes
// that were partitioned or down agree again when they merge.
package mute
