//go:build linux

package lab

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"syscall"

	"github.com/vishvananda/netlink/nl"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"
)

// DropRule selects inbound packets to discard. It never matches on the loopback interface.
type DropRule struct {
	From    string  // IPv4 or IPv6 source address; empty matches all
	Percent float64 // probability that a matching packet is discarded, 0 to 100
}

// ErrNoFilter reports a kernel without nf_tables.
var ErrNoFilter = errors.New("the kernel has no nf_tables")

// DropInbound replaces the node's drop rules; with none, all packets pass. It programs nf_tables through netlink, and needs no nft(8).
func (n *Node) DropInbound(rules ...DropRule) error {
	return n.setRules(dropBatch(rules))
}

// DropLarge replaces the node's drop rules with an MTU black hole: inbound IP packets of more than size bytes vanish.
func (n *Node) DropLarge(size int) error {
	exprs, err := DropRule{Percent: 100}.expressions()
	if err != nil {
		return err
	}
	longer := []*nl.RtAttr{nftMeta(unix.NFT_META_LEN), nftToBigEndian(), nftCompare(unix.NFT_CMP_GT, binary.BigEndian.AppendUint32(nil, uint32(size)))}
	return n.setRules(dropBatch(nil, append(longer, exprs...)))
}

func (n *Node) setRules(batch []*nl.NetlinkRequest, err error) error {
	if err == nil {
		err = n.commitNftables(batch)
	}
	if errors.Is(err, unix.EPROTONOSUPPORT) || errors.Is(err, unix.EOPNOTSUPP) {
		return fmt.Errorf("%w: %w", ErrNoFilter, err)
	}
	if err != nil {
		return fmt.Errorf("%s: set drop rules (kernel modules nf_tables and nft_numgen): %w", n.Name, err)
	}
	return nil
}

// dropBatch returns the requests that create the input chain, flush it and add the rules.
func dropBatch(rules []DropRule, compiled ...[]*nl.RtAttr) ([]*nl.NetlinkRequest, error) {
	const table, chain = "drops", "in"
	ruleTable, ruleChain := nftString(unix.NFTA_RULE_TABLE, table), nftString(unix.NFTA_RULE_CHAIN, chain)
	batch := []*nl.NetlinkRequest{
		nftRequest(unix.NFT_MSG_NEWTABLE, unix.NLM_F_CREATE, nftString(unix.NFTA_TABLE_NAME, table)),
		nftRequest(unix.NFT_MSG_NEWCHAIN, unix.NLM_F_CREATE, nftString(unix.NFTA_CHAIN_TABLE, table), nftString(unix.NFTA_CHAIN_NAME, chain),
			nftNested(unix.NFTA_CHAIN_HOOK, nftUint(unix.NFTA_HOOK_HOOKNUM, unix.NF_INET_LOCAL_IN), nftUint(unix.NFTA_HOOK_PRIORITY, 0))),
		nftRequest(unix.NFT_MSG_DELRULE, 0, ruleTable, ruleChain),
	}
	for _, rule := range rules {
		exprs, err := rule.expressions()
		if err != nil {
			return nil, err
		}
		compiled = append(compiled, exprs)
	}
	for _, exprs := range compiled {
		batch = append(batch, nftRequest(unix.NFT_MSG_NEWRULE, unix.NLM_F_CREATE|unix.NLM_F_APPEND,
			ruleTable, ruleChain, nftNested(unix.NFTA_RULE_EXPRESSIONS, exprs...)))
	}
	return batch, nil
}

// expressions compiles the rule. Each match loads a value into register 1 and compares it.
func (r DropRule) expressions() ([]*nl.RtAttr, error) {
	const loopbackIndex, verdictDrop, modulus = 1, 0, 10000
	if r.Percent < 0 || r.Percent > 100 || math.IsNaN(r.Percent) {
		return nil, fmt.Errorf("percentage %v is not between 0 and 100", r.Percent)
	}
	exprs := []*nl.RtAttr{nftMeta(unix.NFT_META_IIF), nftCompare(unix.NFT_CMP_NEQ, nl.Uint32Attr(loopbackIndex))}
	if r.From != "" {
		from, err := netip.ParseAddr(r.From)
		if err != nil {
			return nil, fmt.Errorf("source address: %w", err)
		}
		family, offset := byte(unix.NFPROTO_IPV4), uint32(12)
		if from.Is6() {
			family, offset = unix.NFPROTO_IPV6, 8
		}
		exprs = append(exprs, nftMeta(unix.NFT_META_NFPROTO), nftCompare(unix.NFT_CMP_EQ, []byte{family}),
			nftExpr("payload", nftUint(unix.NFTA_PAYLOAD_DREG, unix.NFT_REG_1), nftUint(unix.NFTA_PAYLOAD_BASE, unix.NFT_PAYLOAD_NETWORK_HEADER),
				nftUint(unix.NFTA_PAYLOAD_OFFSET, offset), nftUint(unix.NFTA_PAYLOAD_LEN, uint32(from.BitLen()/8))),
			nftCompare(unix.NFT_CMP_EQ, from.AsSlice()))
	}
	if r.Percent < 100 {
		// Comparisons are bytewise, so the random number is converted to big-endian.
		exprs = append(exprs,
			nftExpr("numgen", nftUint(unix.NFTA_NG_DREG, unix.NFT_REG_1), nftUint(unix.NFTA_NG_MODULUS, modulus), nftUint(unix.NFTA_NG_TYPE, unix.NFT_NG_RANDOM)),
			nftToBigEndian(),
			nftCompare(unix.NFT_CMP_LT, binary.BigEndian.AppendUint32(nil, uint32(math.Round(r.Percent*modulus/100)))))
	}
	return append(exprs, nftExpr("immediate", nftUint(unix.NFTA_IMMEDIATE_DREG, unix.NFT_REG_VERDICT),
		nftNested(unix.NFTA_IMMEDIATE_DATA, nftNested(unix.NFTA_DATA_VERDICT, nftUint(unix.NFTA_VERDICT_CODE, verdictDrop))))), nil
}

