// Command corosync-plugin: see package plugin.
package main

import (
	"fmt"
	"os"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/plugin"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/internal/notify"
)

func main() {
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
