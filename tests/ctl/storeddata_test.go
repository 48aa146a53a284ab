//go:build system

package ctl

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// This tree opens the key-value data, backups, configuration record and history that 0.4.0 wrote, and then 0.4.0 opens
// those of this tree. The node stops in between, so only files carry the data.
func TestStoredDataOfRelease(t *testing.T) {
	var released, current []string
	for _, pkg := range []string{"daemon/cmd/corosync", "daemon/cmd/corosyncctl", "libcorosync-go/cmd/corosync-plugin"} {
		released, current = append(released, release.Program(t, release.Fourth, pkg)), append(current, netns.BuildGo(t, pkg))
	}
	c, dir := newMachines(t, netns.Options{Nodes: 1, Listed: 1}), t.TempDir()
	c.env, c.Node(1).Daemon.Path = append(c.env, "PATH="+dir+":"+os.Getenv("PATH")), filepath.Join(dir, "corosync")
	for step, executables := range [][]string{released, current, released} {
		netns.Install(t, dir, executables...)
		c.UpAndFormed(timeout)
		c.ctl(1, done, "kv enable")
		if last := step - 1; step > 0 {
			c.ctl(1, done, "kv list", fmt.Sprintf(`^key\tstored%d\n$`, last))
			c.ctl(1, done, fmt.Sprint("snapshot restore corosync_kv /run/backup", last))
			c.ctl(1, done, "kv list", fmt.Sprintf(`^key\tsaved%d\n$`, last))
			c.ctl(1, done, "config history", fmt.Sprint("set totem.token=", 4000+last))
		}
		c.ctl(1, done, fmt.Sprint("config set totem.token=", 4000+step), fmt.Sprintf("Revision %d ", step+2))
		if step > 0 {
			c.ctl(1, done, fmt.Sprint("config diff ", step+1), fmt.Sprint(`-\ttoken: `, 4000+step-1))
		}
		c.ctl(1, done, fmt.Sprint("kv put key saved", step))
		c.ctl(1, done, fmt.Sprint("snapshot save corosync_kv /run/backup", step))
		c.ctl(1, done, fmt.Sprint("kv put key stored", step))
		c.Node(1).Stop()
	}
}
