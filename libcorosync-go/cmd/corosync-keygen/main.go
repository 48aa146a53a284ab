// Command corosync-keygen: see package keygen.
package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/keygen"

func main() { keygen.Main() }
