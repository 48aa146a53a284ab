// Command corosync-cpgtool: see package cpgtool.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/cpgtool"

func main() { cpgtool.Main() }
