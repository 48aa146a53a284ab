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
	pacemaker  cib
	// serviceDevice says that fence.conf has a device, and otherDevice that dlm_controld or CMAN has one.
	serviceDevice, otherDevice bool
}

var (
	sbdDisk    = regexp.MustCompile(`(?m)^\s*(SBD_DEVICE=["' ]*/|SBD_OPTS=.*-d\s*/)`)
	deviceLine = regexp.MustCompile(`(?m)^\s*(device|fence_all|<fencedevice)\b`)
)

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
	if timeout, file := watchdog(root); timeout != 0 && !matches(file, sbdDisk) {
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
	case s.pacemaker.device && !s.pacemaker.disabled:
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
	modified                    time.Time
	resources, device, disabled bool
}

func readCIB(path string, previous cib) (c cib) {
	f, err := os.Open(path)
	if err != nil {
		return c
	}
	defer f.Close()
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
		if element, ok := token.(xml.StartElement); ok {
			c.add(element)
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
		c.device = c.device || attr["class"] == "stonith" && attr["type"] != "fence_watchdog"
	case "stonith-enabled", "fencing-enabled":
		c.disabled = c.disabled || slices.Contains([]string{"false", "no", "n", "off", "0"}, attr["value"])
	}
}
