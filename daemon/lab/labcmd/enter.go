//go:build linux

package labcmd

import (
	"fmt"
	"os"
	"path/filepath"
)

// What the client has to run itself, since it has the user's terminal.

// enter returns the command that enters a node from the keeper's namespaces.
func (l *lab) enter(r request) (answer, error) {
	n := l.host(r.Nodes[0])
	if l.isOff(n) {
		return answer{}, fmt.Errorf("%s is powered off; use `start`", hostName(n.id()))
	}
	argv := r.Argv
	if r.Command == "shell" {
		argv = []string{"sh"}
		if _, err := os.Stat("/bin/bash"); err == nil {
			argv = []string{"bash", "--norc"} // which would set another prompt
		}
	}
	path := os.Getenv("PATH")
	if l.bin != "" {
		path = l.bin + ":" + path
	}
	// The directory of the user may not exist there: /run and /var/log are the node's own.
	script := `cd "$0" 2>&-; PS1="$1# "; PATH=$2; export PS1 PATH; shift 2; exec "$@"`
	return answer{Enter: true, Exec: n.Command(append([]string{"sh", "-c", script, r.Dir, n.Name, path}, argv...)...).Args}, nil
}

// logs returns the command that shows the logs of one node or all. Each line begins with its time and names its node.
func (l *lab) logs(r request) answer {
	argv := []string{"sort", "-m", "-s", "-k1,1M", "-k2,2n", "-k3,3"}
	if r.Follow {
		argv = []string{"tail", "-q", "-n", "5", "-F"}
	}
	for _, n := range l.nodes {
		if len(r.Nodes) == 0 || n.ID == r.Nodes[0] {
			argv = append(argv, filepath.Join(n.Dir(), "log/corosync/corosync.log"))
		}
	}
	return answer{Exec: argv}
}
