// Package clients rates a run by what the users of a cluster would suffer.
//
// It has small models of pmxcfs, the HA watchdog of Proxmox VE, Pacemaker, sbd and dlm_controld. Each is a pure function of
// the traces in a [Run]. The models do not act on the cluster: a host that one of them resets keeps running, and counts once.
package clients
