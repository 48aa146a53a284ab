package onenode

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/tests/netns"
)

// patience is how long the services may take to start.
const patience = 30 * time.Second

// Load has the daemon start services, and returns when they serve clients.
func Load(services []string) error {
	if len(services) == 0 {
		return nil
	}
	program, err := netns.Build("lcr/cmd/corosync-plugin")
	if err != nil {
		return err
	}
	return command("load %s "+program, services)
}

// Unload has the daemon end services, and returns when they have.
func Unload(services []string) error { return command("unload %s", services) }

// command has the daemon do something with each service.
func command(format string, services []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return err
	}
	defer keys.Close()
	results := make(chan string)
	_, err = keys.Track(ctx, component.KeyResult, cmap.Added|cmap.Modified, func(n cmap.Notification) {
		text, _ := cmap.As[string](n.New)
		select {
		case results <- text:
		case <-ctx.Done():
		}
	})
	if err != nil {
		return err
	}
	go keys.Run(ctx)
	for _, name := range services {
		if err := cmap.Set(ctx, keys, component.KeyCommand, fmt.Sprintf(format, name)); err != nil {
			return err
		}
		for text := ""; text != "done: "+name; {
			select {
			case text = <-results:
				if strings.HasPrefix(text, "failed") {
					return errors.New(text)
				}
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
	return nil
}
