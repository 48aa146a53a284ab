//go:build linux

package labcmd

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

// answer is a part of what the keeper says to a request.
type answer struct {
	Text  string `json:"text,omitempty"`
	Error string `json:"error,omitempty"`
	// Exec is what the client has to become; with Enter, inside the namespaces of the keeper.
	Exec  []string `json:"exec,omitempty"`
	Enter bool     `json:"enter,omitempty"`
	End   bool     `json:"end,omitempty"`
}

// downPatience bounds the end of all processes and links of a lab.
const downPatience = 30 * time.Second

// up starts a keeper, and has it make the cluster.
func (p place) up(r request, out io.Writer) (int, error) {
	lock, err := p.take()
	if errors.Is(err, errTaken) {
		return 1, fmt.Errorf("%s is already up: inspect it with `%s`, remove it with `%s`, or create another cluster with --name", p.name, p.say("status"), p.say("down"))
	}
	if err != nil {
		return 1, err
	}
	defer lock.Close()
	log, err := os.OpenFile(p.log(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return 1, err
	}
	defer log.Close()
	self, err := os.Executable()
	if err != nil {
		return 1, err
	}
	cmd := exec.Command(self, keeperCommand, p.dir)
	cmd.Stderr = log
	cmd.ExtraFiles = []*os.File{lock}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it outlives the terminal
	ready, err := cmd.StdoutPipe()
	if err != nil {
		return 1, err
	}
	if err := cmd.Start(); err != nil {
		return 1, err
	}
	said := bufio.NewReader(ready)
	if line, _ := said.ReadString('\n'); line != keeperReady+"\n" {
		rest, _ := io.ReadAll(said) // ends with the keeper
		_ = cmd.Wait()
		_ = p.remove()
		return 1, errors.New(strings.TrimSpace(line + string(rest)))
	}
	return p.command(r, out)
}

// say is how a user types a command for this lab.
func (p place) say(command string) string {
	if p.name != "lab" {
		command += " --name " + p.name
	}
	return filepath.Base(os.Args[0]) + " " + command
}

// command has the keeper carry out a request, and prints what it says.
func (p place) command(r request, out io.Writer) (int, error) {
	conn, err := net.Dial("unix", p.socket())
	if err != nil {
		if lock, err := p.lock(0); err == nil {
			_ = p.remove()
			lock.Close()
		}
		return 1, fmt.Errorf("%s is not up: create it with `%s`", p.name, p.say("up"))
	}
	defer conn.Close()
	r.Width = hostio.TerminalWidth(out)
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return 1, err
	}
	for d := json.NewDecoder(conn); ; {
		var a answer
		if err := d.Decode(&a); err != nil {
			return 1, errors.New("the lab supervisor exited, which stopped the cluster")
		}
		if _, err := io.WriteString(out, a.Text); err != nil {
			return 1, err
		}
		switch {
		case a.Error != "":
			return 1, errors.New(a.Error)
		case a.Exec != nil:
			return 1, become(conn.(*net.UnixConn), a)
		case a.End && r.Command == "down":
			return 0, p.gone()
		case a.End:
			return 0, nil
		}
	}
}

// gone waits until the keeper has ended and its directory is removed.
func (p place) gone() error {
	lock, err := p.lock(downPatience)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("after %v: %w", downPatience, err)
	}
	lock.Close()
	return nil
}

// become replaces this process by a command, which so has the user's terminal. It returns only on failure.
func become(conn *net.UnixConn, a answer) error {
	argv := a.Exec
	if a.Enter {
		enter, err := enterKeeper(conn)
		if err != nil {
			return err
		}
		argv = append(enter, argv...)
	}
	path, err := exec.LookPath(argv[0])
	if err != nil {
		return err
	}
	return &os.PathError{Op: "start", Path: path, Err: unix.Exec(path, argv, os.Environ())}
}

// enterKeeper returns the command that enters the keeper's namespaces. Its process id there is 1; the socket tells that of here.
func enterKeeper(conn *net.UnixConn) ([]string, error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	var peer *unix.Ucred
	var cerr error
	if err := raw.Control(func(fd uintptr) {
		peer, cerr = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED)
	}); err != nil || cerr != nil {
		return nil, errors.Join(err, cerr)
	}
	if peer.Pid == 0 {
		return nil, errors.New("already inside a cluster node; run this command on the host")
	}
	pid := strconv.Itoa(int(peer.Pid))
	enter := []string{"nsenter", "-t", pid, "-m", "-p"}
	ours, err := os.Readlink("/proc/self/ns/user")
	if err != nil {
		return nil, err
	}
	theirs, err := os.Readlink("/proc/" + pid + "/ns/user")
	if err != nil {
		return nil, err
	}
	if ours != theirs {
		enter = append(enter, "-U", "--preserve-credentials") // this user is root there already
	}
	return append(enter, "--"), nil
}
