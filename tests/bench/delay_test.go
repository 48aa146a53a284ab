//go:build timing

package bench

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// delayClient runs testdata/cpgdelay.c. Its methods measure for a multiple of the configured length.
type delayClient struct {
	settings
	program string
}

func newDelayClient(t *testing.T, s settings) delayClient {
	return delayClient{s, netns.BuildC(t, "testdata/cpgdelay.c", "cpg")}
}

func (d delayClient) serve(p pair) pair {
	for _, c := range p {
		server := c.Node(1).Spawn("server", d.client(d.program, "serve")...)
		c.Eventually(formTimeout, await.True("the server has joined", func() bool { return strings.Contains(server.Output(), "ready") }))
	}
	return p
}

// onNodes returns the samples by node.
func (d delayClient) onNodes(t testing.TB, nodes []*netns.Node, mode string, lengths float64, rate int) [][]float64 {
	samples, errs := make([][]float64, len(nodes)), make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() {
			samples[i], errs[i] = d.sample(n, d.program, mode, fmt.Sprint(lengths*d.length.Seconds()), fmt.Sprint(rate))
		})
	}
	all.Wait()
	harness.Must(t, errors.Join(errs...))
	return samples
}

func (d delayClient) onNode3(p pair, mode string, lengths float64, rate int) [2][][]float64 {
	return inTurn(d.settings, p, func(c *netns.Cluster) []float64 { return d.onNodes(c.T(), c.Nodes[2:3], mode, lengths, rate)[0] })
}

// TestDelayRequests measures a request from node 3 and its response from node 1, beside the C daemon.
func TestDelayRequests(t *testing.T) {
	const tailUnderLoss = 20 // ms
	s := delaySettings(t)
	client, tab := newDelayClient(t, s), table{peer: upstreamVersions()}
	on := func(top topology, list ...measurement) {
		tab.on(t, s, top, func(t *testing.T) pair { return client.serve(top.beside(t, s, netns.CDaemon())) }, list...)
	}
	for _, network := range []struct {
		topology
		target float64
	}{{threeNodes, 1}, {sixteenNodes, 1 / 0.6}, {twoSites, 1 / 0.6}, {remoteNode, 1 / 0.25}} {
		requests := func(name string, lengths float64, rate int) measurement {
			return measurement{name, func(_ *testing.T, p pair, name string) {
				samples := client.onNode3(p, "ask", lengths, rate)
				tab.addMedian(name, samples, network.target)
				tab.addTail(name, samples, sameTail)
			}}
		}
		on(network.topology, requests("back to back", 1, 0), requests("5 per second", 2, 5))
	}
	on(lossyLinks, measurement{"back to back", func(_ *testing.T, p pair, name string) {
		samples := client.onNode3(p, "ask", 2, 0)
		tab.addMedian(name, samples, sameMedian)
		tab.addTail(name, samples, max(sameTail, p99(samples[0])/tailUnderLoss))
	}})
	tab.report(t, s)
}

// TestDelayThroughput measures the throughput of one sender, beside the C daemon.
func TestDelayThroughput(t *testing.T) {
	s := delaySettings(t)
	program, tab := loadProgram(t), table{peer: upstreamVersions()}
	flood := func(l load) measurement {
		return measurement{l.name, func(t *testing.T, p pair, name string) {
			s, l := s, l
			if l.name, l.target = name, 1; l.burst {
				s.length *= 2
			}
			measure(t, &tab, s, p, program, l)
		}}
	}
	on := func(top topology, loads ...load) {
		tab.on(t, s, top, func(t *testing.T) pair { return top.beside(t, s, netns.CDaemon()) }, each(loads, flood)...)
	}
	small, large := load{name: "64 B", bytes: 64}, load{name: "8 kB", bytes: 8000}
	on(threeNodes, small, large)
	on(sixteenNodes, large)
	on(twoSites, load{name: "burst of 8 kB", bytes: 8000, burst: true}, small)
	on(remoteNode, large)
	tab.report(t, s)
}

// delayBaseline is the last release without token shortcuts, which must not slow down the loads that they cannot help.
const delayBaseline = release.Third

func baselineProgram(t testing.TB, pkg string) string { return release.Program(t, delayBaseline, pkg) }

// TestDelayLoad measures latency while every node sends, and safe delivery, beside delayBaseline.
func TestDelayLoad(t *testing.T) {
	s := delaySettings(t)
	client, tab := newDelayClient(t, s), table{heads: [2]string{release.Number(delayBaseline), "current"}}
	released := netns.Daemon{Name: "go", Path: baselineProgram(t, daemonPackage)}
	pool := func(nodes [][]float64) []float64 { return slices.Concat(nodes...) }
	slowest := func(nodes [][]float64) float64 { return slices.Max(each(nodes, median)) }
	allSend := func(lengths float64, rate int) measurement {
		return measurement{fmt.Sprintf("all send %d per second", rate), func(t *testing.T, p pair, name string) {
			byNode := inTurn(s, p, func(c *netns.Cluster) [][]float64 { return client.onNodes(t, c.Nodes, "steady", lengths, rate) })
			samples := [2][][]float64{each(byNode[0], pool), each(byNode[1], pool)}
			tab.addMedian(name, samples, sameMedian)
			tab.addTail(name, samples, sameTail)
			tab.addTimes(name+", slowest node", each(byNode[0], slowest), each(byNode[1], slowest), sameTail)
		}}
	}
	safe := measurement{"safe delivery", func(_ *testing.T, p pair, name string) {
		tab.addMedian(name, client.onNode3(p, "safe", 0.5, 0), sameMedian)
	}}
	for _, top := range []topology{threeNodes, eightNodes, twoSites} {
		tab.on(t, s, top, func(t *testing.T) pair { return top.beside(t, s, released) }, allSend(6, 10), allSend(1, 1000), safe)
	}
	tab.report(t, s)
}

// TestDelayDurable measures durable checkpoint writes, beside delayBaseline.
func TestDelayDurable(t *testing.T) {
	s := delaySettings(t)
	requireDisk(t)
	tab := table{heads: [2]string{release.Number(delayBaseline), "current"}, peer: diskDescription()}
	oldLoad, newLoad := releasedLoad(t, delayBaseline), netns.BuildGo(t, svcloadPackage)
	writes := measurement{"durable writes", func(t *testing.T, p pair, name string) {
		tab.compareRates(t, s, name, 1, onNodes("", p[0].Nodes[2:], oldLoad, "ckpt"), onNodes("", p[1].Nodes[2:], newLoad, "ckpt"), sameMedian)
	}}
	for _, top := range []topology{threeNodes, eightNodes, twoSites} {
		tab.on(t, s, top, func(t *testing.T) (p pair) {
			for i, build := range []func(testing.TB, string) string{baselineProgram, netns.BuildGo} {
				p[i] = top.start(t, withServices(t, top.options(s, netns.Daemon{}), build, true, checkpointService))
				awaitService(p[i], checkpointService, true, p[i].Nodes)
			}
			return p
		}, writes)
	}
	tab.report(t, s)
}
