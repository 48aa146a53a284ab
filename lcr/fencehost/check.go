package fencehost

import (
	"context"
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/lcr/internal/fencer"
	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// check reports an invalid file even while the cluster is down. The service does the rest.
func check(c *cli.Context) error {
	if _, err := device.Load(device.ConfigFile); err != nil {
		return err
	}
	if err := checkEnabled(c.Context); err != nil {
		return err
	}
	return fencer.Check(c.Context, func(line string) { fmt.Println(hostio.Printable(line)) })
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
