package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
)

// delegated is the exit code of a command that has printed its own output.
type delegated int

func (d delegated) Error() string { return fmt.Sprint("the tool has exited with ", int(d)) }

// recorder notes whether anything was written.
type recorder struct {
	io.Writer
	used bool
}

func (r *recorder) Write(b []byte) (int, error) {
	r.used = true
	return r.Writer.Write(b)
}

func (s *session) status(ctx context.Context, args []string) error {
	s.warnOfUnfinishedChanges(ctx)
	return s.runStatus(ctx, args)
}

func (s *session) incidents(ctx context.Context, args []string) error {
	return s.runStatus(ctx, append([]string{"--incidents"}, nodeOptions(args)...))
}

func (s *session) okToStop(ctx context.Context, args []string) error {
	return s.runStatus(ctx, append([]string{"--ok-to-stop"}, nodeOptions(args)...))
}

// nodeOptions turns leading operands into --node options.
func nodeOptions(args []string) []string {
	args = slices.Clone(args)
	for i := 0; i < len(args) && !strings.HasPrefix(args[i], "-"); i++ {
		args[i] = "--node=" + args[i]
	}
	return args
}

func (s *session) runStatus(ctx context.Context, args []string) error {
	return s.delegate(ctx, "corosync-status", "--json", args)
}

// delegate runs another tool. With --json, it gets jsonOption, and an error of which that prints no document gets one.
func (s *session) delegate(ctx context.Context, tool, jsonOption string, args []string) error {
	cmd := exec.CommandContext(ctx, host.Program(tool), args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.stdin, s.stdout, s.stderr
	out, complaint := &recorder{Writer: s.stdout}, &strings.Builder{}
	if s.json {
		cmd.Args = slices.Insert(cmd.Args, 1, jsonOption)
		cmd.Stdout, cmd.Stderr = out, io.MultiWriter(s.stderr, complaint)
	}
	if err := cmd.Run(); cmd.ProcessState != nil && cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() == syscall.SIGPIPE {
		return delegated(exitFailure) // the reader has seen enough
	} else if cmd.ProcessState == nil || !cmd.ProcessState.Exited() {
		return fmt.Errorf("%s: %w", tool, err)
	} else if s.json && !out.used && err != nil {
		s.flush(errors.New(complaint.String()))
	}
	return delegated(cmd.ProcessState.ExitCode())
}

// warnOfUnfinishedChanges always writes to standard error, because standard output belongs to corosync-status.
func (s *session) warnOfUnfinishedChanges(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	state, err := s.state(ctx)
	if err != nil {
		return // corosync-status also serves other users and other daemons
	}
	text := output{stderr: s.stderr}
	for _, n := range pendingNodes(state.Text) {
		if isJoining(state.Text, n.ID) {
			text.note("Warning: %s is joining. If that was interrupted, repeat 'corosyncctl invite' and 'join', or run 'corosyncctl remove %d'.", n, n.ID)
		} else {
			text.note("Warning: %s is being removed. If that was interrupted, run 'corosyncctl remove %d'.", n, n.ID)
		}
	}
}
