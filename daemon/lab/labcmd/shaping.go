//go:build linux

package labcmd

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/lab/internal/emulator"
)

// The commands delay and loss, and the options of up that have the same names.

const maxDelay = time.Minute

// readShaping takes an amount, and then nodes or one list of sites. An @ may join the two.
func (r *request) readShaping(words []string) (err error) {
	if len(words) > 0 {
		words = append(strings.SplitN(words[0], "@", 2), words[1:]...)
	}
	if r.Command == "delay" {
		r.Delay, err = readDelay(words)
	} else {
		r.Percent, err = readLoss(words)
	}
	if err != nil || len(words) == 1 {
		return err
	}
	switch target := strings.Join(words[1:], ","); {
	case !strings.Contains(target, "/"):
		r.Nodes, err = numbers(strings.Split(target, ","))
	case len(words) > 2:
		err = errors.New("specify either nodes or one list of sites, such as 1,2/3")
	default:
		r.Parts, err = groups(target)
	}
	return err
}

func readDelay(words []string) (time.Duration, error) {
	if len(words) == 0 {
		return 0, errors.New("specify the one-way delay, such as 5ms")
	}
	if d, err := time.ParseDuration(words[0]); err == nil && d >= 0 && d <= maxDelay {
		return d, nil
	}
	return 0, fmt.Errorf("invalid delay %q: want 0 to %gs with a unit, such as 0.5ms", words[0], maxDelay.Seconds())
}

func readLoss(words []string) (float64, error) {
	if len(words) == 0 {
		return 0, errors.New("specify the loss rate, such as 10%")
	}
	if percent, err := strconv.ParseFloat(strings.TrimSuffix(words[0], "%"), 64); err == nil && percent >= 0 && percent <= 100 {
		return percent, nil
	}
	return 0, fmt.Errorf("invalid loss rate %q: want 0%% to 100%%", words[0])
}

// shapingOption returns the parser of an option such as --delay 5ms@1,2/3.
func (p *plan) shapingOption(command string) func(string) error {
	return func(value string) error {
		r := request{Command: command, Link: fault.AllLinks}
		err := r.readShaping([]string{value})
		p.Shaping = append(p.Shaping, r)
		return err
	}
}

// network returns the faults with which the cluster starts.
func (p *plan) network() (w network, err error) {
	for _, r := range p.Shaping {
		if w, err = w.shape(r, p); err != nil {
			return nil, fmt.Errorf("up: --%s: %w", r.Command, err)
		}
	}
	return w, nil
}

// shape returns the network after a delay or loss command.
func (w network) shape(r request, p *plan) (network, error) {
	if !p.Witness && slices.Contains(slices.Concat(r.Nodes, slices.Concat(r.Parts...)), witnessID) {
		return nil, errNoWitness
	}
	f := fault.Fault{Kind: fault.Kind(r.Command), Link: r.Link, Delay: r.Delay, Percent: r.Percent}
	for _, site := range r.Parts {
		f.Groups = append(f.Groups, slices.Sorted(slices.Values(site)))
	}
	slices.SortFunc(f.Groups, slices.Compare) // 3/2,1 replaces 1,2/3
	nodes := r.Nodes
	if nodes == nil && f.Groups == nil && harmless(f) {
		return slices.DeleteFunc(slices.Clone(w), func(o fault.Fault) bool { return o.Kind == f.Kind && f.OnLink(o.Link) }), nil
	}
	if inboundLoss(f) {
		f.Direction = fault.Inbound
		for id := 1; r.Nodes == nil && id <= p.Nodes; id++ {
			nodes = append(nodes, id)
		}
	} else if nodes == nil {
		nodes = []int{fault.AllNodes}
	}
	for _, f.Node = range nodes {
		if err := emulator.Check(p.onHosts(f), p.hosts(), p.Links); err != nil {
			return nil, err
		}
		w = w.add(f)
	}
	return w, nil
}

func harmless(f fault.Fault) bool { return f.Kind.Shapes() && f.Delay == 0 && f.Percent == 0 }

func inboundLoss(f fault.Fault) bool { return f.Kind == fault.Loss && f.Groups == nil }

// describeShaping describes a delay, or a loss between sites.
func describeShaping(f fault.Fault) string {
	what, paths := fmt.Sprintf("%g ms one-way delay", float64(f.Delay)/float64(time.Millisecond)), "between all nodes"
	if f.Kind == fault.Loss {
		what = fmt.Sprintf("%g%% packet loss", f.Percent)
	}
	if f.Groups != nil {
		paths = "between sites " + lists(f.Groups)
	} else if f.Node != fault.AllNodes {
		paths = "to and from " + hostName(f.Node)
	}
	return what + " " + paths + where(f)
}
