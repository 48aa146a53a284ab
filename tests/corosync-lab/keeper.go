//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/netns"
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
	inside := netns.Staged()
	if !inside {
		unix.CloseOnExec(lockFD)
		// An ordinary user of Debian has no /usr/sbin there, where corosync and Pacemaker are.
		_ = os.Setenv("PATH", strings.TrimPrefix(os.Getenv("PATH")+":/usr/local/sbin:/usr/sbin:/sbin", ":"))
	}
	code := netns.Stage(func() int { return serve(place{filepath.Base(dir), dir}) })
	if !inside {
		if err := (place{filepath.Base(dir), dir}).remove(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	return code
}

// serve carries out requests until one ends the lab.
func serve(p place) int {
	if ok, why := netns.Supported(); !ok {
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
	var last answer
	// A client that is gone does not end its command half way.
	say := func(format string, args ...any) { _ = enc.Encode(answer{Text: fmt.Sprintf(format, args...) + "\n"}) }
	err := l.bench.run(func() error {
		var err error
		last, err = l.do(r, say)
		return err
	})
	if err != nil {
		last = answer{Error: err.Error()}
	}
	last.End = true
	_ = enc.Encode(last)
	if r.Command == "down" || len(l.scene().views) == 0 && r.Command == "up" {
		l.end()
	}
}

// bench is a testing.TB for the keeper: the harness builds its clusters for tests. A failure there ends the command with its text.
type bench struct {
	testing.TB // never set: only the methods below are used by the harness
	mu         sync.Mutex
	failure    string
	cleanups   []func()
}

// run calls f, which may fail in the harness.
func (b *bench) run(f func() error) (err error) {
	done := make(chan struct{})
	go func() {
		ended := false
		defer close(done)
		defer func() {
			if !ended { // by Fatal
				b.mu.Lock()
				err = errors.New(b.failure)
				b.mu.Unlock()
			}
		}()
		err = f()
		ended = true
	}()
	<-done
	return err
}

func (b *bench) Helper()          {}
func (b *bench) Name() string     { return "lab" }
func (b *bench) Failed() bool     { return false } // its logs end with it
func (b *bench) Cleanup(f func()) { b.cleanups = append(b.cleanups, f) }

func (b *bench) Log(args ...any)                 { fmt.Fprintln(os.Stderr, args...) }
func (b *bench) Logf(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

func (b *bench) Fatal(args ...any) {
	b.mu.Lock()
	b.failure = strings.TrimPrefix(strings.TrimSpace(fmt.Sprintln(args...)), "skip: ")
	b.mu.Unlock()
	b.Log(args...)
	runtime.Goexit()
}
func (b *bench) Fatalf(format string, args ...any) { b.Fatal(fmt.Sprintf(format, args...)) }
func (b *bench) Skip(args ...any)                  { b.Fatal(args...) }
func (b *bench) Skipf(format string, args ...any)  { b.Fatalf(format, args...) }
func (b *bench) Error(args ...any)                 { b.Log(args...) }
func (b *bench) Errorf(format string, args ...any) { b.Logf(format, args...) }
