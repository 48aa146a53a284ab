package cfgtool

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-cfgtool and exits the process.
func Main() {
	tool.Main("corosync-cfgtool", "display and configure a running corosync", func(ctx context.Context, env *tool.Env) int {
		return Run(ctx, env, tool.Daemon())
	})
}
