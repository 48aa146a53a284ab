package nss

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
)

// hostsFile resolves from /etc/hosts only.
var hostsFile = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
	return nil, errNotFound
}}

// LookupNetIP returns the addresses of a host. The network is "ip", "ip4" or "ip6". Errors are of type [*net.DNSError].
func (s *System) LookupNetIP(ctx context.Context, network, name string) ([]netip.Addr, error) {
	return lookupHost(ctx, s, name, func(ctx context.Context, r *net.Resolver) ([]netip.Addr, error) {
		list, err := r.LookupNetIP(ctx, network, name)
		for i := range list {
			list[i] = list[i].Unmap()
		}
		return list, err
	}, func(ctx context.Context) ([]netip.Addr, error) {
		out, err := s.getaddrinfo(ctx, network, name)
		return parseAddrs(out, network), err
	})
}

// LookupAddr returns the names of an address, the canonical one first. Errors are of type [*net.DNSError].
func (s *System) LookupAddr(ctx context.Context, addr string) ([]string, error) {
	return lookupHost(ctx, s, addr, func(ctx context.Context, r *net.Resolver) ([]string, error) {
		return r.LookupAddr(ctx, addr)
	}, func(ctx context.Context) ([]string, error) {
		out, err := s.getent(ctx, "hosts", addr)
		return parseNames(out), err
	})
}

// lookupHost asks the standard library and getent in the order that matches nsswitch.conf.
func lookupHost[T any](ctx context.Context, s *System, key string,
	builtin func(context.Context, *net.Resolver) ([]T, error), getent func(context.Context) ([]T, error),
) ([]T, error) {
	list, err := bounded(ctx, s.timeout, func(ctx context.Context) ([]T, error) {
		from := s.sources("hosts")
		if !from.modules && !legacyIPv4(key) {
			return builtin(ctx, s.resolver)
		}
		if from.filesFirst {
			if list, _ := builtin(ctx, hostsFile); len(list) > 0 {
				return list, nil
			}
		}
		switch list, err := getent(ctx); {
		case len(list) > 0:
			return list, nil
		case errors.Is(err, errNotFound) && !from.dns:
			return nil, &net.DNSError{Err: "no such host", Name: key, IsNotFound: true}
		}
		// Unlike getent, the standard library distinguishes an unknown name from an unreachable server.
		return builtin(ctx, s.resolver)
	})
	if _, ok := errors.AsType[*net.DNSError](err); err != nil && !ok {
		err = &net.DNSError{UnwrapErr: err, Err: err.Error(), Name: key, IsTimeout: errors.Is(err, context.DeadlineExceeded)}
	}
	return list, err
}

// legacyIPv4 reports whether name may be an address in a notation that only the C library accepts, such as 10.0.0.001.
func legacyIPv4(name string) bool {
	return strings.Trim(name, ".0123456789") == "" && net.ParseIP(name) == nil
}

// getaddrinfo returns lines that begin with an address of the host. By default getent hides the families in which this
// host has no address yet (AI_ADDRCONFIG), but the ring address may be assigned after the start.
func (s *System) getaddrinfo(ctx context.Context, network, name string) (string, error) {
	database := map[string]string{"ip": "ahosts", "ip4": "ahostsv4", "ip6": "ahostsv6"}[network]
	out, err := s.getent(ctx, database, name, "--no-addrconfig")
	if _, rejected := errors.AsType[*exec.ExitError](err); !rejected {
		return out, err
	}
	// This getent lacks the option. The database "hosts" hides no family, but returns only one.
	if out, err = s.getent(ctx, database, name); errors.Is(err, errNotFound) {
		return s.getent(ctx, "hosts", name)
	}
	return out, err
}

// parseAddrs returns the distinct addresses in the first column. It drops zones: getent prints interface indexes, which
// change when an interface is recreated.
func parseAddrs(out, network string) (list []netip.Addr) {
	for line := range strings.Lines(out) {
		first, _, _ := strings.Cut(line, " ")
		a, err := netip.ParseAddr(first)
		a = a.Unmap().WithZone("")
		if err == nil && (network == "ip" || a.Is4() == (network == "ip4")) && !slices.Contains(list, a) {
			list = append(list, a)
		}
	}
	return list
}

// parseNames returns the names that follow the address in the first line.
func parseNames(out string) []string {
	line, _, _ := strings.Cut(out, "\n")
	_, names, _ := strings.Cut(line, " ")
	return strings.Fields(names)
}
