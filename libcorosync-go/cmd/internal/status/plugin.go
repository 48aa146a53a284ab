package status

import (
	"fmt"
	"io"
	"strings"
)

// The exit statuses of a monitoring plugin.
const (
	pluginOK = iota
	pluginWarning
	pluginCritical
	pluginUnknown
)

// pluginReport writes the output of a monitoring plugin, and returns its exit status. err is why there is no cluster.
func pluginReport(w io.Writer, c *Cluster, err error) int {
	// A bar would start the performance data.
	clean := func(text string) string { return strings.ReplaceAll(printable(text), "|", "/") }
	if err != nil {
		code, state := pluginUnknown, "UNKNOWN"
		if unavailable(err) {
			code, state = pluginCritical, "CRITICAL"
		}
		_, _ = fmt.Fprintf(w, "COROSYNC %s - %s\n", state, clean(err.Error()))
		return code
	}
	code, summary, active := max(rank(c.Health), pluginOK), c.headline(), c.active()
	shown := c.condense(active)
	if code != pluginOK {
		if summary = shown[0].What; len(shown) > 1 {
			summary += fmt.Sprintf(" (further findings: %d)", len(shown)-1)
		}
	}
	_, _ = fmt.Fprintf(w, "COROSYNC %s - %s | members=%d;;;0;%d votes=%d;;;0;%d findings=%d\n",
		strings.ToUpper(c.Health), clean(summary), c.members(), len(c.Nodes), c.Votes, c.Expected, len(active))
	for _, f := range shown {
		_, _ = fmt.Fprintln(w, clean(fmt.Sprintf("[%s] %s: %s. %s", strings.ToUpper(f.Severity), f.ID, f.What, f.Do)))
	}
	return code
}
