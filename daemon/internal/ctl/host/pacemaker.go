package host

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/nodestate"
)

const pacemakerUnit = "pacemaker.service"

// PacemakerHasResources reports whether Pacemaker's stored configuration defines any.
func PacemakerHasResources() bool {
	cib, _ := os.ReadFile(nodestate.CIBDir + "/cib.xml")
	return bytes.Contains(cib, []byte("<primitive")) || bytes.Contains(cib, []byte("<bundle"))
}

// CheckPacemaker returns an error if Stop would take the daemon away from a running Pacemaker.
func (s *Services) CheckPacemaker() error {
	if nodestate.PacemakerRunning() && (!s.Systemd || !slices.Contains(s.active, pacemakerUnit)) {
		return errors.New("corosync must restart, but Pacemaker is running and is not an active systemd unit; stop Pacemaker first")
	}
	return nil
}

// RemoveFromPacemaker deletes a node from Pacemaker's caches and configuration. It repeats that until the node is gone,
// because the controller silently drops the request during an election, and later restores the node.
func RemoveFromPacemaker(ctx context.Context, name string) (err error) {
	const timeout, pause = time.Minute, time.Second
	ctx, cancel := context.WithTimeout(ctx, 2*timeout)
	defer cancel()
	gone := Await(ctx, timeout, func() bool {
		if _, err = run(ctx, "crm_node", "--force", "--remove="+name); err != nil {
			return false
		}
		time.Sleep(pause)
		var list string
		list, err = run(ctx, "crm_node", "--list") // ID NAME STATE
		return err == nil && !strings.Contains(list+" ", " "+name+" ")
	})
	if !gone && err == nil {
		return errors.New("its controller has not purged the node")
	}
	return err
}
