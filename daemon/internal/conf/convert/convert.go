package convert

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
)

// Convert returns the converted file, and a note for each change. nodes, in the form [NAME=]ADDRESS[,ADDRESS]..., become
// the nodelist; they are required if the file does not have the address of every node on every ring. A file that needs no
// conversion is returned as it is, without notes.
func Convert(file string, text []byte, nodes []string) (converted []byte, notes []string, err error) {
	d, err := scan(file, text)
	if err != nil {
		return nil, nil, err
	}
	if !d.last("totem").Section {
		return nil, nil, fmt.Errorf("%s has no totem section", file)
	}
	if len(d.legacy()) > 0 || len(nodes) > 0 || d.losesCrypto() {
		count, err := d.convertNodes(nodes)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", file, err)
		}
		d.convertTotem()
		d.convertCrypto()
		d.convertInterfaces()
		d.convertQuorum(count)
		d.convertOtherSections()
	}
	for _, s := range d.all("totem.interface.knet_transport") {
		if s.Value == "sctp" {
			d.replace(s, s.Name, "udp")
			d.note("SCTP links use UDP. Allow UDP on their ports. To change them without downtime, see SCTP in corosync.conf(5).")
		}
	}
	if len(d.notes) == 0 {
		return text, nil, nil
	}
	return d.text(), d.notes, nil
}

// drop removes the statements with one of the names from a body, and notes why.
func (d *document) drop(body []config.Statement, why string, names ...string) {
	for _, s := range body {
		if slices.Contains(names, s.Name) {
			d.remove(s)
			d.note("Removed %s: %s.", s.Name, why)
		}
	}
}

func (d *document) convertTotem() {
	totem := d.last("totem")
	for _, s := range d.all("totem") {
		d.drop(s.Body, "knet does not use it", "vsftype", "threads", "netmtu", "clear_node_high_bit", "nodeid", "crypto_type", "crypto_accept",
			"rrp_token_expired_timeout", "rrp_problem_count_timeout", "rrp_problem_count_threshold",
			"rrp_problem_count_mcast_threshold", "rrp_autorecovery_check_timeout")
	}
	d.set(totem, "version", "2")
	d.set(totem, "transport", "knet")
	d.note("The transport is knet, which sends unicast UDP to each link's port: 5405 plus the link number, unless mcastport is set.")
	for _, s := range d.all("totem.rrp_mode") {
		if s.Value == "active" || s.Value == "passive" {
			d.replace(s, "link_mode", s.Value)
			d.note("Renamed rrp_mode to link_mode.")
		} else {
			d.remove(s)
		}
	}
	if !slices.Contains(ipVersions, d.last("totem.ip_version").Value) {
		d.set(totem, "ip_version", "ipv4-6")
		d.note("Set ip_version, because host names would otherwise resolve to IPv6 first.")
	}
}

func (d *document) convertInterfaces() {
	for _, iface := range d.all("totem.interface") {
		d.drop(iface.Body, "the nodelist has the addresses", "bindnetaddr", "member")
		d.drop(iface.Body, "knet uses no multicast", "mcastaddr", "broadcast", "ttl")
		link := fmt.Sprint(linkOf(iface))
		for _, s := range config.Find(iface.Body, "ringnumber") {
			d.replace(s, "linknumber", link)
			d.note("Renamed ringnumber to linknumber.")
		}
	}
}

func (d *document) convertQuorum(nodes int) {
	quorum, provider := d.last("quorum"), d.last("quorum.provider")
	switch {
	case provider.Line != 0 && !slices.Contains(oldProviders, provider.Value):
		return
	case quorum.Section:
		d.set(quorum, "provider", config.Votequorum)
		if d.last("cman.two_node").Value == "1" {
			d.set(quorum, "two_node", "1")
		} else if s := d.last("cman.expected_votes"); s.Value != "" {
			d.set(quorum, "expected_votes", s.Value)
		}
	case nodes == 2:
		d.appendLines("quorum {", "\tprovider: "+config.Votequorum, "\ttwo_node: 1", "}")
		d.note("Added two_node, so that one node keeps quorum alone. That requires fencing, and a watchdog alone is not enough.")
	default:
		d.appendLines("quorum {", "\tprovider: "+config.Votequorum, "}")
	}
	d.note("The quorum provider is %s, which Pacemaker and DLM require.", config.Votequorum)
}

func (d *document) convertOtherSections() {
	d.drop(d.top, "corosync 3 does not use it", "compatibility", "aisexec")
	for _, s := range d.all("service") {
		if name := config.Last(s.Body, "name").Value; name == "pacemaker" || name == "corosync_quorum" || name == "corosync_cman" {
			d.remove(s)
			d.note("Removed the service %s, a plug-in of corosync 1. Start Pacemaker with its own unit.", name)
		}
	}
	renamed := map[string]string{"to_file": "to_logfile", "syslog_level": "syslog_priority"}
	for _, logging := range append(d.all("logging"), d.all("logging.logger_subsys")...) {
		present := map[string]bool{}
		for _, s := range logging.Body {
			present[s.Name] = true
		}
		for _, s := range logging.Body {
			switch name := renamed[s.Name]; {
			case name == "":
			case present[name]:
				d.remove(s)
			default:
				d.replace(s, name, s.Value)
				d.note("Renamed %s to %s.", s.Name, name)
			}
		}
	}
}
