// Command corosync-cfgtool: see package cfgtool.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cfgtool"

func main() { cfgtool.Main() }
