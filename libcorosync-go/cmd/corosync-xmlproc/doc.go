// Command corosync-xmlproc: see package xmlproc.
package main
