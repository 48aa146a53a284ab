// Package notify reports the failures of a component to the daemon that supervises it, through sd_notify.
// corosync-cfgtool prints them. Without a supervisor the functions do nothing.
package notify
