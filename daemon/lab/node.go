//go:build linux

package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Node is one machine of a cluster.
type Node struct {
	ID   int    // from 1
	Name string // host name, and name in the nodelist: n1, n2, ...

	c       *Cluster
	dir     string
	init    *exec.Cmd
	netlink *netlink.Handle
}

// InitPID returns the node's process 1 as the hub sees it. That process identifies the node's namespaces.
func (n *Node) InitPID() int { return n.init.Process.Pid }

// execTimeout bounds one command in a node: a client that hangs on a daemon is
// a finding, and must not stop the suite.
const execTimeout = 30 * time.Second

func (n *Node) enterArgs(argv []string) []string {
	pid := strconv.Itoa(n.init.Process.Pid)
	return append([]string{"-t", pid, "-n", "-m", "-u", "-i", "-p", "--"}, argv...)
}

// Dir is the node's directory as the test sees it: etc, lib, log, rec below it
// are /etc/corosync, /var/lib/corosync, /var/log and recordings.
func (n *Node) Dir() string { return n.dir }

// IP returns the node's address on link 0, 1, ...
func (n *Node) IP(link int) string { return NodeIP(link, n.ID).String() }

// Try runs a command in the node and returns its standard output and error,
// mixed. The error is *exec.ExitError for a status other than zero.
func (n *Node) Try(argv ...string) (string, error) {
	return n.TryInput("", argv...)
}

// TryInput is Try with standard input.
func (n *Node) TryInput(input string, argv ...string) (string, error) {
	return n.TryTimeout(execTimeout, input, argv...)
}

// Command prepares a command that runs in the node, for callers that talk with it while it runs.
func (n *Node) Command(argv ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", n.enterArgs(argv)...)
	cmd.Env = nodeEnv()
	return cmd
}

// TryTimeout is TryInput with another bound than 30 s.
func (n *Node) TryTimeout(d time.Duration, input string, argv ...string) (string, error) {
	if n.init == nil {
		return "", errors.New("node is down")
	}
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	cmd := exec.CommandContext(ctx, "nsenter", n.enterArgs(argv)...)
	cmd.Env = nodeEnv()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return unix.Kill(-cmd.Process.Pid, unix.SIGKILL) }
	cmd.WaitDelay = 10 * time.Second // on a busy host, a concurrent fork of this process can hold the pipe for seconds
	if input != "" {
		cmd.Stdin = strings.NewReader(input)
	}
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	if ctx.Err() != nil {
		err = fmt.Errorf("%s: no end after %v", strings.Join(argv, " "), d)
	}
	return out.String(), err
}

// WriteConf replaces the node's corosync.conf atomically, because the daemon may still be reading it for an earlier reload.
func (n *Node) WriteConf(text string) error { return n.replaceFile("etc/corosync.conf", text, 0o644) }

func (n *Node) replaceFile(name, text string, mode os.FileMode) error {
	path := filepath.Join(n.dir, name)
	if err := os.WriteFile(path+".new", []byte(text), mode); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// ReadLog returns the daemon's log file.
func (n *Node) ReadLog() string {
	b, _ := os.ReadFile(filepath.Join(n.dir, "log/corosync/corosync.log")) // absent before the first start
	return string(b)
}

// PowerOff kills all processes of the node at once, as a crash of the machine does. Its namespaces and files remain.
// killed, unless nil, is called before the links come up again.
func (n *Node) PowerOff(killed func()) error {
	// The links go down first, so that no other node sees the processes die one by one.
	if err := n.setLinks(false); err != nil {
		return err
	}
	_, _ = n.TryTimeout(5*time.Second, "", "sh", "-c", "kill -9 -1") // reaches the node's PID namespace only
	if killed != nil {
		killed()
	}
	if err := n.setLinks(true); err != nil {
		return err
	}
	// A reboot empties these directories.
	if out, err := n.Try("sh", "-c", "rm -rf /dev/shm/* /run/*; mkdir -p /run/lock /run/resource-agents"); err != nil {
		return fmt.Errorf("%s: %w: %s", n.Name, err, out)
	}
	return nil
}

func (n *Node) setLinks(up bool) error {
	for l := range n.c.Opt.Links {
		if err := n.c.SetLink(l, n.ID, up); err != nil {
			return err
		}
	}
	return nil
}

// nodeEnv is the environment inside nodes: what the tests run under, without
// what ties a program to the outside.
func nodeEnv() []string {
	var out []string
	for _, kv := range os.Environ() {
		k, _, _ := strings.Cut(kv, "=")
		switch k {
		case "NOTIFY_SOCKET", "LISTEN_FDS", "LISTEN_PID", "XDG_RUNTIME_DIR", stageEnv, specEnv:
		default:
			out = append(out, kv)
		}
	}
	return out
}
