//go:build linux

package netns

import (
	"os"
	"testing"

	"github.com/corosync-go/corosync/daemon/lab"
)

// The types that describe a cluster are those of package lab.
type (
	Options  = lab.Options
	KV       = lab.KV
	Daemon   = lab.Daemon
	DropRule = lab.DropRule
)

// Transports as written in totem.transport.
const (
	UDPU = lab.UDPU
	UDP  = lab.UDP
	Knet = lab.Knet
)

var nodeIP, nodeIP6 = lab.NodeIP, lab.NodeIP6

// CDaemon is the C daemon of the distribution. COROSYNC_C_DAEMON overrides its path, /usr/sbin/corosync.
func CDaemon() Daemon { return lab.CDaemon() }

// Main runs the tests of m inside namespaces and exits the process. If the machine allows none, the tests run outside, and
// [New] skips them with the reason.
func Main(m *testing.M) { os.Exit(Stage(m.Run)) }

// Stage is Main for programs that are not tests; see [lab.Stage].
func Stage(f func() int) int { return lab.Stage(f) }

// Staged reports whether Stage has started this process.
func Staged() bool { return lab.Staged() }

// Supported reports whether clusters can be built here, and if not, why.
func Supported() (bool, string) { return lab.Supported() }
