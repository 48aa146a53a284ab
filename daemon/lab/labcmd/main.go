//go:build linux

package labcmd

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	cluster "github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

const usage = `Usage: corosync-lab [--name NAME] COMMAND [ARGUMENT]...
Run a test cluster on this machine, each node in its own namespaces, and inject faults.

Cluster commands:
  up                      create and start a cluster
      -n NODES            number of nodes (default 3)
      --links LINKS       links per node (default 2 with knet, otherwise 1)
      --transport {knet|udpu|udp}
                          transport (default knet)
      --token MS          token timeout (default 1000)
      --mix LIST          implementations to alternate between, such as go,c (default go)
      --pacemaker         also run Pacemaker
      --fencing           run the fencing service, with an agent that powers off nodes
      --witness           add a host with corosync-qnetd, which commands call "witness"
      --delay TIME        start with a delay: 1ms, 20ms@3 or 5ms@1,2/3,4; repeatable
      --loss PERCENT      start with packet loss: 1%, 1%@3 or 1%@1,2/3,4; repeatable
  status                  show each node's view of the cluster, and the active faults
  shell NODE              open a shell on a node, with the corosync tools in PATH
  run NODE COMMAND...     run a command on a node
  logs [NODE]             print the daemons' logs, merged by time
      -f                  follow the logs
  down                    stop and remove the cluster

Node commands:
  kill NODE...            power off nodes
  stop NODE...            shut down daemons cleanly
  pause NODE...           suspend daemons
  resume [NODE...]        resume paused daemons
  start [NODE...]         start nodes that are down
  replace [NODE...]       perform a live upgrade of daemons

Network commands:
  cut A [B]               block traffic between nodes A and B, or disconnect node A
      --one-way           block only the traffic from A to B
      --link LINK         affect this link only
  partition 1,2/3         partition the network
  delay 5ms [NODE...]     add a one-way delay: everywhere, at nodes, or between sites (1,2/3,4)
      --link LINK         affect this link only
  loss 10% [NODE...]      drop a share of the inbound packets, or of those between sites (1,2/3,4)
      --link LINK         affect this link only
  heal                    remove all network faults

Options:
  --name NAME             select one of several clusters (default lab)
  -h, --help              print this help
      --version           print the version of corosync-go
`

// request is a command on its way to the keeper.
type request struct {
	Command string   `json:"command"`
	Up      plan     `json:"up"`
	Nodes   []int    `json:"nodes,omitempty"`
	Parts   [][]int  `json:"parts,omitempty"`
	Link    int      `json:"link"` // -1 is all
	OneWay  bool     `json:"one_way,omitempty"`
	Percent float64  `json:"percent,omitempty"`
	Follow  bool     `json:"follow,omitempty"`
	Argv    []string `json:"argv,omitempty"`
	Dir     string   `json:"dir,omitempty"`   // of the user
	Width   int      `json:"width,omitempty"` // of the user's terminal

	Delay time.Duration `json:"delay_ns,omitempty"`
}

// plan is the cluster that `up` makes.
type plan struct {
	Nodes     int      `json:"nodes"`
	Links     int      `json:"links"`
	Transport string   `json:"transport"`
	TokenMS   int      `json:"token_ms"`
	Mix       []string `json:"mix"`
	Pacemaker bool     `json:"pacemaker"`
	Fencing   bool     `json:"fencing,omitempty"`
	Witness   bool     `json:"witness,omitempty"`

	Shaping []request `json:"shaping,omitempty"` // delay and loss commands that precede the start
}

// Bounds of a cluster on one machine.
const (
	maxNodes = 64
	maxLinks = 8
)

// commands are in the order of the usage.
var commands = []string{"up", "status", "shell", "run", "logs", "kill", "stop", "pause", "resume", "start", "replace",
	"cut", "partition", "delay", "loss", "heal", "down"}

