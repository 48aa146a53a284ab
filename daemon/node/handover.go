package node

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

// A node can go on in another process, while its ring and its clients do not notice:
//
//	old process                                  new process
//	HandSettings, in any turn                    Settings: log, priority, memory
//	Hand, at the end of a turn: it stands still  Settings, New, Hand in place of Start
//	ends, or goes on if the new one fails        runs
//
// Each part saves and restores itself in the same function; see package handover.

// HandSettings saves the configuration and the map.
func (n *Node) HandSettings(s *handover.State) {
	n.config.Hand(s, nil)
	s.In("map", n.db.Hand)
}

// Settings restores what HandSettings has saved. New needs it.
func Settings(s *handover.State, env config.Env) (*config.Config, *icmap.Map, error) {
	c, db := new(config.Config), icmap.New()
	db.ProtectDaemonKeys()
	c.Hand(s, env)
	s.In("map", db.Hand)
	c.Inherit(db)
	return c, db, s.Err()
}

// Hand saves the node between two turns of its loop, or restores it in place of Start. An error that is handover.ErrLater passes by
// itself.
func (n *Node) Hand(s *handover.State) {
	if s.Saving() && (n.exiting || n.reloads > 0 || n.logWork.busy) {
		s.Later("a shutdown or reload is in progress")
		return
	}
	if s.Saving() && len(n.dumpWaiters) > 0 {
		s.Later("the blackbox is being written")
		return
	}
	if s.Saving() && !n.driver.SuspendShortcuts() {
		s.Later("the ring has not yet suspended its token shortcuts")
		return
	}
	if s.Saving() && n.configSync != nil && !n.configSync.Release() {
		s.Later("a configuration change is in progress")
		return
	}
	if s.Saving() && !n.releaseDiagnosis() {
		s.Later("the incident history is being written")
		return
	}
	if h, ok := n.env.Net.(interface{ Hand(*handover.State) }); ok {
		s.In("network", h.Hand)
	}
	if n.ipc != nil {
		s.In("doors", n.ipc.HandDoors)
	}
	if !s.Saving() {
		if err := n.reopen(); err != nil {
			s.Fail(err)
			return
		}
		// The engines have published their keys as at a start.
		s.In("map", n.db.Hand)
	}
	if n.ipc != nil {
		s.In("clients", n.ipc.Hand)
	}
	s.In("services", func(s *handover.State) { n.router.Hand(s, n.clients) })
	n.configureRelay()
	n.configureCrashNotification()
	s.In("totem", n.driver.Hand)
	s.In("stats", n.stats.Hand)
	s.Value("delivered", &n.delivered)
	s.In("services", func(s *handover.State) {
		s.Require(n.router.Ring() == n.driver.Ring() && slices.Equal(n.router.Members(), n.driver.Members()),
			"the services are on ring %v with members %v, but totem is on %v with %v",
			n.router.Ring(), n.router.Members(), n.driver.Ring(), n.driver.Members())
	})
	if s.Err() != nil {
		return
	}
	if s.Saving() {
		n.HandSettings(s) // the largest part comes last: most attempts end before, in a component that is not ready
		return
	}
	if h, ok := n.env.Net.(interface{ Forget() }); ok {
		h.Forget()
	}
	n.watch()
	n.resumeDiagnosis()
	// The log is quiet until the upgrade is committed, so tracing seems to be off.
	n.env.Turns.Next(n.driver.FollowLog)
	n.env.Turns.Next(n.router.FollowLog)
}

// reopen is the part of Start before the network.
func (n *Node) reopen() error {
	if err := n.watchKeys(); err != nil {
		return fmt.Errorf("watching the configuration map: %w", err)
	}
	if err := n.loadEngines(); err != nil {
		return err
	}
	if n.ipc != nil {
		if err := n.ipc.OpenCoroipc(coroipc.SocketName); err != nil {
			n.log.Warningf("Cannot accept corosync 1.x clients: %v", err)
		}
	}
	return nil
}

func (n *Node) clients(s *service.Loaded) []service.Conn {
	if n.ipc != nil {
		return n.ipc.Clients(s)
	}
	if n.env.Endpoints != nil {
		return n.env.Endpoints.Clients(s)
	}
	return nil
}

// LookAgain is called when the other process of a live upgrade is gone, whether or not the upgrade succeeded.
func (n *Node) LookAgain() {
	n.ipc.LookAgain()
	if n.diagnosis.recorder != nil {
		n.diagnosis.recorder.Reclaim()
	}
}
