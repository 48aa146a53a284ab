package ctl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

const (
	defaultLifetime = 15 * time.Minute
	maxLifetime     = 24 * time.Hour
	maxInvited      = 256
	// defaultPorts is the number of ports from config.DefaultPort on that open invitations take.
	defaultPorts = 128
	// Each listener holds a shared lock on this file.
	invitationsLock = runDir + "/invitations"
)

func (s *session) invite(ctx context.Context, _ []string) error {
	switch {
	case s.expires <= 0 || s.expires > maxLifetime:
		return fail(badUsage, "--expires must be positive and at most %v", maxLifetime)
	case s.count == 0 || s.count > maxInvited:
		return fail(badUsage, "--count must be from 1 to %d", maxInvited)
	case s.forWitness && s.count != 1:
		return fail(badUsage, "a cluster has one witness, so --witness takes no --count")
	case s.port > math.MaxUint16:
		return fail(badUsage, "--port must be at most %d", math.MaxUint16)
	case os.Geteuid() != 0:
		return errNotRoot
	case s.cancel:
		return s.cancelInvitations(ctx)
	case !s.wait:
		return s.detachListener(ctx)
	}
	release, err := host.Lock(invitationsLock, unix.F_RDLCK)
	if err != nil {
		return err
	}
	defer release()
	cfg, err := s.checkInviter(ctx)
	if err != nil {
		return err
	}
	listener, err := s.openInvitation(ctx, cfg)
	if err != nil {
		return err
	}
	defer listener.Close()
	if s.forWitness {
		listener.Token.MarkForWitness()
	}
	t := listener.Token
	s.report.Token, s.report.Address, s.report.Expires = t.Encode(), t.Addr.String(), t.Expires()
	where, admitted := "the new node", "one node"
	if s.count > 1 {
		admitted = fmt.Sprint(s.count, " nodes")
	} else if s.forWitness {
		where, admitted = "a third host that has the packages corosync and corosync-qnetd", "one witness"
	}
	s.note("On %s, run 'corosyncctl join -' as root, and paste this line. It admits %s, until %s, through TCP port %d of %s.",
		where, admitted, t.Expires().Format(time.DateTime), t.Addr.Port(), t.Addr.Addr())
	if s.printInvitation(); s.flush(nil) != exitOK || s.writeErr != nil {
		return errors.New("the invitation could not be printed")
	}
	return s.serve(ctx, &invitation{listener: listener, cluster: clusterOf(cfg.Text)})
}

func (s *session) printInvitation() { s.print("corosyncctl join " + s.report.Token + "\n") }

// detachListener runs invite --wait in a session of its own, and relays its first report.
func (s *session) detachListener(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(self, "invite", "--wait", "--json", "--expires", s.expires.String(), "--port", fmt.Sprint(s.port), "--listen", s.listen,
		"--count", fmt.Sprint(s.count), fmt.Sprint("--witness=", s.forWitness))
	cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Setsid: true}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(syscall.SIGTERM) })()
	var first report
	if err := json.NewDecoder(out).Decode(&first); err != nil {
		return fmt.Errorf("the listener has failed; run it with --wait: %w", errors.Join(err, cmd.Wait()))
	}
	for _, m := range first.Messages {
		s.note("%s", m)
	}
	if s.report = first; first.Error != "" {
		return &failure{Outcome: first.Outcome, Text: first.Error}
	}
	s.printInvitation()
	return s.writeErr
}

func (s *session) openInvitation(ctx context.Context, cfg *config.Config) (_ *invite.Listener, err error) {
	own := localLinks(cfg)[0].Addr
	addr := own
	if s.listen != "" {
		if addr, err = netip.ParseAddr(s.listen); err != nil {
			return nil, fail(badUsage, "--listen needs an IP address, not %q", s.listen)
		}
	}
	first, last := s.port, s.port
	if s.port == 0 {
		first, last = config.DefaultPort, config.DefaultPort+defaultPorts-1
	}
	for port := first; ; port++ {
		l, err := invite.Listen(ctx, netip.AddrPortFrom(addr, uint16(port)), s.expires)
		if err == nil && addr.IsUnspecified() {
			l.Token.Addr = netip.AddrPortFrom(own, uint16(port))
		}
		if err == nil && port != first {
			s.note("TCP port %d is in use. If the firewall permits only that one, run 'corosyncctl invite --cancel' first.", first)
		}
		if port == last || !errors.Is(err, syscall.EADDRINUSE) {
			return l, err
		}
	}
}

// checkInviter reports now what would make every join fail.
func (s *session) checkInviter(ctx context.Context) (*config.Config, error) {
	state, err := s.state(ctx)
	switch {
	case err != nil:
		return nil, err
	case isPlaceholder(state.Text):
		return nil, fail(api.Refused, "this cluster uses the loopback address, which no other node can reach; run 'corosyncctl init' first")
	case state.Obstacle != "":
		return nil, fail(api.Refused, "%s", state.Obstacle)
	}
	if s.forWitness {
		if _, err := s.checkWitnessHost(ctx, witness{}); err != nil {
			return nil, err
		}
	}
	res, err := s.call(ctx, api.Request{Op: api.OpChange, Base: state.Digest, Text: state.Text, DryRun: true, Force: true})
	if err == nil && res.Outcome == api.Refused {
		if len(absentNodes(state)) == 0 {
			return nil, responseError(res)
		}
		s.note("Warning: only a node that is already listed can join now: %v", responseError(res))
	}
	cfg, err := load(state.Text, nil)
	if err == nil {
		cfg.Text = state.Text
	}
	return cfg, err
}

func localLinks(cfg *config.Config) (links []link) {
	for number, l := range cfg.Links {
		if !l.Configured {
			continue
		}
		mtu := int(cfg.Totem.KnetMTU)
		if i := host.Interface(l.Local); i != nil && mtu == 0 {
			mtu = i.MTU
		}
		links = append(links, link{number, l.Local, mtu})
	}
	return links
}

func (s *session) cancelInvitations(ctx context.Context) error {
	signalled := map[int]bool{}
	closed := host.Await(ctx, stepTimeout, func() bool {
		pid := host.LockHolder(invitationsLock)
		if pid != 0 && !signalled[pid] {
			signalled[pid] = true
			_ = syscall.Kill(pid, syscall.SIGTERM) // it may have just exited
		}
		return pid == 0
	})
	if !closed {
		return fmt.Errorf("the listener with process ID %d has not exited", host.LockHolder(invitationsLock))
	}
	s.say("Invitations cancelled: %d.", len(signalled))
	return nil
}