// Main runs the command and exits the process.
func Main() {
	version.HandleFlag("corosync-lab")
	switch {
	case filepath.Base(os.Args[0]) == filepath.Base(cluster.AgentPath):
		if err := cluster.FenceAgent(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	case len(os.Args) > 2 && os.Args[1] == keeperCommand:
		os.Exit(keep(os.Args[2]))
	case cluster.Staged(): // process 1 of a node, or the network emulator
		os.Exit(cluster.Stage(func() int { return 1 }))
	case len(os.Args) > 2 && os.Args[1] == observerCommand:
		os.Exit(observe(os.Args[2]))
	}
	if err := fips.FollowKernel(); err != nil {
		fmt.Fprintln(os.Stderr, "corosync-lab:", err)
		os.Exit(1)
	}
	code, err := run(os.Args[1:], os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "corosync-lab:", err)
		code = max(code, 1)
	}
	os.Exit(code)
}

// run carries out a command line and returns the exit code.
func run(args []string, out io.Writer) (int, error) {
	name, r, err := parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		_, err := io.WriteString(out, usage)
		return 0, err
	case err != nil:
		return 2, err
	}
	p, err := findPlace(name)
	if err != nil {
		return 1, err
	}
	if r.Command == "up" {
		return p.up(r, out)
	}
	return p.command(r, out)
}

