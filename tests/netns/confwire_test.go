//go:build system

package netns

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// confPacket is a UDP datagram on link 0 of node 1.
type confPacket struct {
	at        time.Time // by the kernel
	from      int       // node ID
	tos, ttl  byte
	multicast bool
	payload   []byte
}

func (p confPacket) totem(from int, kind wire.Type) bool {
	h, err := wire.ParseHeader(p.payload)
	return p.from == from && err == nil && h.Type == kind
}

func (p confPacket) token(from int) (t wire.Token, ok bool) {
	return t, p.from == from && t.Parse(p.payload) == nil
}

func (p confPacket) knet(from int, kind packet.Type) bool {
	got, _, err := packet.Parse(p.payload)
	return p.from == from && err == nil && got == kind
}

// sniff runs action, if any, and then passes packets to done until that returns true or limit has passed.
func (l *confLab) sniff(limit time.Duration, action func(), done func(confPacket) bool) {
	fd := -1
	l.must(inNetworkOf(l.node.InitPID(), func() (err error) {
		fd, err = unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
		return err
	}))
	defer func() { l.must(unix.Close(fd)) }()
	const buffer = 16 << 20
	if unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, buffer) != nil {
		l.must(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF, buffer))
	}
	all := binary.NativeEndian.Uint16([]byte{0, unix.ETH_P_ALL})
	l.must(errors.Join(
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS_NEW, 1),
		unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Usec: 50_000}),
		unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: all, Ifindex: l.node.Link("eth0").Attrs().Index}),
	))
	if action != nil {
		action()
	}
	ip, control := make([]byte, 1<<16), make([]byte, 64)
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); {
		n, _, _, _, err := unix.Recvmsg(fd, ip, control, 0)
		if errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EINTR) {
			continue
		}
		l.must(err)
		const headers = 20 + 8
		if n < headers || ip[0] != 0x45 || ip[9] != unix.IPPROTO_UDP {
			continue
		}
		stamp := control[unix.CmsgLen(0):]
		at := time.Unix(int64(binary.NativeEndian.Uint64(stamp)), int64(binary.NativeEndian.Uint64(stamp[8:])))
		if done(confPacket{at, int(ip[15]), ip[1], ip[8], net.IP(ip[16:20]).IsMulticast(), ip[headers:n]}) {
			return
		}
	}
}

// first returns what describe reports about the first packet for which it reports anything.
func (l *confLab) first(action func(), describe func(confPacket) string) (text string) {
	l.sniff(5*time.Second, action, func(p confPacket) bool {
		text = describe(p)
		return text != ""
	})
	return text
}

// gaps returns count intervals between matching packets, sorted. It skips the first two, which may predate action.
func (l *confLab) gaps(count int, action func(), match func(confPacket) bool) []time.Duration {
	const skipped = 2
	var gaps []time.Duration
	var last time.Time
	l.sniff(confPatience, action, func(p confPacket) bool {
		if match(p) {
			if !last.IsZero() {
				gaps = append(gaps, p.at.Sub(last))
			}
			last = p.at
		}
		return len(gaps) == skipped+count
	})
	if len(gaps) < skipped+count {
		return make([]time.Duration, count)
	}
	return slices.Sorted(slices.Values(gaps[skipped:]))
}

// resume continues a paused daemon, and waits until the ring works again.
func (l *confLab) resume(id int) {
	l.Node(id).Resume()
	l.multicast()
	l.awaitMembers()
}

func (l *confLab) forceGather() { l.set("runtime.force_gather", "str", "yes") }

func (l *confLab) holdTime() string {
	return confMillis(l.gaps(3, nil, func(p confPacket) bool { return p.totem(1, wire.TypeToken) })[1])
}

func (l *confLab) mergeInterval() string {
	return confMillis(l.gaps(3, nil, func(p confPacket) bool { return p.totem(1, wire.TypeMergeDetect) })[1])
}

func (l *confLab) retransmitInterval() string {
	defer l.resume(2)
	return confMillis(l.gaps(1, l.Node(2).Pause, func(p confPacket) bool { return p.totem(1, wire.TypeToken) })[0])
}

