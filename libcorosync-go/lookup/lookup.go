// Package lookup resolves the host, user and group names of a cluster configuration as the daemon
// does: through the Name Service Switch, also in a static executable. A call takes at most 30 s.
package lookup

import (
	"context"
	"net/netip"

	"github.com/corosync-go/corosync/libcorosync-go/internal/nss"
)

// Host returns the addresses of a host. The network is "ip", "ip4" or "ip6".
func Host(ctx context.Context, network, name string) ([]netip.Addr, error) {
	return nss.Host.LookupNetIP(ctx, network, name)
}

// Names returns the names of an address, the canonical one first.
func Names(ctx context.Context, addr netip.Addr) ([]string, error) {
	return nss.Host.LookupAddr(ctx, addr.String())
}

// UID returns the ID of a user.
func UID(ctx context.Context, name string) (uint32, error) { return nss.Host.UID(ctx, name) }

// GID returns the ID of a group.
func GID(ctx context.Context, name string) (uint32, error) { return nss.Host.GID(ctx, name) }
