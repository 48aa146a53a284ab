//go:build linux

package lab

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// AgentPath is where a node has the lab's fence agent, and powerSocket where that reaches the power switch.
const (
	AgentPath   = "/etc/corosync/fence_lab"
	powerSocket = "/var/lib/corosync/power"
)

// PowerRequest is what a fence agent asks of the power switch.
type PowerRequest struct {
	From    int               `json:"-"` // the ID of the node that runs the agent
	Options map[string]string `json:"options"`
}

// InstallFenceAgent gives the node a fence agent, which passes its options to handle and fails if that does. executable must
// call [FenceAgent] if it is started as AgentPath. handle is called from several goroutines, until the result is closed.
func (n *Node) InstallFenceAgent(executable string, handle func(PowerRequest) error) (io.Closer, error) {
	if err := os.Symlink(executable, filepath.Join(n.dir, "etc", filepath.Base(AgentPath))); err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", filepath.Join(n.dir, "lib", filepath.Base(powerSocket)))
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return // closed
			}
			go servePower(conn, PowerRequest{From: n.ID}, handle)
		}
	}()
	return listener, nil
}

// servePower responds with the text of the error, or "".
func servePower(conn net.Conn, r PowerRequest, handle func(PowerRequest) error) {
	defer func() { _ = conn.Close() }()
	err := json.NewDecoder(conn).Decode(&r)
	if err == nil {
		err = handle(r)
	}
	failure := ""
	if err != nil {
		failure = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(failure) // the agent may have lost power itself
}

// WriteFenceConf replaces the node's fence.conf atomically.
func (n *Node) WriteFenceConf(text string) error { return n.replaceFile("etc/fence.conf", text, 0o600) }

const agentMetadata = `<?xml version="1.0"?>
<resource-agent name="fence_lab" shortdesc="Power switch of corosync-lab">
<parameters>
<parameter name="action"><content type="string" default="reboot"/></parameter>
<parameter name="nodename" required="1"><content type="string"/></parameter>
</parameters>
<actions><action name="off"/><action name="reboot"/><action name="monitor"/><action name="metadata"/></actions>
</resource-agent>
`

// FenceAgent is the lab's fence agent. Like the standard ones, it reads lines of the form name=value.
func FenceAgent(in io.Reader, out io.Writer) error {
	r := PowerRequest{Options: map[string]string{}}
	for lines := bufio.NewScanner(in); lines.Scan(); {
		if name, value, ok := strings.Cut(lines.Text(), "="); ok {
			r.Options[name] = value
		}
	}
	if r.Options["action"] == "metadata" {
		_, err := io.WriteString(out, agentMetadata)
		return err
	}
	conn, err := net.Dial("unix", powerSocket)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return err
	}
	var failure string
	if err := json.NewDecoder(conn).Decode(&failure); err != nil {
		return fmt.Errorf("no response from the power switch: %w", err)
	}
	if failure != "" {
		return errors.New(failure)
	}
	return nil
}
