package notify

import (
	"strings"

	sd "github.com/coreos/go-systemd/v22/daemon"
)

// maxReason keeps a notification within one datagram.
const maxReason = 1024

// Error reports why this process exits or has lost clients. A nil error is not reported.
func Error(err error) {
	if err != nil {
		send("X_ERROR", err)
	}
}

// Abort reports that this process keeps serving after SIGTERM, because its successor did not take the clients.
func Abort(err error) { send("X_ABORT", err) }

func send(key string, err error) {
	reason := strings.ReplaceAll(err.Error(), "\n", "; ")
	_, _ = sd.SdNotify(false, key+"="+reason[:min(len(reason), maxReason)])
}
