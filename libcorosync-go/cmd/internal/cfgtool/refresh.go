package cfgtool

import (
	"context"
	"errors"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"
)

const (
	keyCheckConfig  = upgrade.Prefix + "check_config"
	keyConfigStatus = upgrade.Prefix + "config_status"
)

// refresh is the reload action of a service manager. The upgrade comes first, because the file may
// need the new version. The second step runs even if the first fails.
func (r *run) refresh(ctx context.Context) int {
	if len(r.operands) > 0 {
		r.Errorf("--refresh takes no arguments\n")
		return tool.Failure
	}
	if !r.JSON {
		r.Stderr = r.Stdout // corosync.service discards standard error
	}
	upgraded, reloaded := r.replace(ctx), r.reloadIfChanged(ctx)
	if upgraded != tool.Success || reloaded != tool.Success {
		return tool.Failure
	}
	return tool.Success
}

// reloadIfChanged involves the other nodes only if the local file is valid and has changed.
func (r *run) reloadIfChanged(ctx context.Context) int {
	var result string
	code := r.withMap(ctx, func(keys *cmap.Client) error {
		err := send(ctx, keys, keyCheckConfig, "yes", keyConfigStatus, func(_, status string) bool {
			result = status
			return final(status)
		})
		if errors.Is(err, errUnsupported) { // an older daemon has no dry run
			result = "done: changed"
			return nil
		}
		return err
	})
	if code != tool.Success {
		return code
	}
	if reason, refused := strings.CutPrefix(result, "failed: "); refused {
		r.say("failed: the configuration was refused: " + reason)
		return tool.Failure
	}
	verdict, needRestart, _ := strings.Cut(strings.TrimPrefix(result, "done: "), " ")
	if needRestart != "" {
		r.say("warning: these changes need a restart: " + needRestart)
		r.printed = append(r.printed, "these changes need a restart: "+needRestart)
	}
	if verdict == "unchanged" {
		r.say("The configuration needs no reload")
		return tool.Success
	}
	return r.reload(ctx)
}