func nftToBigEndian() *nl.RtAttr {
	return nftExpr("byteorder", nftUint(unix.NFTA_BYTEORDER_SREG, unix.NFT_REG_1), nftUint(unix.NFTA_BYTEORDER_DREG, unix.NFT_REG_1),
		nftUint(unix.NFTA_BYTEORDER_OP, unix.NFT_BYTEORDER_HTON), nftUint(unix.NFTA_BYTEORDER_LEN, 4), nftUint(unix.NFTA_BYTEORDER_SIZE, 4))
}

// commitNftables applies the requests as one transaction in the node's network namespace.
func (n *Node) commitNftables(batch []*nl.NetlinkRequest) error {
	ns, err := netns.GetFromPid(n.init.Process.Pid)
	if err != nil {
		return err
	}
	defer func() { _ = ns.Close() }()
	socket, err := nl.GetNetlinkSocketAt(ns, netns.None(), unix.NETLINK_NETFILTER)
	if err != nil {
		return err
	}
	defer socket.Close()
	// With only the last request acknowledged, the first reply is either an error or the success of all.
	batch[len(batch)-1].Flags |= unix.NLM_F_ACK
	data := nftDelimiter(unix.NFNL_MSG_BATCH_BEGIN)
	for _, request := range batch {
		data = append(data, request.Serialize()...)
	}
	data = append(data, nftDelimiter(unix.NFNL_MSG_BATCH_END)...)
	if err := unix.Sendto(socket.GetFd(), data, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return err
	}
	replies, _, err := socket.Receive()
	if err != nil {
		return err
	}
	if len(replies) == 0 || replies[0].Header.Type != unix.NLMSG_ERROR || len(replies[0].Data) < 4 {
		return fmt.Errorf("unexpected netlink reply %v", replies)
	}
	if code := int32(binary.NativeEndian.Uint32(replies[0].Data)); code != 0 {
		return syscall.Errno(-code)
	}
	return nil
}

func nftDelimiter(kind int) []byte {
	request := nl.NewNetlinkRequest(kind, 0)
	request.AddRawData([]byte{unix.AF_UNSPEC, unix.NFNETLINK_V0, 0, unix.NFNL_SUBSYS_NFTABLES}) // struct nfgenmsg
	return request.Serialize()
}

func nftRequest(kind, flags int, attrs ...*nl.RtAttr) *nl.NetlinkRequest {
	request := nl.NewNetlinkRequest(unix.NFNL_SUBSYS_NFTABLES<<8|kind, flags)
	request.AddData(&nl.Nfgenmsg{NfgenFamily: unix.NFPROTO_INET, Version: unix.NFNETLINK_V0})
	for _, attr := range attrs {
		request.AddData(attr)
	}
	return request
}

func nftMeta(key uint32) *nl.RtAttr {
	return nftExpr("meta", nftUint(unix.NFTA_META_DREG, unix.NFT_REG_1), nftUint(unix.NFTA_META_KEY, key))
}

func nftCompare(op uint32, value []byte) *nl.RtAttr {
	return nftExpr("cmp", nftUint(unix.NFTA_CMP_SREG, unix.NFT_REG_1), nftUint(unix.NFTA_CMP_OP, op),
		nftNested(unix.NFTA_CMP_DATA, nl.NewRtAttr(unix.NFTA_DATA_VALUE, value)))
}

func nftExpr(name string, attrs ...*nl.RtAttr) *nl.RtAttr {
	return nftNested(unix.NFTA_LIST_ELEM, nftString(unix.NFTA_EXPR_NAME, name), nftNested(unix.NFTA_EXPR_DATA, attrs...))
}

func nftNested(kind int, children ...*nl.RtAttr) *nl.RtAttr {
	attr := nl.NewRtAttr(kind|unix.NLA_F_NESTED, nil)
	for _, child := range children {
		attr.AddChild(child)
	}
	return attr
}

func nftString(kind int, s string) *nl.RtAttr { return nl.NewRtAttr(kind, nl.ZeroTerminated(s)) }

func nftUint(kind int, v uint32) *nl.RtAttr {
	return nl.NewRtAttr(kind, binary.BigEndian.AppendUint32(nil, v))
}
