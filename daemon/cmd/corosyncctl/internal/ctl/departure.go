package ctl

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// settleTime lets the statistics of a node that has just joined, and a fencing action in progress, arrive.
const settleTime = "4s"

// departureRisks asks what ok-to-stop asks, for nodes that leave for good.
func (s *session) departureRisks(ctx context.Context, nodes []uint32) ([]api.Finding, error) {
	if len(nodes) == 0 {
		return nil, nil
	}
	args := []string{"--ok-to-stop", "--for-good", "--json"}
	if !s.force && len(s.accepted) == 0 {
		args = append(args, "--wait", settleTime)
	}
	for _, id := range nodes {
		args = append(args, fmt.Sprint("--node=", id))
	}
	out, err := askStatus(ctx, args)
	var verdict struct{ Risks *[]api.Finding }
	switch {
	case json.Unmarshal(out, &verdict) == nil && verdict.Risks != nil:
		if unknown := without(*verdict.Risks, api.Risks...); len(unknown) > 0 && !s.force {
			return nil, fail(api.Busy, "cannot check whether the node can go: %s", describe(unknown))
		}
		return *verdict.Risks, nil
	case s.force && ctx.Err() == nil:
		return nil, nil
	}
	return nil, fmt.Errorf("cannot check whether the node can go: %w", err)
}

func askStatus(ctx context.Context, args []string) ([]byte, error) {
	var complaint strings.Builder
	cmd := exec.CommandContext(ctx, host.Program("corosync-status"), args...)
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("corosync-status: %w\n%s", err, &complaint)
	}
	return out, err
}
