package component

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"

	sd "github.com/coreos/go-systemd/v22/daemon"

	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// QuorumProvider decides whether the part of the cluster that this node is in may act. Each node has one.
type QuorumProvider struct {
	// Version is shown by corosync-cfgtool --components.
	Version string
	// Decide returns nil if these nodes have quorum, and otherwise why not. It is called for each membership, and then again
	// and again, twice a second. So it may also look at things that change by themselves. It is called one at a time. If it
	// takes longer than quorum.provider_timeout, the node has no quorum.
	Decide func(m Membership) error

	mu       sync.Mutex // guards all below
	line     net.Conn
	question ipcmsg.ProviderQuestion // the last one; its number is 0 before the first
	state    string
}

// Membership is what a QuorumProvider decides about.
type Membership struct {
	// Ring is the one that the nodes have formed. A later one has a higher Seq.
	Ring cpg.RingID
	// Members are the nodes to decide about. Joined were not in the ring before, and Left are not here any more.
	Members, Joined, Left []uint32
	// Forming says that Ring is broken, and the next one is not there yet. It will have no others than Members.
	Forming bool
}

// ProviderEnv is the environment variable with the number of the descriptor for questions and answers. Each is a packet of
// text, so a provider can be written in any language: see libcorosync-go/ipcmsg/provider.go.
const ProviderEnv = "COROSYNC_COMPONENT_CLIENTS"

// Run answers the daemon until ctx or the daemon ends. The daemon has started this program, for its name is quorum.provider in
// corosync.conf.
func (p *QuorumProvider) Run(ctx context.Context) error {
	fd, err := strconv.Atoi(os.Getenv(ProviderEnv))
	if err != nil {
		return errors.New("a quorum provider is started by the daemon: see quorum.provider in corosync.conf(5)")
	}
	f := os.NewFile(uintptr(fd), "questions")
	line, err := net.FileConn(f)
	f.Close() // FileConn has duplicated it
	if err != nil {
		return fmt.Errorf("quorum provider: %w", err)
	}
	if l, err := Listener(os.Getenv("COROSYNC_COMPONENT")); err == nil {
		defer l.Close()
		go ServeStatus(l, p.Version, p.status)
	}
	return p.run(ctx, line)
}

func (p *QuorumProvider) run(ctx context.Context, line net.Conn) error {
	defer line.Close()
	defer context.AfterFunc(ctx, func() { line.Close() })()
	buf := make([]byte, ipcmsg.ProviderMessageMax)
	for ready := false; ; ready = true {
		n, err := line.Read(buf)
		var q ipcmsg.ProviderQuestion
		if err == nil {
			q, err = ipcmsg.ParseProviderQuestion(buf[:n])
		}
		if err == nil {
			p.mu.Lock()
			p.line, p.question = line, q
			err = p.answer()
			p.mu.Unlock()
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("quorum provider: lost the connection to the daemon: %w", err)
		}
		if !ready {
			_, _ = sd.SdNotify(false, sd.SdNotifyReady+"\nX_VERSION="+p.Version)
		}
	}
}

// Reconsider calls Decide now, because something has changed. It may be called from any goroutine, but not from Decide.
func (p *QuorumProvider) Reconsider() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.question.Number != 0 {
		_ = p.answer() // Run learns of an error too
	}
}

// answer is called with mu held.
func (p *QuorumProvider) answer() error {
	q := &p.question
	err := p.Decide(Membership{
		Ring: cpg.RingID{NodeID: q.Ring.NodeID, Seq: q.Ring.Seq}, Forming: q.Forming, Members: q.Members, Joined: q.Joined, Left: q.Left,
	})
	a := ipcmsg.ProviderAnswer{Number: q.Number, Quorate: err == nil}
	p.state = "quorate"
	if err != nil {
		a.Reason, p.state = err.Error(), "not quorate"
	}
	_, err = p.line.Write(a.Append(nil))
	return err
}

func (p *QuorumProvider) status() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return "version " + p.Version + "\nstate " + p.state + "\n"
}
