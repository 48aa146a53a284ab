package device

import (
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// SearchPath has the directories of agents and of their helpers.
const SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Find returns the path of an executable. It does not depend on $PATH.
func Find(program string) (string, error) {
	if filepath.IsAbs(program) {
		return exec.LookPath(program)
	}
	for _, dir := range filepath.SplitList(SearchPath) {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is not installed", program)
}

// Input returns the standard input of the agent. It is the only way in which credentials leave this package.
func (d Device) Input(action string, target ipcmsg.NamedNode) string {
	input := "action=" + action + "\n"
	if target.Name != "" {
		input += "nodename=" + target.Name + "\n"
	}
	for _, o := range d.options {
		input += o.name + "=" + o.value + "\n"
	}
	return input
}
