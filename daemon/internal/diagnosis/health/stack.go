package health

import (
	"cmp"
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// stack describes the software on this host that acts on membership and quorum. It decides which remedies are safe.
type stack struct {
	proxmox bool
	// sbdTimeout is 0 unless sbd is in use without a disk. With one, sbd keeps feeding the watchdog while it can read the disk.
	sbdTimeout time.Duration
	sbdFile    string
	sbdRuns    bool
	pacemaker  cib
	// serviceDevice says that fence.conf has a device, and otherDevice that dlm_controld or CMAN has one.
	serviceDevice, otherDevice bool
}

var (
	sbdDisk    = regexp.MustCompile(`(?m)^\s*(SBD_DEVICE=["' ]*/|SBD_OPTS=.*-d\s*/)`)
	deviceLine = regexp.MustCompile(`(?m)^\s*(device|fence_all|<fencedevice)\b`)
)

// powerlessAgents cannot stop a live node.
var powerlessAgents = []string{"fence_watchdog", "fence_kdump", "fence_heuristics_ping", "fence_dummy", "null"}

// readStack examines the files under root. previous saves parsing an unchanged CIB.
func readStack(root string, previous cib) stack {
	matches := func(file string, pattern *regexp.Regexp) bool {
		text, err := os.ReadFile(filepath.Join(root, file))
		return err == nil && pattern.Match(text)
	}
	// Any access to /etc/pve itself goes to pmxcfs, which may be waiting for this daemon.
	etc, _ := os.ReadDir(filepath.Join(root, "etc"))
	s := stack{
		proxmox:       slices.ContainsFunc(etc, func(e os.DirEntry) bool { return e.Name() == "pve" }),
		pacemaker:     readCIB(filepath.Join(root, "var/lib/pacemaker/cib/cib.xml"), previous),
		serviceDevice: matches("etc/corosync/fence.conf", deviceLine),
		otherDevice:   matches("etc/dlm/dlm.conf", deviceLine) || matches("etc/cluster/cluster.conf", deviceLine),
	}
	timeout, file := watchdog(root)
	if s.sbdRuns = timeout != 0; s.sbdRuns && !matches(file, sbdDisk) {
		s.sbdTimeout, s.sbdFile = timeout, file
	}
	return s
}

// fencingGap says why nothing stops one of two quorate partitions. It is empty if a fence device does.
func (s *stack) fencingGap(fenceService bool) string {
	switch {
	case s.proxmox:
		return "Proxmox VE fences only a node that has lost quorum"
	case s.sbdTimeout != 0:
		return "sbd without a disk cannot choose between two quorate partitions"
	case (s.pacemaker.device || s.pacemaker.sbdDevice && s.sbdRuns) && !s.pacemaker.disabled:
		return ""
	case s.pacemaker.resources: // it waits for no other fencer
		return "Pacemaker has no fence device, or its fencing is disabled"
	case fenceService && s.serviceDevice || s.otherDevice:
		return ""
	}
	return "no fence device was found"
}

// cib is the part of Pacemaker's configuration that concerns fencing.
type cib struct {
	modified            time.Time
	resources, disabled bool
	// sbdDevice works only while sbd runs, and device is any other.
	device, sbdDevice bool
	// takeover is stonith-watchdog-timeout. A negative one stands for twice the timeout of sbd.
	takeover time.Duration
	// policy is no-quorum-policy, and version is that of the Pacemaker that applies it.
	policy, version string
	// agent is set within a resource that can stop a live node, unless that resource is disabled.
	agent string
}

// selfFences reports whether a node resets itself as soon as it loses quorum. Before 3.0, Pacemaker may ignore the value "fence".
func (c *cib) selfFences() bool {
	return c.policy == "suicide" || c.policy == "fence" && !strings.HasPrefix(c.version, "1.") && !strings.HasPrefix(c.version, "2.")
}

func readCIB(path string, previous cib) (c cib) {
	f, err := os.Open(path)
	if err != nil {
		return c
	}
	defer func() { _ = f.Close() }()
	if info, err := f.Stat(); err == nil {
		if c.modified = info.ModTime(); c.modified.Equal(previous.modified) {
			return previous
		}
	}
	for decoder := xml.NewDecoder(f); ; {
		token, err := decoder.RawToken()
		if err != nil {
			return c
		}
		switch element := token.(type) {
		case xml.StartElement:
			c.add(element)
		case xml.EndElement:
			if name := element.Name.Local; name == "primitive" || name == "template" {
				sbd := c.agent == "fence_sbd" || c.agent == "external/sbd"
				c.device, c.sbdDevice, c.agent = c.device || c.agent != "" && !sbd, c.sbdDevice || sbd, ""
			}
		}
	}
}

func (c *cib) add(element xml.StartElement) {
	attr := map[string]string{}
	for _, a := range element.Attr {
		attr[a.Name.Local] = strings.ToLower(a.Value)
	}
	switch cmp.Or(attr["name"], element.Name.Local) {
	case "primitive", "template":
		c.resources = true
		if attr["class"] == "stonith" && !slices.Contains(powerlessAgents, attr["type"]) {
			c.agent = attr["type"]
		}
	case "target-role":
		if attr["value"] == "stopped" {
			c.agent = ""
		}
	case "stonith-watchdog-timeout", "fencing-watchdog-timeout":
		c.takeover = pacemakerDuration(attr["value"])
	case "no-quorum-policy":
		c.policy = attr["value"]
	case "dc-version":
		c.version = attr["value"]
	case "stonith-enabled", "fencing-enabled":
		c.disabled = c.disabled || slices.Contains([]string{"false", "no", "n", "off", "0"}, attr["value"])
	}
}

// pacemakerDuration reads a number with an optional unit, which defaults to seconds. It returns 0 for anything else.
func pacemakerDuration(text string) time.Duration {
	text = strings.NewReplacer(" ", "", "sec", "s", "min", "m", "hr", "h").Replace(text)
	d, err := time.ParseDuration(text)
	if err != nil {
		d, _ = time.ParseDuration(text + "s")
	}
	return d
}
