// Command corosync-blackbox: see package blackbox.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/blackbox"

func main() { blackbox.Main() }
