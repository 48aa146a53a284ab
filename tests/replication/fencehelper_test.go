//go:build cluster || system

package replication

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/amf"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
	"github.com/corosync-go/corosync/tests/internal/register"
)

const (
	contendCommand   = "contend"
	floodCommand     = "flood"
	componentCommand = "component"
	// The lines that a contender appends to the journal begin with these words.
	granted, lost, violation = "granted", "lost", "VIOLATION"
)

// runHelper exits the process if the test binary was started on a node, as the fence agent or as a client.
func runHelper() {
	var err error
	switch {
	case os.Args[0] == lab.AgentPath:
		err = lab.FenceAgent(os.Stdin, os.Stdout)
	case len(os.Args) == 4 && os.Args[1] == contendCommand:
		err = contend(os.Args[2], os.Args[3])
	case len(os.Args) == 2 && os.Args[1] == floodCommand:
		err = flood()
	case len(os.Args) == 3 && os.Args[1] == componentCommand:
		err = runComponent(os.Args[2])
	case len(os.Args) == 4 && os.Args[1] == sectionsCommand:
		err = useSections(os.Args[2], os.Args[3])
	default:
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// flood sends changes without effect to the checkpoint service until it refuses one, or has accepted too many.
func flood() error {
	const connections, pipeline = 64, 256
	results := make(chan error, connections*pipeline)
	for range connections {
		conn, err := component.Dial(context.Background(), register.Service, component.Options{})
		if err != nil {
			return err
		}
		for range pipeline {
			go func() {
				_, err := conn.Change(context.Background(), []byte{0})
				results <- err
			}()
		}
		time.Sleep(5 * time.Millisecond) // only delivered changes count
	}
	select {
	case err := <-results:
		return err
	case <-time.After(20 * time.Second):
		return errors.New("no change was refused")
	}
}

// contend takes a cluster lock again and again. The nodes share a kernel, so a file lock on the journal detects a second holder.
func contend(path, hold string) error {
	duration, err := time.ParseDuration(hold)
	if err != nil {
		return err
	}
	journal, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	host, err := os.Hostname()
	for ; err == nil; time.Sleep(10 * time.Millisecond) {
		client := lck.New()
		if lock, refused := client.Lock(context.Background(), filepath.Base(path), lck.Exclusive); refused == nil {
			err = holdLock(journal, host, lock, duration)
		}
		_ = client.Close() // releases the lock
	}
	return err
}

func tryLock(f *os.File) bool { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil }

// runComponent is an AMF component that keeps the file lock from its active assignment until it exits.
func runComponent(path string) error {
	journal, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	host, err := os.Hostname()
	if err != nil {
		return err
	}
	return amf.Component{Assign: func(w amf.Work) (err error) {
		if w.Role == amf.Active {
			_, err = fmt.Fprintln(journal, map[bool]string{true: granted, false: violation}[tryLock(journal)], host, w.Token)
		}
		return err
	}}.Run(context.Background())
}

func holdLock(journal *os.File, host string, lock *lck.Lock, duration time.Duration) error {
	note := func(what string) error {
		_, err := fmt.Fprintln(journal, what, host, lock.Token())
		return err
	}
	if !tryLock(journal) {
		return note(violation)
	}
	defer func() { _ = unix.Flock(int(journal.Fd()), unix.LOCK_UN) }()
	if err := note(granted); err != nil {
		return err
	}
	select {
	case <-lock.Lost():
		return note(lost)
	case <-time.After(duration):
		return nil
	}
}
