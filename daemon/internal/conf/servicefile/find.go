package servicefile

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// Directory is where executables are looked for by the name of their service.
	Directory = "/usr/lib/corosync/components"
	// Runner is the executable that contains most bundled services, and runs plug-ins.
	Runner = "corosync-plugin"
	// Fencer is the executable of the fencing service.
	Fencer = "corosync-fence"
	// PluginSuffix ends the name of a plug-in of corosync 1.x.
	PluginSuffix = ".lcrso"

	// pluginDirectory is where corosync 1.x had its plug-ins.
	pluginDirectory = "/usr/libexec/lcrso"
)

// native are the services in the Runner. A plug-in of the same name runs if its file is named.
var native = []string{
	"corosync_evs", "openais_clm", "openais_ckpt", "openais_evt", ipcmsg.LockService, "openais_msg", "openais_tmr", "openais_amf",
	ipcmsg.KVService,
}

// Installation is the directory of the daemon's executable, which also has those of the bundled services.
type Installation string

// Own returns the installation of this process.
func Own() Installation {
	self, err := os.Executable()
	if err != nil {
		return "/usr/sbin"
	}
	return Installation(filepath.Dir(self))
}

// Path returns the path of one of its executables.
func (in Installation) Path(name string) string { return filepath.Join(string(in), name) }

// bundled returns the name of the executable that a service is installed in, or "".
func bundled(name string) string {
	switch {
	case slices.Contains(native, name):
		return Runner
	case name == ipcmsg.FenceService:
		return Fencer
	}
	return ""
}

// Leftover reports whether a section is for a plug-in of corosync 1.x that has no successor. Many files still have such
// sections, and upstream ignores them.
func Leftover(name, program string) bool {
	return program == "" && bundled(name) == "" && (name == "pacemaker" || strings.HasPrefix(name, "corosync_"))
}

// CheckName returns an error unless a name can stand in a key, a path and an address.
func CheckName(name string) error {
	const longest, allowed = 64, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
	if name == "" || len(name) > longest || strings.Trim(name, allowed) != "" || name == "command" || name == "result" {
		return fmt.Errorf("invalid service name %q: use only letters, digits, - and _", name)
	}
	return nil
}

// Find returns the file of a service. If program is empty, it looks in directory first.
func (in Installation) Find(directory, name, program string) (string, error) {
	if program == "" {
		program = in.byName(directory, name)
	}
	if !filepath.IsAbs(program) {
		return "", fmt.Errorf("%s is not an absolute path", program)
	}
	info, err := os.Stat(program)
	if err != nil {
		return "", err
	}
	if filepath.Ext(program) != PluginSuffix && (info.IsDir() || info.Mode()&0o111 == 0) {
		return "", fmt.Errorf("%s is not an executable file", program)
	}
	return program, nil
}

func (in Installation) byName(directory, name string) string {
	_, short, _ := strings.Cut(name, "_") // openais_ckpt is in service_ckpt.lcrso
	own, plugin := filepath.Join(directory, name), filepath.Join(pluginDirectory, "service_"+short+PluginSuffix)
	switch {
	case diskfile.Exists(own):
	case bundled(name) != "":
		return in.Path(bundled(name))
	case diskfile.Exists(plugin):
		return plugin
	}
	return own
}
