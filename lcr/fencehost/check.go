package fencehost

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// check compares the file with the nodelist, and tests each device.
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
	ring, err := absences(c.Context)
	if err != nil {
		return err
	}
	failures := 0
	fail := func(text string) {
		failures++
		fmt.Println(hostio.Printable(text))
	}
	nodes := fencing.Nodelist(ring)
	for _, problem := range config.Mismatches(nodes) {
		fail(problem)
	}
	for _, n := range nodes {
		devices, _ := config.DevicesOf(n, nodes) // the error is one of the mismatches
		for _, d := range devices {
			if err := d.Check(c.Context, config.Action, n, slices.Contains(ring.Members, n)); err != nil {
				fail(fmt.Sprintf("%s: %v", fencing.Name(n), err))
			} else {
				fmt.Println(hostio.Printable(fmt.Sprintf("%s: %v: ok", fencing.Name(n), d)))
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

func absences(ctx context.Context) (ipcmsg.Absences, error) {
	daemon, err := fencing.DialDaemon(ctx)
	if err != nil {
		return ipcmsg.Absences{}, err
	}
	defer func() { _ = daemon.Close() }()
	return daemon.Absences(ctx)
}
