package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

// runWitnessTask is api.WitnessCommand.
func (s *session) runWitnessTask(ctx context.Context) int {
	ctx, cancel := context.WithTimeout(ctx, api.WitnessTimeout)
	defer cancel()
	var (
		task    api.WitnessTask
		r       api.WitnessReport
		release func()
	)
	err := json.NewDecoder(s.stdin).Decode(&task)
	if err == nil { // after a live upgrade, a task of the previous daemon may still run
		host.Await(ctx, api.WitnessTimeout, func() bool {
			release, err = host.Lock(runDir+"/witness", unix.F_WRLCK)
			return !errors.Is(err, unix.EAGAIN)
		})
	}
	if err == nil {
		defer release()
		r.Expires, err = performTask(ctx, &task)
	}
	if err != nil {
		r.Error = err.Error()
	}
	if json.NewEncoder(s.stdout).Encode(r) != nil {
		return exitFailure
	}
	return exitOK
}

func performTask(ctx context.Context, t *api.WitnessTask) (expires time.Time, err error) {
	w := witnessOf(t.Text)
	switch t.Action {
	case api.WitnessCheck:
		if err = qdevice.CheckNode(); err == nil && t.Address != "" {
			err = qdevice.Probe(ctx, t.Address)
		}
	case api.WitnessInstall:
		if t.Certificate == nil || w.Voting || w.ID != qdevice.ID(t.Certificate.CA) {
			return expires, errWitnessChanged
		}
		if err = qdevice.Stop(ctx); err == nil {
			err = qdevice.Install(ctx, t.Certificate, true, new(nodestate.Backup))
		}
	case api.WitnessForget:
		if w.Voting || w.Managed {
			return expires, errWitnessChanged
		}
		err = qdevice.Forget(ctx)
	case api.WitnessFollow:
		return follow(ctx, t.Text)
	case api.WitnessPing:
	default:
		err = fmt.Errorf("corosyncctl does not know the action %q; upgrade it", t.Action)
	}
	return expires, err
}

// follow makes this node match its configuration. It only inspects a device that other tools have set up.
func follow(ctx context.Context, text []byte) (expires time.Time, err error) {
	w := witnessOf(text)
	if !w.Managed && !w.Voting {
		if nodestate.Exists(api.WitnessMark) {
			err = qdevice.Forget(ctx)
		}
		return expires, err
	}
	installed, err := qdevice.Inspect(ctx)
	switch name := value(text, clusterNameKey); {
	case !w.Managed && !w.usesTLS(text):
		return expires, nil
	case !w.Managed: // the database may be elsewhere
		return installed.Expires, nil
	case errors.Is(err, qdevice.ErrNoCertificate):
	case err != nil: // a running corosync-qdevice has read it before
		return expires, cmp.Or(qdevice.CheckNode(), err)
	case installed.ID != w.ID:
		err = errors.New("this node has the certificate of another witness")
	case !strings.EqualFold(installed.Cluster, name):
		return installed.Expires, fmt.Errorf("this node's certificate is for the cluster %q, not for %q", installed.Cluster, name)
	case value(text, api.DeviceModelKey) != "":
		if err = qdevice.CheckNode(); err == nil {
			err = qdevice.Start(ctx, w.Host, w.Port, value(text, algorithmKey))
		}
		return installed.Expires, err
	}
	// A node that has missed a replacement must not keep the vote of the former witness.
	return installed.Expires, errors.Join(err, qdevice.Stop(ctx))
}
