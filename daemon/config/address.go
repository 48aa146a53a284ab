package config

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// ParseAddr reads a numeric address as getaddrinfo(3) does. That includes the IPv4 forms of inet_aton(3): a part with a
// leading 0 is octal, one with 0x is hexadecimal, and the last of fewer than four parts fills the remaining bytes.
func ParseAddr(text string) (netip.Addr, bool) {
	if a, err := netip.ParseAddr(text); err == nil {
		return a, true
	}
	parts := strings.Split(text, ".")
	if len(parts) > 4 {
		return netip.Addr{}, false
	}
	var value uint32
	for i, part := range parts {
		bits, shift, base := 8, 24-8*i, 10
		if i == len(parts)-1 {
			bits, shift = 32-8*i, 0
		}
		if digits, ok := strings.CutPrefix(strings.ToLower(part), "0x"); ok {
			part, base = digits, 16
		} else if strings.HasPrefix(part, "0") {
			base = 8
		}
		n, err := strconv.ParseUint(part, base, bits)
		if err != nil {
			return netip.Addr{}, false
		}
		value |= uint32(n) << shift
	}
	return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, value))), true
}

// unresolved returns the error for an address that resolve has refused. It starts with upstream's message.
func (c *Config) unresolved(kind, name, key string) error {
	cause := "it has no address of the family that totem.ip_version (" + c.Totem.IPVersion + ") allows"
	if _, numeric := ParseAddr(name); !numeric {
		if _, err := lookupHost(c.env, name, c.Totem.IPVersion); err != nil {
			cause = fmt.Sprintf("it is not an IP address, and cannot be resolved as a host name (%s)",
				strings.ReplaceAll(err.Error(), name, braceconf.Excerpt(name)))
		}
	}
	return fmt.Errorf("failed to parse %s address '%s'%s: %s", kind, braceconf.Excerpt(name), c.origin.of(key), cause)
}
