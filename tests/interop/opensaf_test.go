//go:build system

package interop

import (
	"bufio"
	_ "embed"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// inapplicable lists the cases of OpenSAF's test programs that say nothing about us, with the reasons.
//
//go:embed testdata/opensaf.txt
var inapplicable string

const (
	// caseTimeout is how long the longest case waits, and some more.
	caseTimeout = 90 * time.Second
	// opensafSuites are the names of the programs.
	opensafSuites = "clm ckpt evt lck msg"
)

// conformance is one of OpenSAF's programs. Clusters take its cases from the queue.
type conformance struct {
	t              *testing.T
	name           string
	argv           []string
	queue          chan []opensafCase
	judged, passed atomic.Int32
}

// opensafCase is a number in a suite.
type opensafCase struct {
	name, title, suite, id string
	spared                 bool // runs, but is not judged
}

// TestOpenSAF runs the conformance tests of OpenSAF with our libraries. $COROSYNC_PEERS/opensaf-tests is a directory with its programs clm, ckpt,
// evt, lck and msg, built by hand. -only is a regular expression for names such as msg.3.12, to run a few.
// COROSYNC_LIBRARIES names other libraries, such as those of openais.
func TestOpenSAF(t *testing.T) {
	t.Parallel()
	dir := harness.Peer(t, "opensaf-tests")
	only := regexp.MustCompile(*onlyCases)
	libraries := netns.BuildLibraries(t)
	reasons := parseReasons(t)
	daemon := netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")}
	for _, x := range []struct{ nodes, clusters int }{{1, 12}, {3, 10}} {
		t.Run(strconv.Itoa(x.nodes), func(t *testing.T) {
			// Cases mostly sleep. Those of one program use the same names, so at the same time they need several clusters.
			programs := make(map[string]*conformance)
			var all sync.WaitGroup
			for i := range x.clusters {
				c := netns.New(t, netns.Options{Nodes: x.nodes, Daemon: daemon})
				c.Start()
				c.WaitRing(formTimeout)
				for _, name := range safServices {
					for _, n := range c.Nodes {
						n.Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "openais_"+name)
					}
				}
				for name := range strings.FieldsSeq(opensafSuites) {
					if i == 0 {
						programs[name] = &conformance{t: t, name: name, argv: []string{"env", "LD_LIBRARY_PATH=" + libraries, filepath.Join(dir, name)}}
						programs[name].list(c.Node(x.nodes), reasons, only)
					}
					p := programs[name]
					all.Go(func() { p.run(c.Node(x.nodes)) })
				}
			}
			all.Wait()
			for name := range strings.FieldsSeq(opensafSuites) {
				t.Logf("%s: %d of %d cases pass", name, programs[name].passed.Load(), programs[name].judged.Load())
			}
		})
	}
}

// list asks the program for its cases. Those that come together run in their order.
func (p *conformance) list(n *netns.Node, reasons map[string]string, only *regexp.Regexp) {
	out, err := n.Try(append(p.argv, "0")...)
	if err != nil {
		p.t.Fatalf("%s: %v\n%s", p.name, err, out)
	}
	suites, suite := [][]opensafCase{nil}, ""
	for line := range strings.Lines(out) {
		if f := strings.Fields(line); len(f) > 1 && f[0] == "Suite" {
			suite = strings.TrimSuffix(f[1], ":")
			suites = append(suites, nil)
			continue
		}
		id, title, ok := strings.Cut(strings.TrimSpace(line), "\t")
		name := fmt.Sprintf("%s.%s.%s", p.name, suite, id)
		spared := reasons["+"+name] != ""
		if ok && only.MatchString(name) && reasons[p.name+"."+suite] == "" && (spared || reasons[name] == "") {
			last := len(suites) - 1
			suites[last] = append(suites[last], opensafCase{name, title, suite, id, spared})
		}
	}
	const most = 6 // some cases take a minute
	p.queue = make(chan []opensafCase, 1000)
	for _, x := range suites {
		for some := range slices.Chunk(x, most) {
			p.queue <- some
		}
	}
	close(p.queue)
}

// run runs cases until there are none left. What came of one is in its output only.
func (p *conformance) run(n *netns.Node) {
	good := regexp.MustCompile(`Passed: [1-9]\d*\s+Failed: 0`)
	for some := range p.queue {
		for _, x := range some {
			start := time.Now()
			out, err := n.TryTimeout(caseTimeout, "", append(slices.Clone(p.argv), x.suite, x.id)...)
			if x.spared {
				continue
			}
			if p.judged.Add(1); good.MatchString(out) {
				p.passed.Add(1)
				continue
			}
			p.t.Errorf("%s, %s, after %v: %v\n%s", x.name, x.title, time.Since(start).Round(time.Millisecond), err, out)
		}
	}
}

// parseReasons reads the list: a reason ends with a colon, and the names of its cases or whole suites follow. A case with a plus runs all
// the same: the next one needs what it does.
func parseReasons(t *testing.T) map[string]string {
	reasons, reason := make(map[string]string), ""
	for s := bufio.NewScanner(strings.NewReader(inapplicable)); s.Scan(); {
		line := strings.TrimSpace(s.Text())
		if text, ok := strings.CutSuffix(line, ":"); ok {
			reason = text
			continue
		}
		for name := range strings.FieldsSeq(line) {
			if bare, ok := strings.CutPrefix(name, "+"); ok {
				reasons[name], name = reason, bare
			}
			if reasons[name] != "" || reason == "" {
				t.Fatalf("%s has no reason, or two", name)
			}
			reasons[name] = reason
		}
	}
	return reasons
}
