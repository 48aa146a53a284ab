//go:build linux

package labcmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
)

// observerCommand is followed by the number of nodes. An observer is a client of the daemon on its node. It prints a report
// each time the daemon sees another ring, and the links when it reads a line. It ends with the daemon.
const observerCommand = "observer"

const (
	daemonPatience = 30 * time.Second // to serve clients after its start
	linksPatience  = time.Second
)

// report is a line of an observer: one of the two.
type report struct {
	View  *view     `json:"view,omitempty"`
	Links *linkDown `json:"links,omitempty"`
}

// view is what a node sees of the cluster.
type view struct {
	Ring    string `json:"ring"` // as corosync-quorumtool prints it
	Members []int  `json:"members"`
	Quorate bool   `json:"quorate"`
}

// linkDown has, for each link, the nodes that a node does not reach over it.
type linkDown map[int][]int

func observe(nodes string) int {
	count, err := strconv.Atoi(nodes)
	if err == nil {
		err = observeDaemon(context.Background(), count)
	}
	if err != nil && !errors.Is(err, quorum.ErrNotRunning) {
		fmt.Fprintln(os.Stderr, "observer:", err)
		return 1
	}
	return 0
}

func observeDaemon(ctx context.Context, nodes int) error {
	var mu sync.Mutex
	enc := json.NewEncoder(os.Stdout)
	tell := func(r report) {
		mu.Lock()
		defer mu.Unlock()
		if enc.Encode(r) != nil {
			os.Exit(0) // the keeper is gone
		}
	}
	client, err := dial(ctx, quorum.Options{Model: 1, Callbacks: quorum.Callbacks{
		Quorum: func(quorate bool, ring quorum.RingID, members []uint32) {
			v := view{Ring: fmt.Sprintf("%d.%x", ring.NodeID, ring.Seq), Quorate: quorate}
			for _, m := range members {
				v.Members = append(v.Members, int(m))
			}
			tell(report{View: &v})
		},
	}})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := client.TrackStart(ctx, quorum.TrackChanges); err != nil {
		return err
	}
	go func() {
		for s := bufio.NewScanner(os.Stdin); s.Scan(); {
			if down, err := askLinks(ctx, nodes); err == nil {
				tell(report{Links: &down})
			}
		}
	}()
	return client.Run(ctx)
}

// dial waits for the daemon: that of C returns from its start before it serves, and nothing tells when it does.
func dial(ctx context.Context, o quorum.Options) (*quorum.Client, error) {
	for end := time.Now().Add(daemonPatience); ; time.Sleep(10 * time.Millisecond) {
		c, err := quorum.Dial(ctx, o)
		if err == nil || time.Now().After(end) || (!errors.Is(err, quorum.ErrNotRunning) && !errors.Is(err, cserr.TryAgain)) {
			return c, err
		}
	}
}

func askLinks(ctx context.Context, nodes int) (linkDown, error) {
	ctx, cancel := context.WithTimeout(ctx, linksPatience)
	defer cancel()
	c, err := cfg.Dial(ctx, cfg.Options{})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	self, err := c.LocalNode(ctx)
	if err != nil {
		return nil, err
	}
	down := linkDown{}
	for id := 1; id <= nodes; id++ {
		if id == int(self) {
			continue
		}
		s, err := c.NodeStatus(ctx, uint32(id))
		if err != nil {
			return nil, err
		}
		for l, link := range s.Links {
			if link.Enabled && !link.Connected {
				down[l] = append(down[l], id)
			}
		}
	}
	return down, nil
}

// observer is the keeper's end.
type observer struct {
	ask chan struct{} // has room for one question
}

// start runs cmd, an observer in a node. It calls heard for each report, and once with nil when the daemon has ended.
func (o *observer) start(cmd *exec.Cmd, heard func(*report)) error {
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	go func() {
		for {
			select {
			case <-o.ask:
				_, _ = in.Write([]byte("\n")) // refused when it has ended
			case <-ended:
				return
			}
		}
	}()
	go func() {
		for d := json.NewDecoder(out); ; {
			var r report
			if d.Decode(&r) != nil {
				break
			}
			heard(&r)
		}
		_ = cmd.Wait() // its errors are in the log
		close(ended)
		heard(nil)
	}()
	return nil
}

// question asks for the links. One that waits already counts.
func (o *observer) question() {
	select {
	case o.ask <- struct{}{}:
	default:
	}
}