// joinGaps returns the intervals between the JOINs of node 1 while it waits for node 2.
func (l *confLab) joinGaps() []time.Duration {
	defer l.resume(2)
	return l.gaps(7, func() { l.Node(2).Pause(); l.forceGather() }, func(p confPacket) bool { return p.totem(1, wire.TypeJoin) })
}

// tokenLossTime is the time in ms from the last token that node 2 forwards to its first JOIN, when node 1 stops.
func (l *confLab) tokenLossTime() float64 {
	var last wire.Token
	var sent, lost time.Time
	defer l.resume(1)
	l.sniff(confPatience, nil, func(p confPacket) bool {
		if t, ok := p.token(2); ok && t.TokenSeq != last.TokenSeq {
			if sent.IsZero() {
				l.node.Pause()
			}
			last, sent = t, p.at
		}
		lost = p.at
		return !sent.IsZero() && p.totem(2, wire.TypeJoin)
	})
	return float64(lost.Sub(sent).Milliseconds())
}

// rotationsUntilIdle counts the tokens that node 1 forwards after a message, before it holds one.
func (l *confLab) rotationsUntilIdle() string {
	var last time.Time
	count := -1
	l.sniff(confPatience, l.multicast, func(p confPacket) bool {
		switch {
		case p.totem(1, wire.TypeMcast):
			count, last = 0, p.at
		case count >= 0 && p.totem(1, wire.TypeToken):
			if p.at.Sub(last) > 400*time.Millisecond {
				return true
			}
			count, last = count+1, p.at
		}
		return false
	})
	return strconv.Itoa(count)
}

// loseMessage makes node 2 miss a message but not the token. It passes on each later packet, with the number of times that node 2
// has forwarded the token since.
func (l *confLab) loseMessage(limit time.Duration, done func(p confPacket, visits int) bool) {
	const narrow = 600
	peer := l.Node(2)
	l.must(peer.Netlink().LinkSetMTU(peer.Link("eth0"), narrow))
	var sender *Recorder
	var first *wire.Token
	lost, visits := false, 0
	l.sniff(limit, func() { sender = l.node.Record(Load{Rate: 1, Size: "1000"}) }, func(p confPacket) bool {
		lost = lost || p.totem(1, wire.TypeMcast) && len(p.payload) > narrow
		if t, ok := p.token(2); ok && lost {
			if first == nil {
				first = &t
			}
			visits = int(t.TokenSeq.Sub(first.TokenSeq))/len(l.Nodes) + 1
		}
		return lost && done(p, visits)
	})
	l.must(peer.Netlink().LinkSetMTU(peer.Link("eth0"), 1500))
	sender.Crash()
	l.multicast()
	l.awaitMembers()
}

func (l *confLab) visitsUntil(event func(confPacket) bool) (text string) {
	l.loseMessage(patience, func(p confPacket, visits int) bool {
		text = strconv.Itoa(visits)
		return event(p)
	})
	return text
}

const confBothLimits = "the later of 2500 rotations and token + consensus"

// visitsUntilLeaving counts the token visits for which node 2 misses a message before it leaves the ring.
func (l *confLab) visitsUntilLeaving() string {
	var first, last time.Time
	text := l.visitsUntil(func(p confPacket) bool {
		first, last = cmp.Or(first, p.at), p.at
		return p.totem(2, wire.TypeJoin)
	})
	detection := confNumber(l.get("runtime.config.totem.token")) + confNumber(l.get("runtime.config.totem.consensus"))
	later := min(confNumber(text)/2500, float64(last.Sub(first).Milliseconds())/detection)
	return confChoose(later > 0.95 && later < 1.1, confBothLimits, text)
}

// cancelsHold reports whether the token keeps rotating while a retransmission is pending.
func (l *confLab) cancelsHold() string {
	// Without that, each message of the sender, one a second, causes some 30 rotations, and the receiver 300 more.
	const many = 600
	most := 0
	l.loseMessage(4*time.Second, func(_ confPacket, visits int) bool {
		most = visits
		return visits > many
	})
	return confChoose(most > many, "yes", "no")
}

