package nss

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

// exitNotFound is the exit status of getent for an unknown key. It also covers a source that is unreachable.
const exitNotFound = 2

var errNotFound = errors.New("not found")

// getent returns the output of getent(1) for one key.
func (s *System) getent(ctx context.Context, database, key string, options ...string) (string, error) {
	if key == "" || key[0] == '-' { // not every getent understands "--"
		return "", errNotFound
	}
	path, err := s.program()
	if err != nil {
		return "", err
	}
	// Half of the time remains for the fallback if a module hangs.
	ctx, cancel := context.WithTimeout(ctx, s.timeout/2)
	defer cancel()
	var out strings.Builder
	cmd := exec.CommandContext(ctx, path, append(options, database, key)...)
	cmd.Stdout, cmd.WaitDelay = &out, time.Second
	if err = cmd.Start(); err == nil {
		dropRealTime(cmd.Process.Pid)
		err = cmd.Wait()
	}
	switch {
	case err == nil:
		return out.String(), nil
	case ctx.Err() != nil:
		err = ctx.Err()
	case cmd.ProcessState.ExitCode() == exitNotFound:
		err = errNotFound
	}
	return "", fmt.Errorf("getent %s %s: %w", database, key, err)
}

// program returns the path of getent.
func (s *System) program() (path string, err error) {
	for _, name := range s.programs {
		if path, err = exec.LookPath(name); err == nil {
			// The runtime cannot preempt a thread between fork and exec. Wait for a slow disk here instead.
			_, _ = os.ReadFile(path)
			break
		}
	}
	return path, err
}
