package cfgtool

import (
	"context"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"
)

const (
	// keyReplace names the new executable, and "yes" the installed one.
	keyReplace = upgrade.Prefix + "program"
	keyForce   = upgrade.Prefix + "force"
	statusBusy = "failed: a replacement is under way"
)

// replace has the daemon replaced by a program, or by the installed one, and waits for the end of that. The connection goes on in the
// new process. A word that is no path names a service.
func (r *run) replace(ctx context.Context) int {
	program := "yes"
	if len(r.operands) > 0 {
		if !strings.Contains(r.operands[0], "/") {
			return r.component("replace")(ctx)
		}
		program = absolute(r.operands[0])
	}
	var daemon, services string
	progress := func(key, status string) bool {
		switch {
		case key == upgrade.KeyStatus && status == statusBusy && daemon != "": // the response to another client
		case key == upgrade.KeyStatus && !final(daemon):
			daemon = status
			r.say(status)
		case key == upgrade.KeyServices && daemon != "":
			services = status
		}
		// A daemon that upgrades its services announces that before its own result.
		return failed(daemon) || final(daemon) && (services == "" || final(services))
	}
	code := r.withMap(ctx, func(keys *cmap.Client) error {
		_ = keys.Delete(ctx, keyForce) // may be left from an interrupted call
		if r.force {
			if err := keys.Set(ctx, keyForce, cmap.Of("yes")); err != nil {
				return err
			}
			defer func() { _ = keys.Delete(ctx, keyForce) }()
		}
		return send(ctx, keys, keyReplace, program, upgrade.Prefix, progress)
	})
	if reason, ok := strings.CutPrefix(services, "failed: "); ok {
		r.say("failed: service " + reason)
		code = tool.Failure
	}
	if failed(daemon) {
		r.explainPath(program)
		code = tool.Failure
	}
	return code
}
