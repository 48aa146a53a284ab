// Package pluginhost is the entry point of corosync-plugin(8), which runs an SA Forum service or a corosync 1.x plug-in
// as an out-of-process component.
package pluginhost

import (
	"fmt"
	"os"
	"slices"

	"github.com/corosync-go/corosync/lcr/internal/plugin"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// Main runs the command. It exits the process after an error.
func Main() {
	version.HandleFlag("corosync-plugin")
	if args := os.Args[1:]; slices.Contains(args, "--help") || slices.Contains(args, "-h") {
		fmt.Print(help)
		return
	}
	err := hostio.FollowKernelFIPS()
	if err == nil {
		err = run(os.Args[1:])
	}
	if err != nil {
		hostio.ReportError(err)
		fmt.Fprintln(os.Stderr, "corosync-plugin:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if slices.Equal(args, []string{kv.Name}) || len(args) == 0 && os.Getenv("COROSYNC_COMPONENT") == kv.Name {
		return kv.NewServer().Run(component.Signals())
	}
	set, err := plugin.FromEnvironment(args)
	if err != nil {
		return err
	}
	return plugin.Run(component.Signals(), set)
}
