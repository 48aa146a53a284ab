// Command owner holds a lock or an AMF assignment, and logs when ownership begins and ends. owner.c does the same in C.
//
//	owner lock LOG NAME       waits for a lock and holds it
//	owner amf LOG NAME        is a component that was started by hand
//	owner tree LOG FILE       is a component that AMF starts; when active, it leaves FILE locked by a detached process
//	owner contract LOG NAME   checks the calls under a hung service; SIGUSR1 announces that it hangs, then that it runs
//
// A line of the log is an event, the time in nanoseconds, and a token.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/amf"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

var events *os.File

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func record(event string, token uint64) {
	must(fmt.Fprintln(events, event, time.Now().UnixNano(), token))
}

func main() {
	events = must(os.OpenFile(os.Args[2], os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644))
	map[string]func(string){"lock": lock, "amf": component, "tree": tree, "contract": contract}[os.Args[1]](os.Args[3])
}

func acquire(c *lck.Client, name string) *lck.Lock {
	for {
		l, err := c.Lock(context.Background(), name, lck.Exclusive)
		if !errors.Is(err, cserr.TryAgain) {
			return must(l, err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func lock(name string) {
	l := acquire(lck.New(), name)
	if !l.Valid() {
		log.Fatal("a new lock is not valid")
	}
	record("owns", l.Token())
	for limited := false; ; {
		select {
		case <-l.Wanted():
			record("wanted", 0)
		case <-time.After(50 * time.Millisecond):
			if now := l.Remaining() < time.Hour; now != limited {
				limited = now
				record(fmt.Sprint("limited=", limited), 0)
			}
		case <-l.Lost():
			if l.Valid() {
				log.Fatal("a lost lock is valid")
			}
			record("lost", 0)
			return
		}
	}
}

func component(name string) {
	var active amf.Work
	err := amf.Component{
		Name: name,
		Assign: func(w amf.Work) error {
			if w.Role == amf.Active {
				active = w
				record("owns", w.Token)
			} else {
				record("standby", w.Token)
			}
			return nil
		},
		Withdraw: func(string) error {
			if active.Role == amf.Active {
				<-active.Lost()
				record("lost", 0)
			}
			return nil
		},
	}.Run(context.Background())
	fmt.Println(err, errors.Is(err, amf.ErrLost))
}

func tree(path string) {
	log.Print(amf.Component{Assign: func(w amf.Work) error {
		if w.Role != amf.Active {
			record("standby", w.Token)
			return nil
		}
		f := must(os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644))
		if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) != nil {
			record("conflict", w.Token)
		}
		cmd := exec.Command("/bin/sh", "-c", "setsid sleep 600 &")
		cmd.ExtraFiles = []*os.File{f}
		err := errors.Join(cmd.Run(), f.Close())
		record("owns", w.Token)
		return err
	}}.Run(context.Background()))
}

func contract(name string) {
	next := make(chan os.Signal, 1)
	signal.Notify(next, unix.SIGUSR1)
	c, fresh := lck.New(), lck.New()
	held := acquire(c, name)
	record("owns", held.Token())
	<-next
	results := make(chan error)
	take := func(c *lck.Client, name string) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := c.Lock(ctx, name, lck.Exclusive)
			return err
		}
	}
	go func() { must(0, take(fresh, name+"-patient")(context.Background())) }() // it is connecting meanwhile
	calls := []func(context.Context) error{
		take(c, name), take(c, name+"-new"), take(fresh, name), held.Unlock, amf.Component{Name: name}.Run,
	}
	for _, f := range calls {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
			defer cancel()
			results <- f(ctx)
		}()
	}
	for range calls {
		if err := <-results; !errors.Is(err, context.DeadlineExceeded) {
			log.Fatalf("a call returned %v", err)
		}
	}
	record("returned", 0)
	<-next
	record("again", acquire(c, name).Token()) // the background release has completed
}
