package cpgtool

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-cpgtool and exits the process.
func Main() {
	tool.Main("corosync-cpgtool", "display process groups and their members", func(ctx context.Context, env *tool.Env) int {
		return Run(ctx, env, tool.Daemon())
	})
}
