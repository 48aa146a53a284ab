// Command corosync-cmapctl: see package cmapctl.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cmapctl"

func main() { cmapctl.Main() }
