package emulator

import (
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"strings"
)

type (
	request  struct{ Config *Config }
	response struct{ Overruns int }
)

// Process is a running emulator. It is not safe for concurrent use.
type Process struct {
	cmd       *exec.Cmd
	requests  io.WriteCloser
	responses *json.Decoder
	stderr    strings.Builder
}

// Start starts a command that calls [Main].
func Start(cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd: cmd}
	cmd.Stderr = &p.stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		p.requests, err = cmd.StdinPipe()
	}
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the network emulator: %w", err)
	}
	p.responses = json.NewDecoder(out)
	return p, nil
}

// Configure returns when the configuration is in force.
func (p *Process) Configure(c Config) error {
	_, err := p.call(request{&c})
	return err
}

// Overruns returns how many frames the emulator has lost because it could not keep up.
func (p *Process) Overruns() (int, error) {
	r, err := p.call(request{})
	return r.Overruns, err
}

func (p *Process) call(r request) (result response, err error) {
	// No newline follows: left in the pipe, it would look like the start of another request.
	data, err := json.Marshal(r)
	if err != nil {
		return result, err
	}
	if _, err = p.requests.Write(data); err == nil {
		err = p.responses.Decode(&result)
	}
	if err != nil {
		p.Close()
		return result, fmt.Errorf("the network emulator has failed (%v): %s", p.cmd.ProcessState, strings.TrimSpace(p.stderr.String()))
	}
	return result, nil
}

// Close stops the emulator, and discards the frames in flight.
func (p *Process) Close() {
	_ = p.requests.Close()
	_ = p.cmd.Wait() // call reports a failure
}
