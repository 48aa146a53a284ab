//go:build linux

// Command corosync-lab runs a test cluster on one machine; see corosync-lab(8).
package main

import "github.com/corosync-go/corosync/daemon/lab/labcmd"

func main() { labcmd.Main() }
