package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// check compares the file with the nodelist, and runs the action "monitor" of each device.
func check(c *cli.Context) error {
	config, err := device.Load(device.ConfigFile)
	if err != nil {
		return err
	}
	if err := checkEnabled(c.Context); err != nil {
		return err
	}
	if config.Delegates() {
		fmt.Println("Fencing is delegated to Pacemaker, so its devices apply.")
		return nil
	}
	nodes, err := nodelist(c.Context)
	if err != nil {
		return err
	}
	failures := 0
	fail := func(text string) {
		failures++
		fmt.Println(tool.Printable(text))
	}
	listed := func(word string) bool {
		return slices.ContainsFunc(nodes, func(n ipcmsg.NamedNode) bool { return device.Names(word, n) })
	}
	if config.Prefer != "" && !listed(config.Prefer) {
		fail("prefer names no node of the nodelist")
	}
	for _, d := range config.Devices {
		if !listed(d.Node) {
			fail(d.String() + " names no node of the nodelist")
		}
	}
	for _, n := range nodes {
		devices, err := config.DevicesOf(n)
		if err != nil {
			fail(err.Error())
		}
		for _, d := range devices {
			if err := d.Run(c.Context, "monitor", n); err != nil {
				fail(fmt.Sprintf("%s: %v", fencing.Name(n), err))
			} else {
				fmt.Println(tool.Printable(fmt.Sprintf("%s: %v: ok", fencing.Name(n), d)))
			}
		}
	}
	if failures > 0 {
		return errors.New("the check has failed")
	}
	return nil
}

func checkEnabled(ctx context.Context) error {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = keys.Close() }()
	if _, err = cmap.Get[string](ctx, keys, ipcmsg.FenceKey); errors.Is(err, cserr.NotExist) {
		return fmt.Errorf("corosync.conf has no service named %s, so no service waits for fencing", ipcmsg.FenceService)
	}
	return err
}

func nodelist(ctx context.Context) ([]ipcmsg.NamedNode, error) {
	daemon, err := fencing.DialDaemon(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = daemon.Close() }()
	ring, err := daemon.Absences(ctx)
	for _, a := range ring.Absent {
		ring.Members = append(ring.Members, a.NamedNode)
	}
	return ring.Members, err
}
