package nozzleconf

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"unicode"
)

const (
	defaultMAC = "54:54:01:00:00:00"
	maxName    = 15 // IFNAMSIZ without the NUL

	minPrefix, maxPrefix4, maxPrefix6 = 8, 30, 64
)

// Settings describe the device of one node. The zero value means no device.
type Settings struct {
	Name string     `handover:"name"`
	Addr netip.Addr `handover:"addr"`
	Bits int        `handover:"bits"`
	MAC  [6]byte    `handover:"mac"`
}

// Prefix returns the address with the length of its network.
func (s Settings) Prefix() netip.Prefix { return netip.PrefixFrom(s.Addr, s.Bits) }

// KeyError is a missing or invalid value.
type KeyError struct{ Key, Value, Want string }

func (e *KeyError) Error() string {
	if e.Value == "" {
		return fmt.Sprintf("%s is missing; it must be %s", e.Key, e.Want)
	}
	return fmt.Sprintf("%s is %q, but must be %s", e.Key, e.Value, e.Want)
}

// Read returns the settings of a node, or a [KeyError]. value returns "" for a missing key. Without a name there is no device.
func Read(value func(key string) string, node uint16) (Settings, error) {
	invalid := func(key, want string) (Settings, error) { return Settings{}, &KeyError{key, value(key), want} }
	s := Settings{Name: value("nozzle.name")}
	if s.Name == "" {
		return s, nil
	}
	if len(s.Name) > maxName || s.Name == "." || s.Name == ".." || strings.ContainsFunc(s.Name, forbiddenInName) {
		return invalid("nozzle.name", "an interface name of at most 15 bytes, without spaces, slashes or colons")
	}

	text, maxPrefix := value("nozzle.ipaddr"), maxPrefix4
	network, _, ipv6 := strings.Cut(text, "::")
	if ipv6 {
		text, maxPrefix = network+"::", maxPrefix6 // upstream discards what follows
	}
	base, err := netip.ParseAddr(text)
	if err != nil || base.Is6() != ipv6 || base.IsMulticast() || base.Zone() != "" {
		return invalid("nozzle.ipaddr", `a unicast IPv4 address, or an IPv6 address that ends in "::"`)
	}
	if s.Bits, err = strconv.Atoi(value("nozzle.ipprefix")); err != nil || s.Bits < minPrefix || s.Bits > maxPrefix {
		return invalid("nozzle.ipprefix", fmt.Sprintf("a number from %d to %d", minPrefix, maxPrefix))
	}
	s.Addr = address(base, s.Bits, node)

	text = cmp.Or(value("nozzle.macaddr"), defaultMAC)
	var mac net.HardwareAddr
	if len(text) == len(defaultMAC) {
		mac, _ = net.ParseMAC(fmt.Sprintf("%s%02x:%02x", text[:len(text)-len("00:00")], node>>8, node&0xff))
	}
	if len(mac) != len(s.MAC) || mac[0]&1 != 0 {
		return invalid("nozzle.macaddr", "a unicast MAC address such as "+defaultMAC)
	}
	s.MAC = [6]byte(mac)
	return s, nil
}

func forbiddenInName(r rune) bool {
	return r == '/' || r == ':' || unicode.IsSpace(r) || unicode.IsControl(r)
}

// address puts the node ID into the last group of an IPv6 address, or into the host part of an IPv4 address.
func address(base netip.Addr, bits int, node uint16) netip.Addr {
	if base.Is6() {
		a := base.As16()
		binary.BigEndian.PutUint16(a[14:], node)
		return netip.AddrFrom16(a)
	}
	a, host := base.As4(), ^uint32(0)>>bits
	binary.BigEndian.PutUint32(a[:], binary.BigEndian.Uint32(a[:])&^host|uint32(node)&host)
	return netip.AddrFrom4(a)
}
