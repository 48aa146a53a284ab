package convert

import (
	"slices"
	"strconv"

	"github.com/corosync-go/corosync/daemon/config"
)

// Obstacles lists the settings of earlier versions for which the daemon refuses a file, each as "FILE:LINE: text".
func Obstacles(file string, text []byte) []string {
	d, err := scan(file, text)
	if err != nil {
		return nil
	}
	var list []string
	for _, o := range append(d.legacy(), d.sctp()...) {
		list = append(list, config.Pos{File: file, Line: o.line}.String()+": "+o.text)
	}
	return list
}

type obstacle struct {
	line int
	text string
}

// legacy returns the obstacles that only files of 1.x and 2.x have.
func (d *document) legacy() (list []obstacle) {
	totem := d.last("totem")
	if !totem.Section {
		return nil
	}
	add := func(s config.Statement, text string) { list = append(list, obstacle{s.Line, text}) }
	transport := d.last("totem.transport")
	nodes := d.all("nodelist.node")
	if len(nodes) == 0 {
		add(totem, "the file has no nodelist, which corosync 3 requires; list each node with name, nodeid and ring0_addr")
	}
	switch transport.Value {
	case "udp", "udpu":
		if s, ok := d.encryption(); ok {
			add(s, s.Name+" turns on encryption, which "+transport.Value+" lacks in corosync 3; set transport to knet")
		}
		if d.links() > 1 {
			add(transport, transport.Value+" has only one ring in corosync 3; set transport to knet, which has up to eight links")
		}
	case "iba":
		add(transport, "the InfiniBand transport no longer exists; set transport to knet, and use IP over InfiniBand")
	case "":
		if i := slices.IndexFunc(nodes, func(n config.Statement) bool { return nodeID(n) == 0 }); i >= 0 {
			add(nodes[i], "the default transport is now knet, which requires a nodeid from 1 to 65535 in each node")
		}
		if i := slices.IndexFunc(nodes, func(n config.Statement) bool { return config.Last(n.Body, "name").Line == 0 }); i >= 0 && d.links() > 1 {
			add(nodes[i], "with several links, each node requires a name")
		}
		if s := d.last("totem.interface.ttl"); s.Line != 0 && s.Value != "1" {
			add(s, "the default transport is now knet, which uses no multicast; remove ttl")
		}
	case "knet":
	default:
		if !d.isCurrent() {
			add(transport, "an unknown transport no longer means udp; set transport to knet")
		}
	}
	if s := d.last("totem.ip_version"); s.Line != 0 && !slices.Contains(ipVersions, s.Value) && !d.isCurrent() {
		add(s, "an unknown ip_version no longer means ipv4; use ipv4, ipv6, ipv4-6 or ipv6-4")
	}
	if s := d.last("totem.crypto_cipher"); s.Value == "3des" {
		add(s, "the cipher 3des no longer exists; use aes256")
	}
	if s := d.last("quorum.provider"); slices.Contains(oldProviders, s.Value) {
		add(s, "the quorum provider "+s.Value+" no longer exists; use "+config.Votequorum)
	}
	return list
}

var ipVersions = []string{"ipv4", "ipv6", "ipv4-6", "ipv6-4"}

var oldProviders = []string{"quorum_cman", "corosync_quorum_ykd", "corosync_ykd"}

func (d *document) sctp() (list []obstacle) {
	for _, s := range d.all("totem.interface.knet_transport") {
		if s.Value == "sctp" && len(list) < config.MaxLinks {
			list = append(list, obstacle{s.Line, "SCTP links are not supported; move the link to UDP, see SCTP in corosync.conf(5)"})
		}
	}
	return list
}

// encryption returns a statement that explicitly turns encryption or authentication on.
func (d *document) encryption() (config.Statement, bool) {
	cipher, hash := d.last("totem.crypto_cipher"), d.last("totem.crypto_hash")
	for _, s := range []config.Statement{cipher, hash} {
		if s.Line != 0 && s.Value != "none" {
			return s, true
		}
	}
	secauth := d.last("totem.secauth")
	return secauth, secauth.Value == "on" && (cipher.Line == 0 || hash.Line == 0)
}

// links returns the number of rings that the interface sections or the nodes name.
func (d *document) links() int {
	count := 1
	for _, s := range d.all("totem.interface") {
		count = max(count, linkOf(s)+1)
	}
	for link := range config.MaxLinks {
		if len(d.all("nodelist.node."+addrKey(link))) > 0 {
			count = max(count, link+1)
		}
	}
	return count
}

func addrKey(link int) string { return "ring" + strconv.Itoa(link) + "_addr" }

func linkOf(iface config.Statement) int {
	for _, word := range []string{"linknumber", "ringnumber"} {
		if n, err := strconv.ParseUint(config.Last(iface.Body, word).Value, 10, 3); err == nil {
			return int(n)
		}
	}
	return 0
}

// nodeID returns the ID of a node if knet can use it, or 0.
func nodeID(node config.Statement) int {
	id, err := strconv.ParseUint(config.Last(node.Body, "nodeid").Value, 10, 16)
	if err != nil {
		return 0
	}
	return int(id)
}
