package cfgtool

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// commandTimeout exceeds the daemon's own timeouts for replacing itself and then its services.
const commandTimeout = 3 * time.Minute

var errUnsupported = errors.New("the running daemon does not support this operation")

// final reports whether a status ends a command.
func final(status string) bool { return strings.HasPrefix(status, "done:") || failed(status) }

func failed(status string) bool { return strings.HasPrefix(status, "failed:") }

// withMap calls f with a connection to the map. It prints the error of f, and returns an exit code.
func (r *run) withMap(ctx context.Context, f func(*cmap.Client) error) int {
	keys, err := r.Cmap(ctx, cmap.Icmap)
	if err != nil {
		r.Errorf("Could not initialize corosync cmap API error %d\n", tool.Code(err))
		return tool.Failure
	}
	defer func() { _ = keys.Close() }()
	switch err := f(keys); {
	case err == nil:
		return tool.Success
	case errors.Is(err, errUnsupported):
		r.Errorf("The running daemon does not support this operation\n")
	case errors.Is(err, cserr.Access):
		r.Errorf("This operation requires root. Error %s\n", tool.Text(err))
	default:
		r.Errorf("No response from the daemon. Error %s\n", tool.Text(err))
	}
	return tool.Failure
}

// send writes a command to key. It passes each new value of the keys that begin with results to
// progress, until that returns true.
func send(ctx context.Context, keys *cmap.Client, key, command, results string, progress func(key, status string) bool) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	if _, err := keys.Get(ctx, key); errors.Is(err, cserr.NotExist) {
		return errUnsupported
	} else if err != nil {
		return err
	}
	finished := false
	_, err := keys.Track(ctx, results, cmap.Added|cmap.Modified|cmap.Prefix, func(n cmap.Notification) {
		status, _ := cmap.As[string](n.New)
		if finished = finished || progress(n.Key, status); finished {
			cancel()
		}
	})
	if err == nil {
		err = keys.Set(ctx, key, cmap.Of(command))
	}
	if err == nil {
		err = keys.Run(ctx)
	}
	if finished {
		return nil
	}
	return fmt.Errorf("no result: %w", err)
}

func (r *run) say(status string) {
	r.Sayf("%s\n", tool.Printable(status))
	_ = r.Stdout.Flush()
}
