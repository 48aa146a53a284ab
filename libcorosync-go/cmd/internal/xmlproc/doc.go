// Package xmlproc is corosync-xmlproc(8), which converts corosync.xml(5) to corosync.conf(5).
package xmlproc