// largestSend is the largest UDP payload that node 1 passes to its interface while it sends large messages.
func (l *confLab) largestSend() (largest int) {
	var sender *Recorder
	total := 0
	l.sniff(confPatience, func() { sender = l.node.Record(Load{Rate: 20, Size: "65536", Window: 1}) }, func(p confPacket) bool {
		if p.from == 1 {
			largest, total = max(largest, len(p.payload)), total+len(p.payload)
		}
		return total > 3*65536
	})
	sender.Crash()
	return largest
}

// protection returns the cipher, hash and secret that open a packet of node 1, as "aes256 sha256 authkey".
func (l *confLab) protection() string {
	return l.first(l.multicast, func(p confPacket) string {
		if p.from != 1 {
			return ""
		}
		for name, secret := range confSecrets {
			for _, hash := range []string{"sha1", "sha256", "sha512"} {
				for _, cipher := range []string{"none", "aes128", "aes256"} {
					box, err := envelope.New(envelope.Config{Cipher: cipher, Hash: hash, Key: secret})
					l.must(err)
					plain, err := box.Open(nil, bytes.Clone(p.payload))
					if _, node, bad := packet.Parse(plain); err == nil && bad == nil && node == 1 {
						return cipher + " " + hash + " " + name
					}
				}
			}
		}
		_, _, err := packet.Parse(p.payload)
		return confChoose(err == nil, "none none none", "unknown")
	})
}

// compression describes how node 1 sends a message of about 300 bytes: "plain", or "zlib" and the level class of RFC 1950.
func (l *confLab) compression() (text string) {
	l.sniff(100*time.Millisecond, l.multicast, func(p confPacket) bool {
		if !p.knet(1, packet.Data) {
			return false
		}
		switch body := p.payload[packet.DataLen:]; {
		case len(body) > 250:
			text = "plain"
		case body[0] == 0x78:
			text = "zlib " + []string{"fastest", "fast", "default", "best"}[body[1]>>6]
		}
		return text != ""
	})
	return text
}

// pingInterval observes a working link. One that loses the token is pinged more often.
func (l *confLab) pingInterval() string {
	return confMillis(l.gaps(3, nil, func(p confPacket) bool { return p.knet(1, packet.Ping) })[1])
}

// pingTimeout is the time from the last pong of node 2 until node 1 marks the link down. It cuts the link, because the late pongs
// of a paused node would extend the next timeout.
func (l *confLab) pingTimeout() string {
	var pong time.Time
	l.logged(confPatience, `(link: 0 is down)`, func() {
		l.sniff(confPatience, nil, func(p confPacket) bool {
			pong = p.at
			return p.knet(2, packet.Pong)
		})
		l.Partition([]int{1}, []int{2})
	})
	silence := time.Since(pong)
	l.logged(confPatience, `(link: 0 is up)`, l.Heal)
	l.multicast()
	l.awaitMembers()
	return confMillis(silence)
}

// discoveryInterval is the time in seconds between two path MTU discoveries of node 1.
func (l *confLab) discoveryInterval() string {
	var previous, last time.Time
	l.sniff(70*time.Second, nil, func(p confPacket) bool {
		if p.knet(1, packet.Probe) && p.at.Sub(last) > time.Second {
			previous, last = last, p.at
		}
		return !previous.IsZero()
	})
	return confFormat(last.Sub(previous).Seconds())
}

// blocksUnlisted sends a datagram to the daemon from node 2, which is not in the nodelist.
func (l *confLab) blocksUnlisted() string {
	verdict := l.logged(confPatience, `(Packet rejected|Received message)`, func() {
		l.must(inNetworkOf(l.Node(2).InitPID(), func() error {
			conn, err := net.Dial("udp4", l.node.IP(0)+":5405")
			if err != nil {
				return err
			}
			_, err = conn.Write(make([]byte, 64))
			return errors.Join(err, conn.Close())
		}))
	})
	return map[string]string{"Packet rejected": "yes", "Received message": "no"}[verdict]
}
