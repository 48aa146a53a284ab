// Command corosync-quorumtool: see package quorumtool.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/quorumtool"

func main() { quorumtool.Main() }
