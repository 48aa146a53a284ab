package keygen

import (
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-keygen and exits the process.
func Main() {
	tool.Main("corosync-keygen", "generate the key that authenticates and encrypts cluster traffic", Run)
}
