package assess

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// addedService is a service whose section is new or has changed.
type addedService struct {
	name string
	err  error // why this machine cannot run it
}

// CheckServices tests the services that a file adds to base, for [Assess]. The others are left alone, so that a broken one
// does not block the change that removes it, or any other.
func (m Machine) CheckServices(base, file *File) {
	for _, s := range file.services {
		if m.CheckService != nil && !slices.Contains(base.services, s) {
			file.added = append(file.added, addedService{s.Name, m.CheckService(s)})
		}
	}
}

// serviceErrors names the node, because the coordinator does not if all members report the same text.
func (a *assessor) serviceErrors() (errs []error) {
	for _, s := range a.file.added {
		if a.AddedServices = append(a.AddedServices, s.name); s.err != nil {
			errs = append(errs, fmt.Errorf("%s cannot run the service %s: %w", Name(a.running, a.running.NodeID), s.name, s.err))
		}
	}
	return errs
}

// servicesWithoutQuorum judges by the running provider, because a new one needs a restart, and the service starts at once.
func (a *assessor) servicesWithoutQuorum() {
	if a.running.Quorum.Provider != "" || len(a.Next.Nodes) == 1 {
		return
	}
	for _, name := range a.AddedServices {
		a.risk(api.RiskSplitBrain, "without a quorum provider, the service %s would continue in every partition, and lose acknowledged changes "+
			"or give a lock two owners; first set quorum.provider to %s, and restart all nodes", name, config.Votequorum)
	}
}

func (a *assessor) stoppedLocks() {
	isLocks := func(s servicefile.Service) bool { return s.Name == ipcmsg.LockService }
	if slices.ContainsFunc(a.base.services, isLocks) && !slices.ContainsFunc(a.file.services, isLocks) {
		a.risk(api.RiskJobs, "the lock service would stop, which ends all locks, elections and commands under 'corosyncctl lock'")
	}
}
