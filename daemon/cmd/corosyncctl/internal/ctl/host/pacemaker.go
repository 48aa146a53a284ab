package host

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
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

// RemoveFromPacemaker deletes a node from Pacemaker's caches and configuration, and repeats that until it is gone.
//
// In Pacemaker 2.0.5 to 2.1.6, crm_node disconnects without waiting for the controller, and libqb drops the unread
// requests of a closed connection. The controller would restore the node from its cache, and might fence it. So the
// connection is kept open until the controller has purged the node.
func RemoveFromPacemaker(ctx context.Context, name string) (err error) {
	const timeout = time.Minute
	ctx, cancel := context.WithTimeout(ctx, 2*timeout)
	defer cancel()
	purged := func() bool {
		var list string
		list, err = run(ctx, "crm_node", "--list") // ID NAME STATE
		return err == nil && !strings.Contains(list+" ", " "+name+" ")
	}
	linger := func() { Await(ctx, timeout/6, purged) }
	gone := Await(ctx, timeout, func() bool {
		_, err = runLingering(ctx, linger, "crm_node", "--force", "--remove="+name)
		return err == nil && purged()
	})
	if !gone && err == nil {
		return errors.New("its controller has not purged the node")
	}
	return err
}
