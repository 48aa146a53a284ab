package exporter

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"

func (r *reading) readUpgrade() error {
	keys := map[string]string{}
	for _, key := range []string{upgrade.KeyPending, upgrade.KeyStatus} {
		value, found, err := optional[string](r, key)
		if err != nil {
			return err
		}
		if found {
			keys[key] = value
		}
	}
	r.addBool(upgradePending, len(upgrade.Pending(keys)) > 0)
	return nil
}
