package instance

import "context"

// Instance is a daemon in this process. nil stands for the host's daemon.
type Instance struct {
	// SocketPrefix starts the names of its sockets, and those of its services.
	SocketPrefix string
	// Log receives the messages of its services, from any goroutine.
	Log func(service, text string)
}

type key struct{}

// From returns the instance that ctx selects.
func From(ctx context.Context) *Instance {
	i, _ := ctx.Value(key{}).(*Instance)
	return i
}

// Select returns a context that selects i.
func (i *Instance) Select(ctx context.Context) context.Context {
	if From(ctx) == i {
		return ctx
	}
	return context.WithValue(ctx, key{}, i)
}

// Socket returns the instance's name for a socket.
func (i *Instance) Socket(name string) string {
	if i == nil {
		return name
	}
	return i.SocketPrefix + name
}
