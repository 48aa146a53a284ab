//go:build linux

package labcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	cluster "github.com/corosync-go/corosync/daemon/lab"
)

const (
	keeperCommand = "keeper" // followed by the lab's directory
	keeperReady   = "ready"  // what it says when it listens
	lockFD        = 3        // inherited: see place.take

	requestMax      = 1 << 20 // bytes
	requestPatience = 10 * time.Second
)

// keep is the main function of the keeper. Stage runs this program again as process 1 of new namespaces, and returns in both.
func keep(dir string) int {
	inside := cluster.Staged()
	if !inside {
		unix.CloseOnExec(lockFD)
		// An ordinary user of Debian has no /usr/sbin there, where corosync and Pacemaker are.
		_ = os.Setenv("PATH", strings.TrimPrefix(os.Getenv("PATH")+":/usr/local/sbin:/usr/sbin:/sbin", ":"))
	}
	code := cluster.Stage(func() int { return serve(place{filepath.Base(dir), dir}) })
	if !inside {
		if err := (place{filepath.Base(dir), dir}).remove(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	return code
}

// serve carries out requests until one ends the lab.
func serve(p place) int {
	if ok, why := cluster.Supported(); !ok {
		fmt.Printf("cannot create a cluster on this machine: %s.\n%s", why, advice)
		return 1
	}
	listener, err := net.Listen("unix", p.socket())
	if err != nil {
		fmt.Println(err)
		return 1
	}
	end := make(chan os.Signal, 1)
	signal.Notify(end, unix.SIGTERM)
	signal.Ignore(unix.SIGPIPE)
	l := newLab(p, func() { end <- unix.SIGTERM })
	fmt.Println(keeperReady)
	if err := unix.Dup3(2, 1, 0); err != nil { // the reader of stdout leaves now
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return // closed
			}
			go l.converse(conn)
		}
	}()
	<-end
	listener.Close()
	l.close()
	return 0
}

const advice = `Running without root requires user namespaces:
  sysctl kernel.unprivileged_userns_clone user.max_user_namespaces kernel.apparmor_restrict_unprivileged_userns
must print 1, a positive number and 0, where these keys exist. Otherwise run as root. A container must be privileged.
`

// converse reads a request and answers it.
func (l *lab) converse(conn net.Conn) {
	defer conn.Close()
	enc := json.NewEncoder(conn)
	var r request
	_ = conn.SetReadDeadline(time.Now().Add(requestPatience))
	if err := json.NewDecoder(io.LimitReader(conn, requestMax)).Decode(&r); err != nil {
		return // a client that was stopped
	}
	// A client that is gone does not end its command half way.
	say := func(format string, args ...any) { _ = enc.Encode(answer{Text: fmt.Sprintf(format, args...) + "\n"}) }
	last, err := l.do(r, say)
	if err != nil {
		last = answer{Error: err.Error()}
	}
	last.End = true
	_ = enc.Encode(last)
	if r.Command == "down" || len(l.scene().views) == 0 && r.Command == "up" {
		l.end()
	}
}
