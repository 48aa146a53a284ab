//go:build linux

package lab

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

// nodePaths are the directories a node has for itself, with the directory below
// the node's own that backs each.
var nodePaths = map[string]string{
	"/etc/corosync":      "etc",
	"/var/lib/corosync":  "lib",
	"/var/log":           "log",
	"/var/lib/pacemaker": "pacemaker",
}

func (c *Cluster) addNode(id int, conf string) error {
	n := &Node{ID: id, Name: fmt.Sprintf("n%d", id), c: c, dir: filepath.Join(c.dir, fmt.Sprintf("n%d", id))}
	c.Nodes = append(c.Nodes, n)
	spec := nodeSpec{Name: n.Name, Dir: n.dir, Binds: map[string]string{}, Tmpfs: []string{"/dev/shm", "/run"}}
	seen := map[string]bool{}
	for path, sub := range nodePaths {
		if path == "/var/lib/pacemaker" && !diskfile.Exists(path) {
			continue
		}
		if err := os.MkdirAll(filepath.Join(n.dir, sub), 0o755); err != nil {
			return err
		}
		spec.Binds[path] = sub
		if parent := filepath.Dir(path); !diskfile.Exists(path) && !seen[parent] {
			seen[parent] = true
			spec.Overlay = append(spec.Overlay, parent)
		}
	}
	for _, d := range []string{"log/corosync", "log/cluster", "log/pacemaker", "etc/uidgid.d"} {
		if err := os.MkdirAll(filepath.Join(n.dir, d), 0o755); err != nil {
			return err
		}
	}
	if err := n.pacemakerDirs(); err != nil {
		return err
	}
	if err := n.WriteConf(conf); err != nil {
		return err
	}
	if err := n.boot(spec); err != nil {
		return err
	}
	if err := n.openNetlink(); err != nil {
		return err
	}
	for l := range c.Opt.Links {
		if err := n.connect(l); err != nil {
			return err
		}
	}
	return nil
}

// pacemakerDirs makes what Debian's pacemaker package has in /var/lib/pacemaker,
// owned by the cluster user where that exists and may be used.
func (n *Node) pacemakerDirs() error {
	base := filepath.Join(n.dir, "pacemaker")
	if !diskfile.Exists(base) {
		return nil
	}
	uid, gid := 0, 0
	if u, err := user.Lookup("hacluster"); err == nil {
		uid, _ = strconv.Atoi(u.Uid)
		gid, _ = strconv.Atoi(u.Gid)
	}
	for _, d := range []string{"", "cib", "pengine", "blackbox", "cores"} {
		p := filepath.Join(base, d)
		if err := os.MkdirAll(p, 0o750); err != nil {
			return err
		}
		_ = os.Chown(p, uid, gid) // fails in a user namespace with one id, where pacemaker is not run
	}
	_ = os.Chown(filepath.Join(n.dir, "log/pacemaker"), uid, gid)
	return nil
}

// boot starts the node's process 1 and waits until its mounts stand.
func (n *Node) boot(spec nodeSpec) error {
	js, err := json.Marshal(spec)
	if err != nil {
		return err
	}
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }()
	defer func() { _ = w.Close() }()
	log, err := os.Create(filepath.Join(n.dir, "init.log"))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(nodeEnv(), stageEnv+"="+stageNode, specEnv+"="+string(js))
	cmd.Stderr = log
	cmd.ExtraFiles = []*os.File{w}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWNET | unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWUTS | unix.CLONE_NEWIPC,
		Setpgid:    true,
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	n.init = cmd
	_ = w.Close()
	if err := r.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		return err
	}
	buf := make([]byte, 16)
	if k, _ := r.Read(buf); string(buf[:k]) != "ready\n" {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		n.init = nil
		msg, _ := os.ReadFile(log.Name())
		return fmt.Errorf("process 1 of the node did not come up: %s", msg)
	}
	return nil
}

func (n *Node) shutdown() {
	if n.init == nil {
		return
	}
	if n.netlink != nil {
		n.netlink.Close()
	}
	// The kernel kills what is left of a pid namespace with its process 1, which ends when the last of them is reaped.
	_ = n.init.Process.Kill()
	done := make(chan struct{})
	go func() {
		_ = n.init.Wait()
		close(done)
	}()
	for {
		select {
		case <-done:
			n.init = nil
			return
		case <-time.After(20 * time.Millisecond):
			n.c.reapOrphans()
		}
	}
}
