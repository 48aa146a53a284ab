package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

const componentPrefix = "stats.components."

// Component is a service or a quorum provider on one node. What it does not report is nil.
type Component struct {
	Name      string  `json:"name"`
	Node      uint32  `json:"node"`
	State     string  `json:"state"`
	Failure   string  `json:"failure"`
	Restarts  uint64  `json:"restarts"`
	Differing uint64  `json:"differing"` // nodes with a different replica
	Diverged  uint64  `json:"diverged"`  // snapshots that were set aside
	Durable   *bool   `json:"durable"`
	Bytes     *uint64 `json:"bytes"`
	Commit    *uint64 `json:"commit_us"`
	Lag       *uint64 `json:"lag"`
	Lease     *uint64 `json:"lease_ms"`
	Budget    *Budget `json:"budget,omitempty"`
}

// readComponents lists those that need attention first, because the tables are cut off.
func (c *Cluster) readComponents() {
	for _, n := range c.Nodes {
		for key := range n.keys {
			rest, isComponent := strings.CutPrefix(key, componentPrefix)
			if name, ok := strings.CutSuffix(rest, ".state"); isComponent && ok {
				c.Components = append(c.Components, n.component(name))
			}
		}
	}
	order := func(x *Component) int {
		if x.State == "running" && x.Differing == 0 {
			return 1
		}
		return 0
	}
	slices.SortFunc(c.Components, func(a, b Component) int {
		return cmp.Or(order(&a)-order(&b), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
}

func (n *Node) component(name string) Component {
	text := func(field string) string { return n.keys[componentPrefix+name+"."+field] }
	optional := func(field string) *uint64 {
		if value, err := strconv.ParseUint(text(field), 10, 64); err == nil {
			return &value
		}
		return nil
	}
	x := Component{
		Name: name, Node: n.ID, State: text("state"), Failure: text("failure"), Restarts: number(text("restarts")), Differing: number(text("differing")),
		Bytes: optional("bytes"), Commit: optional("commit_us"), Lag: optional("lag"), Lease: optional("lease_ms"), Diverged: number(text("diverged")),
	}
	if optional("quota") != nil {
		x.Budget = &Budget{
			Keys: number(text("keys")), KeyLimit: number(text("key_limit")), Used: number(text("used")), Quota: number(text("quota")),
			DiskFree: number(text("disk_free")), DiskFull: text("disk_full") == "1",
		}
	}
	if durable := text("durable") != "0"; text("durable") != "" {
		x.Durable = &durable
	}
	return x
}

func (c *Cluster) checkComponents(add adder) {
	for _, x := range c.Components {
		name := printable(x.Name)
		if x.Failure != "" {
			nodes := c.nodesWith(x.Name, func(o *Component) bool { return o.Failure == x.Failure })
			add("service-failed", []uint32{x.Node}, fmt.Sprintf("service %s on %s %s", name, c.names(nodes), printable(x.Failure)),
				"Its clients there are not served.", failureAdvice(name, x.Failure))
		}
		c.checkBudget(&x, add)
		if x.Diverged > 0 {
			add("history-diverged", []uint32{x.Node}, fmt.Sprintf("service %s on %s has set a diverged state aside", name, c.name(x.Node)),
				"The service continues without changes that this node had applied.",
				"Examine diverged-*.snapshot in its directory below services/ with corosyncctl snapshot inspect, and then move the file away.")
		}
		// With one deviating replica, all others report a difference too, but only from one node.
		if x.Differing > 0 && len(c.nodesWith(x.Name, func(o *Component) bool { return o.Differing > x.Differing })) == 0 {
			nodes := c.nodesWith(x.Name, func(o *Component) bool { return o.Differing == x.Differing })
			add("replicas-differ", []uint32{x.Node}, fmt.Sprintf("service %s has a different state on %s", name, c.names(nodes)),
				"All nodes have applied the same changes, so the service is not deterministic, or memory is damaged. Results depend on the node.",
				"Fix the service. Then, on each node with a wrong state, unload it, move its directory below services/ away, and load it again.")
		}
	}
}

// failureAdvice suggests another executable only if the failure does not point to the host.
func failureAdvice(service, failure string) string {
	const log = "The corosync log has its standard error."
	mentions := func(errnos ...syscall.Errno) bool {
		return slices.ContainsFunc(errnos, func(e syscall.Errno) bool { return strings.Contains(failure, e.Error()) })
	}
	switch {
	case mentions(syscall.ENOSPC, syscall.EDQUOT):
		return "Free space on the file system that the service writes to. " + log
	case mentions(syscall.EROFS, syscall.EIO):
		return "Check the disk and the mount of the state directory. " + log
	case mentions(syscall.EMFILE, syscall.ENOMEM):
		return "Check the node's memory and the resource limits of corosync.service. " + log
	}
	return log + " If the executable is at fault, use corosyncctl service replace " + service + " FILE."
}

func (c *Cluster) nodesWith(name string, matches func(*Component) bool) (nodes []uint32) {
	for i := range c.Components {
		if x := &c.Components[i]; x.Name == name && matches(x) {
			nodes = append(nodes, x.Node)
		}
	}
	return nodes
}

func (c *Cluster) componentsTable(w io.Writer) {
	cell := func(format string, n *uint64, unit float64) string {
		if n == nil {
			return "-"
		}
		return fmt.Sprintf(format, float64(*n)/unit)
	}
	heads := []string{"SERVICE", "NODE", "STATE", "RESTARTS", "DURABLE", "BYTES", "COMMIT", "LAG", "LEASE"}
	show(c, w, c.Components, heads, func(x Component) []string {
		durable := "-"
		if x.Durable != nil {
			durable = map[bool]string{true: "yes", false: "no"}[*x.Durable]
		}
		return []string{x.Name, c.name(x.Node), x.State, fmt.Sprint(x.Restarts), durable,
			cell("%.0f", x.Bytes, 1), cell("%.1f ms", x.Commit, 1000), cell("%.0f", x.Lag, 1), cell("%.0f s", x.Lease, 1000)}
	})
}
