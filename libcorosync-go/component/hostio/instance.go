package hostio

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/internal/instance"
)

// WithInstance returns a context with which clients and services use the daemon whose socket names start with a prefix.
// Such a service leaves the process and its supervisor alone, stores its files in that daemon's state directory, and
// passes its messages to log. Tests use package clustertest instead.
func WithInstance(ctx context.Context, socketPrefix string, log func(service, text string)) context.Context {
	return (&instance.Instance{SocketPrefix: socketPrefix, Log: log}).Select(ctx)
}
