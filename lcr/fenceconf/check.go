package fenceconf

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Check returns an error if the service would refuse the file, and otherwise what would keep it from fencing one of the nodes.
func Check(nodes []ipcmsg.NamedNode) (warnings []string, err error) {
	config, err := device.Load(device.ConfigFile)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return []string{device.ConfigFile + " was not checked, because only root can read it"}, nil
	case err != nil:
		return nil, err
	}
	if _, err := device.Find("stonith_admin"); config.Delegates(err == nil && len(config.Devices) == 0) {
		return nil, nil
	}
	warnings, tried := config.Mismatches(nodes), map[string]bool{}
	for _, d := range config.Devices {
		if _, err := device.Find(d.Agent); err != nil && !tried[d.Agent] {
			warnings = append(warnings, fmt.Sprintf("%s: line %d: %v", device.ConfigFile, d.Line(), err))
		}
		tried[d.Agent] = true
	}
	return warnings, nil
}
