// Command corosync-notifyd: see package notifyd.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/notifyd"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fips"
)

func main() {
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-notifyd:", err)
		os.Exit(tool.Failure)
	}
	tool.Main("corosync-notifyd", "report cluster events to syslog, D-Bus and SNMP", func(ctx context.Context, env *tool.Env) int {
		return notifyd.Run(ctx, env, tool.Daemon(), notifyd.Host())
	})
}
