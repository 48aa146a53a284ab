package fencer

import (
	"context"
	"time"

	"github.com/corosync-go/corosync/lcr/fencecore"
	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// agentFunc is the handle of an agent.
type agentFunc = func(ctx context.Context, absent time.Duration) error

// policyOf translates the result of device.Load.
func policyOf(config device.Config, loadErr error, nodes []ipcmsg.NamedNode) fencecore.Policy {
	preferred, _ := device.Resolve(config.Prefer, nodes) // an unlisted node is reported as a mismatch
	return fencecore.Policy{
		Err: loadErr, Delay: config.Delay, StartupDelay: config.StartupDelay, RetryInterval: config.RetryInterval, Preferred: preferred.ID,
		Agents: func(target ipcmsg.NamedNode) ([]fencecore.Agent, error) { return agentsOf(config, target, nodes) },
	}
}

func agentsOf(config device.Config, target ipcmsg.NamedNode, nodes []ipcmsg.NamedNode) (agents []fencecore.Agent, err error) {
	if config.Delegates() {
		run := func(ctx context.Context, absent time.Duration) error {
			return config.Delegate(ctx, target, time.Now().Add(-absent))
		}
		return []fencecore.Agent{{Name: "Pacemaker", Delegated: true, Handle: run}}, nil
	}
	devices, err := config.DevicesOf(target, nodes)
	for _, d := range devices {
		run := func(ctx context.Context, _ time.Duration) error { return d.Run(ctx, config.Action, target) }
		agents = append(agents, fencecore.Agent{Name: d.String(), Retries: d.Retries, Handle: run})
	}
	return agents, err
}
