package blackbox

import (
	"context"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-blackbox and exits the process.
func Main() {
	tool.Main("corosync-blackbox", "dump and print the daemon's flight recorder", func(ctx context.Context, env *tool.Env) int {
		return Run(ctx, env, tool.Daemon(), Dump, time.Now)
	})
}
