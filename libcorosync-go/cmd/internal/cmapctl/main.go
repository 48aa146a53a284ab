package cmapctl

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-cmapctl and exits the process.
func Main() {
	tool.Main("corosync-cmapctl", "read and change the cmap database", func(ctx context.Context, env *tool.Env) int {
		return Run(ctx, env, tool.Daemon())
	})
}
