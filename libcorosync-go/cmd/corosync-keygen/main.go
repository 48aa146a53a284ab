// Command corosync-keygen: see package keygen.
package main

import (
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/keygen"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

func main() {
	tool.Main("corosync-keygen", "generate the key that authenticates and encrypts cluster traffic", keygen.Run)
}
