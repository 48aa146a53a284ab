package agent

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Runner runs programs, and keeps the output of the last failure of each.
type Runner struct {
	// Dir must be accessible to root alone.
	Dir string
}

// Run has the agent perform an action, and returns nil if it exits with status 0.
func (r Runner) Run(ctx context.Context, d device.Device, action string, target ipcmsg.NamedNode) error {
	command := Command{Program: d.Agent, Input: d.Input(action, target), Timeout: d.Timeout}
	if _, err := r.Output(ctx, command, fmt.Sprintf("line-%d-%s", d.Line(), action)); err != nil {
		return fmt.Errorf("%v: %w", d, err)
	}
	return nil
}

// Output returns the output of a command that succeeds. That of a failure replaces the file with the given name.
func (r Runner) Output(ctx context.Context, c Command, name string) ([]byte, error) {
	output, err := c.run(ctx)
	if err == nil || len(output) == 0 {
		return output, err
	}
	path := filepath.Join(r.Dir, name+".out")
	if lost := os.WriteFile(path, output, 0o600); lost != nil {
		return nil, fmt.Errorf("%w (cannot keep its output: %w)", err, lost)
	}
	return nil, fmt.Errorf("%w (output in %s)", err, path)
}
