package arch

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const pathmon = "daemon/internal/pathmon"

// probeSenders are the functions that may send a measuring probe, with the reason. All others go through pathmon.Monitor.
var probeSenders = map[string]string{
	"srp.probeRound":       "sends the rounds of the monitor",
	"driver.output":        "passes them to the transport",
	"knet.Probe":           "is the transport",
	"knet.Echo":            "is the transport",
	"onelink.Probe":        "is the transport",
	"srp.receiveProbe":     "responds",
	"onelink.probed":       "responds",
	"srp.TransAck":         "reports the withdrawal of an isolated node",
	"knet.transmit":        "asks for the acknowledgement of a window of nozzle frames",
	"knet.check":           "searches for the path MTU",
	"knet.requestEcho":     "is the transport",
	"knet.sendNotice":      "reports a newer configuration",
	"srp.receiveRoundTrip": "responds to release 0.4.0",
}

// samplers may subtract the time of sending from the present.
var samplers = map[string]string{
	"liveness.Pong": "keeps libknet's latency statistic",
	"driver.queued": "measures the pauses of a local client",
}

var (
	probeCall = regexp.MustCompile(`(sendProbe|requestEcho|PutProbe|\.Echo|(Network|Inspector|handle)\.Probe)$`)
	probeType = regexp.MustCompile(`^wire\.(RoundTrip|Probe)$`)
	sentTime  = regexp.MustCompile(`(?i)(sent|sentAt|probedAt|pong\.Time)\b`)
)

// eachFunction calls visit for the functions of the daemon outside pathmon, as package.name.
func eachFunction(t *testing.T, visit func(name string, body ast.Node)) {
	t.Helper()
	for _, p := range packages(t) {
		if !under(p.rel(), "daemon") || p.rel() == pathmon || under(p.rel(), "daemon/cmd") || p.rel() == "daemon/totem/wire" {
			continue
		}
		for _, f := range p.GoFiles {
			for _, decl := range parse(t, filepath.Join(p.Dir, f), 0).Decls {
				if fn, ok := decl.(*ast.FuncDecl); ok {
					visit(filepath.Base(p.Dir)+"."+fn.Name.Name, fn)
				}
			}
		}
	}
}

func TestOnlyPathmonMeasures(t *testing.T) {
	used := map[string]bool{}
	check := func(name, what string, exceptions map[string]string) {
		if used[name] = true; exceptions[name] == "" {
			t.Errorf("%s %s: read pathmon's record instead", name, what)
		}
	}
	eachFunction(t, func(name string, body ast.Node) {
		for n := range ast.Preorder(body) {
			switch n := n.(type) {
			case *ast.CompositeLit:
				if n.Type != nil && probeType.MatchString(types.ExprString(n.Type)) {
					check(name, "builds a probe", probeSenders)
				}
			case *ast.CallExpr:
				if called := types.ExprString(n.Fun); probeCall.MatchString(called) {
					check(name, "sends a probe", probeSenders)
				} else if strings.HasSuffix(called, ".Sub") && len(n.Args) == 1 && sentTime.MatchString(types.ExprString(n.Args[0])) {
					check(name, "takes a round-trip sample", samplers)
				}
			}
		}
	})
	for _, exceptions := range []map[string]string{probeSenders, samplers} {
		for name := range exceptions {
			if !used[name] {
				t.Errorf("%s needs no exception", name)
			}
		}
	}
}

// tuned are the packages whose times are all in package tuning.
var tuned = []string{
	pathmon, "daemon/totem/internal/detector", "daemon/totem/internal/route", "daemon/totem/internal/sequencer",
	"daemon/knet/liveness", "daemon/knet/pathmtu", "daemon/knet/internal/relay",
}

func TestTimesAreInTheTable(t *testing.T) {
	for _, p := range slices.DeleteFunc(packages(t), func(p pkg) bool { return !slices.Contains(tuned, p.rel()) }) {
		for _, f := range p.GoFiles {
			for n := range ast.Preorder(parse(t, filepath.Join(p.Dir, f), 0)) {
				if d, ok := n.(*ast.GenDecl); ok && d.Tok == token.CONST {
					for part := range ast.Preorder(d) {
						if s, ok := part.(*ast.SelectorExpr); ok && types.ExprString(s.X) == "time" {
							t.Errorf("%s/%s declares a time: move it to daemon/internal/tuning", p.rel(), f)
						}
					}
				}
			}
		}
	}
}
