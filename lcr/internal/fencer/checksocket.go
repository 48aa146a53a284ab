package fencer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	// runDir has the socket, and the output of agents. Only root can enter it.
	runDir = "/run/corosync-fence"
	// Unlike the service's own socket, checkSocket works without quorum.
	checkSocket = runDir + "/check"
)

// checkRequest starts a check.
type checkRequest struct {
	// Unsynchronized is the state of the clock, which the service's sandbox hides.
	Unsynchronized bool `json:"unsynchronized"`
}

// checkMessage has a line of the report, or its end.
type checkMessage struct {
	Line  string `json:"line,omitempty"`
	Done  bool   `json:"done,omitempty"`
	Error string `json:"error,omitempty"`
}

// Check has the running service test its configuration, so that the agents get the sandbox and the limits of a real fence.
func Check(ctx context.Context, printLine func(string)) error {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", checkSocket)
	if err != nil {
		return fmt.Errorf("the fencing service is not running on this node, or is of an earlier release; see corosync-cfgtool --components: %w", err)
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	clock, _ := unix.Adjtimex(&unix.Timex{})
	if err := json.NewEncoder(conn).Encode(checkRequest{Unsynchronized: clock == unix.TIME_ERROR}); err != nil {
		return err
	}
	for in := json.NewDecoder(conn); ; {
		var m checkMessage
		switch err := in.Decode(&m); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			return fmt.Errorf("the fencing service has ended during the check: %w", err)
		case m.Error != "":
			return errors.New(m.Error)
		case m.Done:
			return nil
		}
		printLine(m.Line)
	}
}

// serveChecks runs until the process exits. In a live replacement, the lock passes the socket to the process that remains.
func (s *service) serveChecks(ctx context.Context) error {
	if err := os.MkdirAll(runDir, 0o700); err != nil {
		return err
	}
	dir, err := os.Open(runDir)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	if err := errors.Join(dir.Chmod(0o700), syscall.Flock(int(dir.Fd()), syscall.LOCK_EX), os.RemoveAll(checkSocket)); err != nil {
		return err
	}
	listener, err := net.Listen("unix", checkSocket)
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		s.serveCheck(ctx, conn) // one at a time, because many devices admit only one session
	}
}

func (s *service) serveCheck(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	var request checkRequest
	if json.NewDecoder(conn).Decode(&request) != nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	go func() { // this also notices what would fail a write
		_, _ = io.Copy(io.Discard, conn)
		cancel()
	}()
	out, end := json.NewEncoder(conn), checkMessage{Done: true}
	if err := s.check(ctx, request, func(line string) { _ = out.Encode(checkMessage{Line: line}) }); err != nil {
		end.Error = err.Error()
	}
	_ = out.Encode(end)
}
