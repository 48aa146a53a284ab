//go:build linux

package netns

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

// Status is what corosync-quorumtool -s says.
type Status struct {
	RingID  string // "1.d": representative, ring sequence in hexadecimal
	Members []int  // node ids, ascending
	Quorate bool
	Fields  map[string]string // all "Key: value" lines
	Text    string
}

var memberLine = regexp.MustCompile(`^\s+(\d+)\s+(\d+)\s`)

// ParseStatus reads the output of corosync-quorumtool -s.
func ParseStatus(out string) (Status, error) {
	st := Status{Fields: map[string]string{}, Text: out}
	members := false
	for line := range strings.SplitSeq(out, "\n") {
		switch {
		case strings.HasPrefix(line, "Membership information"):
			members = true
		case members:
			if m := memberLine.FindStringSubmatch(line); m != nil {
				id, err := strconv.Atoi(m[1])
				if err != nil {
					return st, fmt.Errorf("member line %q: %w", line, err)
				}
				if id != 0 { // 0 is the line of the quorum device
					st.Members = append(st.Members, id)
				}
			}
		default:
			if k, v, ok := strings.Cut(line, ":"); ok {
				st.Fields[k] = strings.TrimSpace(v)
			}
		}
	}
	if st.Fields["Ring ID"] == "" {
		return st, fmt.Errorf("no ring in %q", out)
	}
	slices.Sort(st.Members)
	st.RingID = st.Fields["Ring ID"]
	st.Quorate = st.Fields["Quorate"] == "Yes"
	return st, nil
}

// Status asks the node's daemon. An error means that it does not answer (yet).
func (n *Node) Status() (Status, error) {
	out, err := n.TryTimeout(5*time.Second, "", n.c.tool("corosync-quorumtool"), "-s")
	// The tool's exit status tells whether the node is quorate, so the text decides.
	st, perr := ParseStatus(out)
	if perr != nil {
		if err != nil {
			return st, fmt.Errorf("%s: %v: %s", n.Name, err, strings.TrimSpace(out))
		}
		return st, fmt.Errorf("%s: %w", n.Name, perr)
	}
	return st, nil
}

// Eventually calls f until it returns nil, and fails the test with f's last
// error after d.
func (c *Cluster) Eventually(d time.Duration, f func() error) {
	c.t.Helper()
	await.Eventually(c.t, d, f)
}

// WaitRing waits until the given nodes, or all, report one ring with exactly
// them as members, and returns its id.
func (c *Cluster) WaitRing(d time.Duration, ids ...int) string {
	c.t.Helper()
	if len(ids) == 0 {
		for _, n := range c.Nodes {
			ids = append(ids, n.ID)
		}
	}
	want := slices.Clone(ids)
	slices.Sort(want)
	var ring string
	announcement := fmt.Sprintf("Members[%d]: %s\n", len(want), strings.Trim(fmt.Sprint(want), "[]"))
	start := time.Now()
	queried := start
	c.EventuallyLogged(d, func() error {
		// A query is expensive, so it waits for the log lines, if the nodes write any.
		if time.Since(queried) < 2*time.Second && time.Since(start) < d && slices.ContainsFunc(c.pick(want), func(n *Node) bool {
			log := n.ReadLog()
			last := strings.LastIndex(log, "Members[")
			return last >= 0 && !strings.HasPrefix(log[last:], announcement)
		}) {
			return errors.New("the ring has not been logged")
		}
		ring, queried = "", time.Now()
		for _, id := range want {
			n := c.Node(id)
			if n.proc != nil && !n.proc.Running() {
				code, _ := n.proc.Wait(time.Second)
				if name := knownEnd(n, code); name != "" {
					n.Start()
					return fmt.Errorf("%s: daemon has ended (%s), and was started again", n.Name, name)
				}
				c.t.Fatalf("%s: daemon has ended (%d): %s", n.Name, code, tail(n.proc.Log, 5))
			}
			st, err := n.Status()
			if err != nil {
				return err
			}
			if !slices.Equal(st.Members, want) {
				return fmt.Errorf("%s sees members %v in ring %s, wanted %v", n.Name, st.Members, st.RingID, want)
			}
			if ring != "" && ring != st.RingID {
				return fmt.Errorf("%s is in ring %s, others in %s", n.Name, st.RingID, ring)
			}
			ring = st.RingID
		}
		return nil
	})
	c.logf("ring %s of %v", ring, want)
	return ring
}

// WaitQuorate waits until the nodes, or all, report the given quorum state.
func (c *Cluster) WaitQuorate(d time.Duration, quorate bool, ids ...int) {
	c.t.Helper()
	c.EventuallyLogged(d, func() error {
		for _, n := range c.pick(ids) {
			st, err := n.Status()
			if err != nil {
				return err
			}
			if st.Quorate != quorate {
				return fmt.Errorf("%s: quorate is %v, wanted %v", n.Name, st.Quorate, quorate)
			}
		}
		return nil
	})
}

// UpAndFormed starts all daemons and waits for the ring of all.
func (c *Cluster) UpAndFormed(d time.Duration) string {
	c.t.Helper()
	c.Start()
	return c.WaitRing(d)
}
