//go:build linux

package labcmd

import (
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// Pacemaker is that of the distribution: nothing here knows more of it than its users do.

// pacemakerPatience bounds its start. An election alone may take 20 s.
const pacemakerPatience = 2 * time.Minute

// pacemakerLacks says why Pacemaker cannot run in this lab; empty if it can.
func pacemakerLacks() string {
	for _, p := range []string{"pacemakerd", "crm_mon", "crm_attribute"} {
		if _, err := exec.LookPath(p); err != nil {
			return p + " is not installed (Debian: pacemaker)"
		}
	}
	// In the user namespace of an ordinary user there is one user.
	if ids, err := os.ReadFile("/proc/self/uid_map"); err != nil || !strings.Contains(string(ids), "4294967295") {
		return "the hacluster user is not available in a user namespace; run as root"
	}
	return ""
}

// startPacemaker starts it where the daemon runs, and waits until it is online there.
func (l *lab) startPacemaker(say printf) error {
	began := time.Now()
	nodes, err := l.runningNodes()
	if err != nil {
		return nil // only the witness was started
	}
	for _, n := range nodes {
		if _, err := n.Try("pidof", "pacemakerd"); err != nil {
			cmd := n.Command("sh", "-c", "PCMK_logfacility=none PCMK_logfile=/var/log/pacemaker/pacemaker.log exec pacemakerd >>/var/log/pacemakerd.out 2>&1")
			if err := cmd.Start(); err != nil {
				return fmt.Errorf("node %d: pacemakerd: %w", n.ID, err)
			}
			go func() { _ = cmd.Wait() }()
		}
	}
	var on []string
	err = l.eventually(pacemakerPatience, func() error {
		for _, n := range nodes {
			m, err := n.monitor()
			if err != nil {
				return err
			}
			if on = m.online(); !slices.Contains(on, n.Name) || m.DC.Name == "" {
				return fmt.Errorf("pacemaker is online on %q, DC %q", on, m.DC.Name)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	// Resources start only with fencing, or when it is switched off. Nothing can be fenced here.
	if out, err := nodes[0].Try("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "false"); err != nil {
		return fmt.Errorf("crm_attribute: %w %s", err, out)
	}
	say("Pacemaker is online on %s after %s, without fencing", strings.Join(on, " "), seconds(time.Since(began)))
	return nil
}

// stopPacemaker ends it in order. It would end with the daemon too, but as a failure.
func (n *node) stopPacemaker() error {
	_, err := n.TryTimeout(pacemakerPatience, "", "sh", "-c",
		"pid=$(pidof pacemakerd) || exit 0; kill -TERM $pid; while kill -0 $pid 2>&-; do sleep 0.05; done")
	return err
}

// monitor is what crm_mon says, as far as it matters here.
type monitor struct {
	DC struct {
		Name string `xml:"name,attr"`
	} `xml:"summary>current_dc"`
	Nodes []struct {
		Name    string `xml:"name,attr"`
		Online  bool   `xml:"online,attr"`
		Pending bool   `xml:"pending,attr"`
	} `xml:"nodes>node"`
}

func (n *node) monitor() (m monitor, err error) {
	out, err := n.Try("crm_mon", "-1", "--output-as=xml")
	if err != nil {
		return m, fmt.Errorf("node %d: crm_mon: %w %s", n.ID, err, strings.TrimSpace(out))
	}
	return m, xml.Unmarshal([]byte(out[max(0, strings.Index(out, "<")):]), &m) // warnings may precede it
}

func (m *monitor) online() (names []string) {
	for _, n := range m.Nodes {
		if n.Online && !n.Pending {
			names = append(names, n.Name)
		}
	}
	return names
}

// pacemaker is the line of the status, as the first running node sees it.
func (l *lab) pacemaker() string {
	nodes, err := l.runningNodes()
	if err != nil {
		return "Pacemaker: no node is running"
	}
	m, err := nodes[0].monitor()
	if err != nil {
		return "Pacemaker: " + err.Error()
	}
	return fmt.Sprintf("Pacemaker: online on %s, DC %s (reported by node %d)", strings.Join(m.online(), " "), m.DC.Name, nodes[0].ID)
}
