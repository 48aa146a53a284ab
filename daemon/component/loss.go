package component

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

// transferable are the services that pass their coroipc clients to the next process.
var transferable = []string{"openais_clm", "openais_ckpt", "openais_evt", "openais_lck", "openais_msg", "openais_tmr"}

// controlBuffer is in the path of a file that each coroipc client shares with its server.
const controlBuffer = "/control_buffer-"

// expectedLoss returns an error if replacing p would lose state or clients. An administrator who names a service
// accepts the losses that corosync-plugin(8) documents; an automatic replacement accepts none.
//
// It inspects /proc, because a process of an earlier release cannot be asked.
func expectedLoss(name string, p *process, automatic bool) error {
	plugin := filepath.Ext(p.Program) == plugins
	transfers := !plugin && slices.Contains(transferable, name)
	if p.Service == 0 || !automatic && !transfers {
		return nil
	}
	manually := fmt.Sprintf("(to accept that, run corosyncctl service replace %s %s)", name, p.Program)
	if plugin {
		return fmt.Errorf("a corosync 1.x plug-in would lose its clients and local state %s", manually)
	}
	proc := fmt.Sprintf("/proc/%d", p.PID)
	keepsDescriptors := hasOpen(proc, controlBuffer)
	mappings, err := os.ReadFile(proc + "/maps")
	if err != nil {
		return fmt.Errorf("cannot determine whether it has clients: %w", err)
	}
	switch {
	case !transfers && hasChildren(proc):
		return fmt.Errorf("its applications would be restarted %s", manually)
	case !strings.Contains(string(mappings), controlBuffer):
		return nil
	case !transfers:
		return fmt.Errorf("its clients would be disconnected %s", manually)
	case keepsDescriptors || hasOpen(proc, controlBuffer) || canReopenMappings(): // clients come and go meanwhile
		return nil
	}
	return errors.New("the running version cannot transfer clients without CAP_CHECKPOINT_RESTORE (stop its clients and retry)")
}

// hasOpen reports whether a process has a descriptor of a file whose path contains part.
func hasOpen(proc, part string) bool {
	descriptors, _ := filepath.Glob(proc + "/fd/*")
	return slices.ContainsFunc(descriptors, func(link string) bool {
		target, _ := os.Readlink(link)
		return strings.Contains(target, part)
	})
}

// hasChildren also returns true if the kernel does not tell.
func hasChildren(proc string) bool {
	lists, _ := filepath.Glob(proc + "/task/*/children")
	return len(lists) == 0 || slices.ContainsFunc(lists, func(path string) bool {
		children, _ := os.ReadFile(path)
		return len(children) > 0
	})
}

// canReopenMappings reports whether /proc/self/map_files is usable. Release 06049e7 transfers clients that way, and
// drops them if it fails. Services have the capabilities of the daemon.
func canReopenMappings() bool {
	mappings, _ := filepath.Glob("/proc/self/map_files/*")
	return len(mappings) > 0 && diskfile.Exists(mappings[0])
}