// parse reads a command line. Options may stand behind operands, except in the command of `run`.
func parse(args []string) (name string, r request, err error) {
	f := flag.NewFlagSet("", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.StringVar(&name, "name", "lab", "")
	var words []string
	if words, err = operands(f, args, 1); err != nil {
		return name, r, err
	}
	if len(words) == 0 || words[0] == "help" {
		return name, r, flag.ErrHelp
	}
	r.Command, args = words[0], f.Args()
	if !slices.Contains(commands, r.Command) {
		return name, r, fmt.Errorf("unknown command %q; valid commands: %s", r.Command, strings.Join(commands, " "))
	}
	r.Link = -1
	r.Dir, _ = os.Getwd() // of no importance
	most := len(args)
	mix := "go"
	switch r.Command {
	case "up":
		f.IntVar(&r.Up.Nodes, "n", 3, "")
		f.IntVar(&r.Up.Links, "links", 0, "")
		f.StringVar(&r.Up.Transport, "transport", cluster.Knet, "")
		f.IntVar(&r.Up.TokenMS, "token", 1000, "")
		f.StringVar(&mix, "mix", mix, "")
		f.BoolVar(&r.Up.Pacemaker, "pacemaker", false, "")
		f.BoolVar(&r.Up.Fencing, "fencing", false, "")
		f.BoolVar(&r.Up.Witness, "witness", false, "")
		f.Func("delay", "", r.Up.shapingOption("delay"))
		f.Func("loss", "", r.Up.shapingOption("loss"))
	case "delay", "loss":
		f.IntVar(&r.Link, "link", -1, "")
	case "cut":
		f.IntVar(&r.Link, "link", -1, "")
		f.BoolVar(&r.OneWay, "one-way", false, "")
	case "logs":
		f.BoolVar(&r.Follow, "f", false, "")
	case "run":
		most = 1
	}
	if words, err = operands(f, args, most); err != nil {
		return name, r, fmt.Errorf("%s: %w", r.Command, err)
	}
	if r.Command == "run" {
		r.Argv = f.Args()
	}
	r.Up.Mix = strings.Split(mix, ",")
	if err := r.read(words); err != nil {
		return name, r, fmt.Errorf("%s: %w", r.Command, err)
	}
	return name, r, r.check()
}

// operands parses options until there are none, or until most operands are read. The rest stays in f.
func operands(f *flag.FlagSet, args []string, most int) ([]string, error) {
	var words []string
	for {
		err := f.Parse(args)
		if _, option, ok := strings.Cut(fmt.Sprint(err), "not defined: "); ok {
			var all []string
			f.VisitAll(func(o *flag.Flag) { all = append(all, "-"+o.Name) })
			return nil, fmt.Errorf("unknown option %s; valid options: %s", option, strings.Join(all, " "))
		}
		if err != nil || f.NArg() == 0 || len(words) == most {
			return words, err
		}
		words = append(words, f.Arg(0))
		args = f.Args()[1:]
		if len(words) == most {
			return words, f.Parse(append([]string{"--"}, args...))
		}
	}
}

// read takes the operands of a command.
func (r *request) read(words []string) (err error) {
	switch r.Command {
	case "partition":
		if len(words) != 1 {
			return errors.New("specify the partitions, such as 1,2/3")
		}
		r.Parts, err = groups(words[0])
		return err
	case "delay", "loss":
		return r.readShaping(words)
	}
	r.Nodes, err = numbers(words)
	return err
}

// groups reads lists of nodes such as 1,2/3.
func groups(word string) (parts [][]int, err error) {
	for part := range strings.SplitSeq(word, "/") {
		nodes, err := numbers(strings.Split(part, ","))
		if err != nil {
			return nil, err
		}
		parts = append(parts, nodes)
	}
	return parts, nil
}

func numbers(words []string) ([]int, error) {
	var out []int
	for _, w := range words {
		n, err := strconv.Atoi(strings.TrimPrefix(w, "n"))
		if w == witnessName {
			n = witnessID
		} else if err != nil || n < 1 {
			return nil, fmt.Errorf("invalid node %q: want a number such as 1, 2 or 3", w)
		}
		if slices.Contains(out, n) {
			return nil, fmt.Errorf("%s is listed twice", hostName(n))
		}
		out = append(out, n)
	}
	return out, nil
}

// check says what is wrong with a request as far as that does not depend on the cluster.
func (r *request) check() error {
	n := len(r.Nodes)
	switch c := r.Command; c {
	case "up":
		if n > 0 {
			return errors.New("up: use -n to set the number of nodes")
		}
		return r.Up.check()
	case "shell", "run":
		if n != 1 {
			return fmt.Errorf("%s: specify one node", c)
		}
		if c == "run" && len(r.Argv) == 0 {
			return errors.New("run: missing command")
		}
	case "kill", "stop", "pause":
		if n == 0 {
			return fmt.Errorf("%s: missing node", c)
		}
	case "replace", "logs":
		if slices.Contains(r.Nodes, witnessID) {
			return fmt.Errorf("%s applies to corosync, which the witness does not run", c)
		}
	case "cut":
		if n != 2 && (n != 1 || r.OneWay) {
			return errors.New("cut: specify two nodes, or one node to disconnect it")
		}
	case "status", "heal", "down":
		if n > 0 {
			return fmt.Errorf("%s applies to the whole cluster and takes no node", c)
		}
	}
	return nil
}

func (p *plan) check() error {
	transports := []string{cluster.Knet, cluster.UDPU, cluster.UDP}
	if p.Links == 0 {
		p.Links = 1
		if p.Transport == cluster.Knet {
			p.Links = 2
		}
	}
	switch {
	case p.Nodes < 1 || p.Nodes > maxNodes:
		return fmt.Errorf("up: -n must be 1 to %d", maxNodes)
	case !slices.Contains(transports, p.Transport):
		return fmt.Errorf("up: unknown transport %q; valid transports: %s", p.Transport, strings.Join(transports, " "))
	case p.Links < 1 || p.Links > maxLinks:
		return fmt.Errorf("up: --links must be 1 to %d", maxLinks)
	case p.Links > 1 && p.Transport != cluster.Knet:
		return fmt.Errorf("up: %s supports one link; use --transport knet for more", p.Transport)
	case p.TokenMS < 100 || p.TokenMS > 60000:
		return errors.New("up: --token must be 100 to 60000 (ms)")
	case p.Fencing && slices.Contains(p.Mix, "c"):
		return errors.New("up: --fencing needs corosync-go on all nodes")
	}
	for _, m := range p.Mix {
		if m != "go" && m != "c" {
			return fmt.Errorf("up: unknown implementation %q; --mix accepts: go c", m)
		}
	}
	if err := p.checkWitness(); err != nil {
		return err
	}
	_, err := p.network()
	return err
}
