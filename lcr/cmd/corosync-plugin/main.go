// Command corosync-plugin hosts services; see corosync-plugin(8).
package main

import "github.com/corosync-go/corosync/lcr/pluginhost"

func main() { pluginhost.Main() }
