package qdevice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

const (
	// DefaultPort is that of corosync-qnetd.
	DefaultPort = "5403"
	// registeredName is the name under which corosync-qdevice votes.
	registeredName = "Qdevice"
	probeTimeout   = 5 * time.Second
	connectTimeout = 15 * time.Second
)

// require names the package that lacks one of the executables.
func require(pkg string, executables ...string) error {
	for _, name := range executables {
		if _, err := exec.LookPath(host.Program(name)); err != nil {
			return fmt.Errorf("the package %s is not installed", pkg)
		}
	}
	return nil
}

func requireNSS() error { return require("libnss3-tools (nss-tools with dnf)", "certutil", "pk12util") }

// CheckNode returns why this node cannot run corosync-qdevice.
func CheckNode() error {
	return cmp.Or(require("corosync-qdevice", "corosync-qdevice", "corosync-qdevice-tool"), requireNSS(), device().CheckUnit())
}

// Probe returns why this node cannot connect to a witness.
func Probe(ctx context.Context, address string) error {
	c, err := (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		name, port, _ := net.SplitHostPort(address)
		return fmt.Errorf("cannot reach TCP port %s of the witness %s; check the route and the firewalls: %w", port, name, err)
	}
	return c.Close()
}

func device() host.Helper {
	h := host.FindHelper("corosync-qdevice")
	h.Systemd = h.Systemd && host.DaemonIsUnit()
	return h
}

// field returns a value from the output of corosync-qdevice-tool or corosync-qnetd-tool.
func field(status, name string) string {
	if m := regexp.MustCompile(`(?m)^` + name + `:\s*(.*)$`).FindStringSubmatch(status); m != nil {
		return strings.TrimSpace(m[1])
	}
	return ""
}

// Start makes corosync-qdevice run, now and at boot. It reads its keys only once, so one with another witness or
// algorithm is restarted. So is one that has missed a change of the nodelist.
func Start(ctx context.Context, witness, port, algorithm string) error {
	var status string
	h := device()
	answers := func() bool {
		out, err := h.Status(ctx)
		if err == nil {
			status = out
		}
		return err == nil
	}
	host.Await(ctx, probeTimeout, func() bool { return answers() || !h.Running() }) // it exits by itself when its votes change
	if status != "" && (field(status, "QNetd host") != witness+":"+port || (field(status, "Algorithm") == "LMS") != (algorithm == "lms") ||
		missedNodelist(ctx, h)) {
		if err := Stop(ctx); err != nil {
			return err
		}
	}
	return h.Start(ctx)
}

// AwaitConnection returns why this node's corosync-qdevice is not connected to a witness, after time for a restart.
func AwaitConnection(ctx context.Context, address string) error {
	if err := Probe(ctx, address); err != nil {
		return err
	}
	if host.Await(ctx, connectTimeout, func() bool {
		status, _ := device().Status(ctx) // it does not answer between two attempts
		return field(status, "State") == "Connected"
	}) {
		return nil
	}
	return errors.New("corosync-qdevice on this node is not connected to the witness; see 'journalctl -u corosync-qdevice'. " +
		"If 'corosync-qnetd-tool -l' on the witness shows a node with an old nodelist, power that off at once: it may have quorum")
}

// Stop ends corosync-qdevice, now and at boot, and withdraws any vote that it has left.
func Stop(ctx context.Context) error {
	if err := device().Stop(ctx); err != nil {
		return err
	}
	// It stays registered if it is killed, or if it finds no device in the configuration.
	if host.DaemonRunning() && !host.Await(ctx, probeTimeout, func() bool { return unregister(ctx) }) {
		return errors.New("corosync-qdevice has stopped, but is still registered with votequorum")
	}
	return nil
}

// unregister reports whether no device is registered.
func unregister(ctx context.Context) bool {
	client, err := votequorum.Dial(ctx, votequorum.Options{})
	if err != nil {
		return conn.Code(err) != cserr.TryAgain // the daemon is exiting, or has no votequorum
	}
	defer func() { _ = client.Close() }()
	_ = client.QdeviceUnregister(ctx, registeredName) // mostly it has done that itself
	info, err := client.Info(ctx, 0)
	return err == nil && info.Flags&votequorum.QdeviceRegistered == 0
}

// Forget stops corosync-qdevice, and discards its certificate.
func Forget(ctx context.Context) error {
	if err := Stop(ctx); err != nil {
		return err
	}
	return discard(new(nodestate.Backup))
}

// Uninstall stops corosync-qdevice, and deletes what Install has written.
func Uninstall(ctx context.Context) error {
	if err := Stop(ctx); err != nil {
		return err
	}
	return os.RemoveAll(string(nodeDatabase))
}
