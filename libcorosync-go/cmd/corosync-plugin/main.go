// Command corosync-plugin hosts services; see corosync-plugin(8).
//
// Deprecated: Build lcr/cmd/corosync-plugin, which is the same program.
package main

import "github.com/corosync-go/corosync/lcr/pluginhost"

func main() { pluginhost.Main() }
