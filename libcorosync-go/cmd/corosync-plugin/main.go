// Command corosync-plugin: see package plugin.
package main

import (
	"fmt"
	"os"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/plugin"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/internal/notify"
)

func main() {
	if args := os.Args[1:]; slices.Contains(args, "--help") || slices.Contains(args, "-h") {
		fmt.Print(help)
		return
	}
	set, err := plugin.FromEnvironment(os.Args[1:])
	if err == nil {
		err = plugin.Run(component.Signals(), set)
	}
	if err != nil {
		notify.Error(err)
		fmt.Fprintln(os.Stderr, "corosync-plugin:", err)
		os.Exit(1)
	}
}
