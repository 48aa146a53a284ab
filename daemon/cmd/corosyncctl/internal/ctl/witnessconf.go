package ctl

import (
	"cmp"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const (
	clusterNameKey = "totem.cluster_name"
	deviceSection  = "quorum.device"
	deviceSiteKey  = "quorum.device.site"
	deviceHostKey  = "quorum.device.net.host"
	devicePortKey  = "quorum.device.net.port"
	deviceTLSKey   = "quorum.device.net.tls"
	algorithmKey   = "quorum.device.net.algorithm"

	// standbyAlgorithm is that of a witness without a vote, which ffsplit does not permit. corosync-qnetd refuses a node with another
	// algorithm than the connected ones.
	standbyAlgorithm = "lms"
)

var errWitnessChanged = fail(api.Refused, "another administrator has changed the witness meanwhile; see 'corosyncctl witness status'")

// witness is the quorum device of a file.
type witness struct {
	Host string `json:"host"`
	Port string `json:"port"`
	Site string `json:"site,omitempty"`
	// Managed reports that corosyncctl has set it up, and Voting that the cluster expects its vote.
	Managed bool   `json:"managed"`
	Voting  bool   `json:"voting"`
	ID      string `json:"-"` // see api.WitnessKey
}

func witnessOf(text []byte) witness {
	id := value(text, api.WitnessKey)
	return witness{
		Host: value(text, deviceHostKey), Port: cmp.Or(value(text, devicePortKey), qdevice.DefaultPort), Site: value(text, deviceSiteKey),
		Managed: id != "", Voting: hasDevice(text), ID: id,
	}
}

func (w witness) exists() bool { return w.Managed || w.Voting }

func (w witness) address() string { return net.JoinHostPort(w.Host, w.Port) }

func (w witness) usesTLS(text []byte) bool {
	return w.Host != "" && !slices.Contains([]string{"off", "no", "0"}, strings.ToLower(value(text, deviceTLSKey)))
}

// witnessTimeouts returns quorum.device.timeout and sync_timeout. docs/quorum-reference.md derives them.
func witnessTimeouts(cfg *config.Config, text []byte) (timeout, sync time.Duration) {
	const defaultToken = 3000
	token := time.Duration(cmp.Or(number(text, "totem.token"), defaultToken)) * time.Millisecond
	detection := cfg.Totem.Token() + cfg.Totem.Consensus()
	timeout = min(max(min(token, detection*5/11), api.LeastWitnessTimeout), api.MostWitnessTimeout)
	return timeout, api.WitnessSyncTimeout(timeout)
}

// withWitness names a witness, which has no vote yet. Other keys of the section, such as heuristics, stay.
func withWitness(text []byte, w witness) ([]byte, error) {
	cfg, err := load(text, nil)
	if err != nil {
		return nil, err
	}
	d := draft{text: text}
	d.setWitnessVote(false)
	timeout, sync := witnessTimeouts(cfg, text)
	d.set(api.WitnessKey, w.ID)
	d.unset(api.FormerNodesKey)
	d.setUnless(deviceSiteKey, w.Site, "")
	d.set("quorum.device.timeout", timeout.Milliseconds())
	d.set("quorum.device.sync_timeout", sync.Milliseconds())
	d.set(deviceHostKey, w.Host)
	d.setUnless(devicePortKey, w.Port, qdevice.DefaultPort)
	d.set(deviceTLSKey, "required")
	return d.text, d.err
}

// setUnless sets a key, or deletes it if the value is the default.
func (d *draft) setUnless(key, v, byDefault string) {
	if v == byDefault {
		d.unset(key)
	} else {
		d.set(key, v)
	}
}

// setWitnessVote gives the device one vote, or takes all. An expected_votes that only repeats the sum is deleted.
func (d *draft) setWitnessVote(voting bool) {
	nodes, device, next := count(d.text).votes, 0, 0
	if hasDevice(d.text) {
		device = number(d.text, deviceVotesKey)
	}
	if voting {
		next = 1
		d.set(api.DeviceModelKey, "net")
		d.set(deviceVotesKey, next)
		d.set(algorithmKey, "ffsplit")
		d.unset(twoNodeKey)
	} else {
		d.unset(api.DeviceModelKey)
		d.unset(deviceVotesKey)
	}
	if expected := number(d.text, expectedKey); expected > nodes+device {
		d.set(expectedKey, expected-device+next)
	} else {
		d.unset(expectedKey)
	}
}

// fitWitness lets a witness of corosyncctl vote if the nodes can split evenly, or if it holds former nodes back. With an odd
// number of nodes, its vote raises the quorum, so that no node can fail beside it. It is on standby then.
func fitWitness(text []byte) ([]byte, error) {
	w, t := witnessOf(text), count(text)
	if !w.Managed || w.Voting && !needsOneVoteEach(text) {
		return text, nil
	}
	d, former := draft{text: text}, strings.Fields(value(text, api.FormerNodesKey))
	absent := slices.DeleteFunc(slices.Clone(former), func(name string) bool { // a node that has joined again has a new file
		return slices.ContainsFunc(nodesOf(text), func(n editor.Node) bool { return n.Name == name && pending(text, n.ID) == "" })
	})
	if len(absent) < len(former) {
		d.setUnless(api.FormerNodesKey, strings.Join(absent, " "), "")
	}
	wanted := (t.nodes%2 == 0 || len(absent) > 0) && t.voters == t.nodes && t.votes == t.nodes
	if w.Voting != wanted {
		d.setWitnessVote(wanted)
	}
	if value(d.text, api.DeviceModelKey) == "" {
		d.set(api.DeviceModelKey, "net")
		d.set(deviceVotesKey, 0)
		d.set(algorithmKey, standbyAlgorithm)
	}
	return d.text, d.err
}

// noteFormerNode maintains api.FormerNodesKey before a node is deleted. A pending one was present while it became so.
func noteFormerNode(state *api.State, id uint32) ([]byte, error) {
	text, members := state.Text, len(state.Nodes)-len(absentNodes(state))
	w, former := witnessOf(text), value(text, api.FormerNodesKey)
	n, listed := nodeWithID(text, id)
	if !w.Managed || !w.Voting || !listed || isMember(state, id) || pending(text, id) != "" || 2*members > len(state.Nodes) && former == "" {
		return text, nil
	}
	return editor.Set(text, api.FormerNodesKey, former+" "+n.String())
}

// withoutWitness deletes any quorum device. Two nodes get two_node if they are to rely on fencing instead.
func withoutWitness(text []byte, twoNode bool) ([]byte, error) {
	if !witnessOf(text).exists() {
		return text, nil
	}
	d := draft{text: text}
	d.setWitnessVote(false)
	d.unset(deviceSection)
	if t := count(text); twoNode && t.voters == 2 && t.votes == 2 {
		d.set(twoNodeKey, 1)
	}
	return d.text, d.err
}
