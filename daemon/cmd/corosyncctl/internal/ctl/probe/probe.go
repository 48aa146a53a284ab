package probe

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

const (
	// A member has failed the test after this many rounds without a response.
	rounds   = 25
	interval = 200 * time.Millisecond

	headersIPv4 = 20 + 8
	headersIPv6 = 40 + 8
	maxPacket   = 65535
)

// Silent sends IP packets of up to mtu bytes on a link, and returns the members that do not respond. With 0 it sends the
// smallest packets.
func Silent(ctx context.Context, cfg *config.Config, link int, members []config.Member, mtu int) ([]config.Member, error) {
	box, err := envelope.New(envelope.Config{Cipher: cfg.Crypto.Cipher, Hash: cfg.Crypto.Hash, Key: cfg.Crypto.Key})
	if err != nil {
		return nil, err
	}
	local := netip.AddrPortFrom(cfg.Links[link].Local, cfg.Links[link].Port)
	socket, err := (&net.ListenConfig{Control: forbidFragments}).ListenPacket(ctx, "udp", local.String())
	if err != nil {
		return nil, err
	}
	defer func() { _ = socket.Close() }()
	p := prober{socket: socket.(*net.UDPConn), box: box, silent: slices.Clone(members)}
	p.plain = make([]byte, plainLength(box, local.Addr(), mtu))
	packet.PutProbe(p.plain, uint16(cfg.NodeID), uint8(link), uint16(len(p.plain)))
	for round := 0; round < rounds && len(p.silent) > 0 && ctx.Err() == nil; round++ {
		p.send(local.Port())
		p.receive()
	}
	return p.silent, context.Cause(ctx)
}

func forbidFragments(network, _ string, c syscall.RawConn) error {
	level, option := unix.IPPROTO_IP, unix.IP_MTU_DISCOVER
	if network == "udp6" {
		level, option = unix.IPPROTO_IPV6, unix.IPV6_MTU_DISCOVER
	}
	var refused error
	err := c.Control(func(fd uintptr) { refused = unix.SetsockoptInt(int(fd), level, option, unix.IP_PMTUDISC_PROBE) })
	return errors.Join(err, refused)
}

// plainLength returns the length of the largest probe whose encrypted packet fits.
func plainLength(box *envelope.Box, from netip.Addr, mtu int) int {
	limit := min(mtu, maxPacket) - headersIPv4
	if from.Is6() {
		limit -= headersIPv6 - headersIPv4
	}
	n := max(limit, packet.ProbeLen)
	for n > packet.ProbeLen && n+box.Overhead(n) > limit {
		n--
	}
	return n
}

type prober struct {
	socket *net.UDPConn
	box    *envelope.Box
	plain  []byte
	silent []config.Member
}

func (p *prober) send(port uint16) {
	_ = p.socket.SetWriteDeadline(time.Now().Add(interval))
	for _, m := range p.silent {
		_, _ = p.socket.WriteToUDPAddrPort(p.box.Seal(nil, p.plain), netip.AddrPortFrom(m.Addr, port)) // an error counts as loss
	}
}

func (p *prober) receive() {
	_ = p.socket.SetReadDeadline(time.Now().Add(interval))
	buf := make([]byte, maxPacket)
	for len(p.silent) > 0 {
		n, from, err := p.socket.ReadFromUDPAddrPort(buf)
		if err != nil {
			return
		}
		if p.isReply(buf[:n]) {
			p.silent = slices.DeleteFunc(p.silent, func(m config.Member) bool { return m.Addr.WithZone("") == from.Addr().WithZone("") })
		}
	}
}

func (p *prober) isReply(sealed []byte) bool {
	plain, err := p.box.Open(nil, sealed)
	if err != nil {
		return false
	}
	if kind, _, err := packet.Parse(plain); err != nil || kind != packet.Reply {
		return false
	}
	_, size, err := packet.ParseProbe(plain)
	return err == nil && int(size) == len(p.plain)
}
