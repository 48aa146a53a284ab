//go:build system

package netns

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// haPanels are the series that panels of ha_cluster_exporter's published dashboards show of
// corosync, each for one instance.
var haPanels = []string{
	"quorate", "ring_errors", `quorum_votes{type="expected_votes"}`, `quorum_votes{type="highest_expected"}`,
	`quorum_votes{type="total_votes"}`, `quorum_votes{type="quorum"}`,
}

// Debian's Prometheus scrapes a cluster of C daemons and ours. Each panel of the dashboards has
// data, and faults raise alerts.
func TestExporter(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool", "prometheus", "promtool")
	exporter := BuildGo(t, "libcorosync-go/cmd/corosync-exporter")
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, Daemons: mixed(t, 3)})
	exporters := make([]*Proc, len(c.Nodes))
	for i, n := range c.Nodes { // before there is a daemon
		exporters[i] = n.Spawn("exporter", exporter, "--listen", ":10405", "--timeout", "900ms")
	}
	c.UpAndFormed(formTimeout)
	ours, service := c.Nodes[slices.IndexFunc(c.Nodes, func(n *Node) bool { return n.Daemon.Name != "c" })], BuildGo(t, "libcorosync-go/component/example/kv")
	ours.Exec(BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "kv", service)
	c.Eventually(patience, func() error { _, err := ours.Try(service, "set", "a", "1"); return err })

	monitoring := filepath.Join(harness.Top, "packaging/monitoring")
	rules, err := os.ReadFile(filepath.Join(monitoring, "alerts.yml"))
	if err != nil {
		t.Fatal(err)
	}
	// The alerts wait for minutes, which promtool tests beside the rules.
	at := c.Node(1)
	dir := filepath.Join(at.Dir(), "log")
	files := map[string]string{
		"alerts.yml": regexp.MustCompile(`(?m)^ +for: .*\n`).ReplaceAllString(string(rules), ""),
		"prometheus.yml": fmt.Sprintf(`
global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
rule_files: [alerts.yml]
scrape_configs:
  - job_name: lab
    static_configs: [{targets: ["%s:10405", "%s:10405", "%s:10405"]}]
`, c.Node(1).IP(0), c.Node(2).IP(0), c.Node(3).IP(0)),
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	at.Spawn("prometheus", "prometheus", "--config.file=/var/log/prometheus.yml",
		"--storage.tsdb.path=/var/log/prometheus", "--web.listen-address=127.0.0.1:9090", "--log.level=warn")
	has := func(what, expr string) {
		t.Helper()
		c.Eventually(patience, func() error {
			out, err := at.Try("promtool", "query", "instant", "http://127.0.0.1:9090", expr)
			if err == nil && !strings.Contains(out, "=>") {
				err = fmt.Errorf("%s: there is nothing for %s", what, expr)
			}
			return err
		})
	}

	// A daemon that does not run for most of its token timeout, which is 1650 ms, is a panel too.
	at.Pause()
	time.Sleep(1500 * time.Millisecond)
	at.Resume()
	variables := strings.NewReplacer("$job", "lab", "$instance", ".*", "$__rate_interval", "10s")
	for title, exprs := range panels(t, filepath.Join(monitoring, "dashboard.json")) {
		for _, e := range exprs {
			has(title, variables.Replace(e))
		}
	}
	instance := c.Node(2).IP(0) + ":10405"
	for _, series := range haPanels {
		has("ha_cluster_exporter", fmt.Sprintf(`ha_cluster_corosync_%s and on (instance) up{instance="%s"}`, series, instance))
	}

	alert := func(name, labels string) {
		t.Helper()
		has("alert", fmt.Sprintf(`ALERTS{alertname="%s",alertstate="firing",%s}`, name, labels))
	}
	alert("CorosyncNotScheduled", "")
	c.SetLink(1, 3, false)
	alert("CorosyncLinkDown", `node="n3",link="1"`)
	has("ha_cluster_exporter", `ha_cluster_corosync_rings{number="1"} == 0`)
	c.Node(3).Kill()
	alert("CorosyncDown", fmt.Sprintf(`instance="%s:10405"`, c.Node(3).IP(0)))
	alert("CorosyncNodeMissing", `node="n3"`)
	c.Node(2).Pause()
	alert("CorosyncQuorumLost", fmt.Sprintf(`instance="%s:10405"`, c.Node(1).IP(0)))
	has("a daemon that stands still", fmt.Sprintf(`corosync_up{instance="%s"} == 0`, instance))
	c.Node(2).Resume()
	c.Node(3).Start()
	c.SetLink(1, 3, true)
	has("the cluster is whole again", "sum(corosync_node_member) == 9 and sum(corosync_up) == 3")
	exporters[1].Signal(syscall.SIGTERM)
	if code, ended := exporters[1].Wait(patience); code != 0 || !ended {
		t.Errorf("the exporter ended with %d %v: %s", code, ended, exporters[1].Output())
	}
	alert("CorosyncExporterDown", fmt.Sprintf(`instance="%s"`, instance))
}

// panels returns the queries of a dashboard by the title of their panel.
func panels(t *testing.T, path string) map[string][]string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(b, &dashboard); err != nil {
		t.Fatal(err)
	}
	list := map[string][]string{}
	for _, p := range dashboard.Panels {
		for _, target := range p.Targets {
			list[p.Title] = append(list[p.Title], target.Expr)
		}
	}
	return list
}
