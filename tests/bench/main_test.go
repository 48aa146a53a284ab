//go:build linux

package bench

import (
	"cmp"
	"flag"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

// formTimeout bounds the forming of a ring with token 1000 on a busy machine.
const formTimeout = 30 * time.Second

// settings come from the flags.
type settings struct {
	length   time.Duration
	reps     int
	rows     *regexp.Regexp
	sched    string
	realtime bool // of the client
	strict   bool
	page     string // receives the tables; empty for none
}

var (
	lengthFlag   = flag.Duration("length", 0, "length of one measurement (default 1s for messaging, 2s for services)")
	repsFlag     = flag.Int("reps", 0, "measurements per daemon and row (default 5, or 3 on networks with delay)")
	rowsFlag     = flag.String("rows", "", "regular expression for the rows to measure")
	schedFlag    = flag.String("sched", "yes", "system.sched_rr of both daemons")
	realtimeFlag = flag.Bool("realtime", false, "run the clients with real-time priority too")
	strictFlag   = flag.Bool("strict", false, "fail if a row misses its target")
	pageFlag     = flag.String("page", "", "Markdown file that receives each complete table, in the section named after its test")
)

func readSettings(t testing.TB) settings {
	t.Helper()
	harness.Admit(t)
	rows, err := regexp.Compile(*rowsFlag)
	harness.Must(t, err)
	if *lengthFlag < 0 || *repsFlag < 0 {
		t.Fatal("-length and -reps must be positive")
	}
	return settings{cmp.Or(*lengthFlag, 2*time.Second), cmp.Or(*repsFlag, 5), rows, *schedFlag, *realtimeFlag, *strictFlag, *pageFlag}
}

// messagingSettings is readSettings with a shorter default length, for the tests that have many rows and use no disk.
func messagingSettings(t testing.TB) settings {
	t.Helper()
	s := readSettings(t)
	s.length = cmp.Or(*lengthFlag, time.Second)
	return s
}

// pair is a cluster of C daemons and one of ours.
type pair [2]*netns.Cluster

var names = [2]string{"C", "Go"}

func (net network) options(s settings, nodes int, d netns.Daemon) netns.Options {
	opt := netns.Options{Nodes: nodes, Daemon: d, System: []netns.KV{{Key: "sched_rr", Value: s.sched}}, Totem: net.totem}
	if net.links > 0 {
		opt.Transport, opt.Links = netns.Knet, net.links
	}
	if net.mixed {
		opt.Daemon, opt.Daemons = netns.CDaemon(), []netns.Daemon{d}
	}
	if net.encrypted {
		opt.Totem = append([]netns.KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"},
			{Key: "key", Value: strings.Repeat("0123456789abcdef", 16)}}, net.totem...)
	}
	if net.defaultToken {
		opt.TokenMS = -1
	}
	return opt
}

func newPair(t testing.TB, s settings, nodes int, net network) pair {
	t.Helper()
	var p pair
	for i, d := range []netns.Daemon{netns.CDaemon(), netns.GoDaemon(t)} {
		p[i] = netns.New(t, net.options(s, nodes, d))
		if net.gigabit {
			limitToGigabit(t, p[i])
		}
		p[i].Start()
	}
	for _, c := range p {
		c.WaitRing(formTimeout)
		c.WaitQuorate(formTimeout, true)
	}
	return p
}

func loadProgram(t testing.TB) string {
	t.Helper()
	src, err := filepath.Abs("testdata/cpgload.c")
	if err != nil {
		t.Fatal(err)
	}
	return netns.BuildC(t, src, "cpg")
}
