package nss

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// Numeric returns one address of host for a network such as "udp" or "tcp6". Like package net, it prefers IPv4.
// An address or an empty string is returned unchanged.
func (s *System) Numeric(ctx context.Context, network, host string) (string, error) {
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return host, nil
	}
	family := strings.NewReplacer("tcp", "ip", "udp", "ip").Replace(network)
	list, err := s.LookupNetIP(ctx, family, host)
	if err != nil {
		return "", err
	}
	return list[max(slices.IndexFunc(list, netip.Addr.Is4), 0)].String(), nil
}

// ListenTCP is [net.Listen] for an address whose host name may be known only to an NSS module.
func (s *System) ListenTCP(ctx context.Context, address string) (net.Listener, error) {
	if host, port, err := net.SplitHostPort(address); err == nil {
		if host, err = s.Numeric(ctx, "tcp", host); err != nil {
			return nil, &net.OpError{Op: "listen", Net: "tcp", Err: err}
		}
		address = net.JoinHostPort(host, port)
	}
	return net.Listen("tcp", address)
}
