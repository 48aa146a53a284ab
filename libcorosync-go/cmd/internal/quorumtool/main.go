package quorumtool

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// Main runs corosync-quorumtool and exits the process.
func Main() {
	tool.Main("corosync-quorumtool", "set and display quorum settings", func(ctx context.Context, env *tool.Env) int {
		return Run(ctx, env, tool.Daemon())
	})
}
