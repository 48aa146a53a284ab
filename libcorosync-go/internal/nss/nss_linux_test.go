package nss

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// fake returns a System that has no DNS and a shell script as getent. An empty script means that getent is missing.
func fake(t *testing.T, conf, script string) *System {
	t.Helper()
	dir := t.TempDir()
	s := &System{filepath.Join(dir, "conf"), []string{filepath.Join(dir, "getent")}, hostsFile, Timeout}
	err := os.WriteFile(s.conf, []byte(conf), 0o600)
	if err == nil && script != "" {
		err = os.WriteFile(s.programs[0], []byte("#!/bin/sh\n"+script), 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestLookupNetIP(t *testing.T) {
	const (
		ldap = "# hosts: files\nhosts: files ldap\n"
		both = `printf '10.0.0.1  STREAM a\n10.0.0.1  DGRAM\nfe80::1%%2 STREAM\n::ffff:10.0.0.2 RAW\n'`
		old  = `case $1 in --*) exit 64;; %s) echo 10.0.0.1 a;; *) exit 2;; esac`
	)
	for _, c := range []struct{ name, conf, script, network, host, want string }{
		{"module", ldap, both, "ip", "a.test", "[10.0.0.1 fe80::1 10.0.0.2]"},
		{"one family", ldap, both, "ip6", "a.test", "[fe80::1]"},
		{"default sources", "", both, "ip6", "a.test", "[fe80::1]"},
		{"old getent", ldap, fmt.Sprintf(old, "ahosts"), "ip", "a.test", "[10.0.0.1]"},
		{"old getent hides the family", ldap, fmt.Sprintf(old, "hosts"), "ip", "a.test", "[10.0.0.1]"},
		{"no modules", "hosts: files dns", both, "ip", "a.test", "[]"},
		{"leading zeros", "hosts: files dns", "echo 10.0.0.1 a", "ip", "10.0.0.001", "[10.0.0.1]"},
		{"option as name", ldap, both, "ip", "--help", "[]"},
		{"garbage", ldap, "echo what", "ip", "a.test", "[]"},
		// The standard library resolves a literal whatever /etc/hosts contains.
		{"files first", ldap, both, "ip", "10.9.9.9", "[10.9.9.9]"},
		{"no getent", "hosts: ldap files", "", "ip", "10.9.9.9", "[10.9.9.9]"},
	} {
		got, err := fake(t, c.conf, c.script).LookupNetIP(t.Context(), c.network, c.host)
		if fmt.Sprint(got) != c.want || (err != nil) != (len(got) == 0) {
			t.Errorf("%s: got %v, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func TestLookupAddr(t *testing.T) {
	s := fake(t, "hosts: ldap", `[ "$*" = "hosts 192.0.2.1" ] || exit 2; echo "$2    a.test a"`)
	if got, err := s.LookupAddr(t.Context(), "192.0.2.1"); fmt.Sprint(got) != "[a.test a]" {
		t.Errorf("got %v, %v", got, err)
	}
	_, err := s.LookupAddr(t.Context(), "192.0.2.2")
	if e, ok := errors.AsType[*net.DNSError](err); !ok || !e.IsNotFound {
		t.Errorf("unknown address: %v", err)
	}
}

func TestListenTCP(t *testing.T) {
	l, err := fake(t, "hosts: ldap", "echo ::1 a; echo 127.0.0.1 a").ListenTCP(t.Context(), "a.test:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	if ip := l.Addr().(*net.TCPAddr).IP; ip.String() != "127.0.0.1" {
		t.Errorf("listening on %v", ip)
	}
}

func TestAccounts(t *testing.T) {
	const entry, unknown = "echo Name:x:4711:", -1
	for _, c := range []struct {
		sources, script, name string
		want                  int64
	}{
		{"files sss", entry, `EXAMPLE\db admin`, 4711},
		{"files sss", entry, "root", 0},
		{"sss files", entry, "root", 4711},
		{"sss files", "", "root", 0},
		{"files sss", "exit 2", "no-such-name", unknown},
		{"files sss", "echo a:x::", "no-such-name", unknown},
		{"files sss", entry, "4294967296", unknown},
		{"files sss", entry, "-1", unknown},
		{"files sss", entry, "", unknown},
	} {
		s := fake(t, "passwd: "+c.sources+"\ngroup: "+c.sources, c.script)
		for _, lookup := range []func(context.Context, string) (uint32, error){s.UID, s.GID} {
			if id, err := lookup(t.Context(), c.name); (err != nil) != (c.want == unknown) || err == nil && int64(id) != c.want {
				t.Errorf("%+v: got %d, %v", c, id, err)
			}
		}
	}
}

func TestHangingModule(t *testing.T) {
	s := fake(t, "passwd: sss", "exec sleep 60")
	s.timeout = 200 * time.Millisecond
	if _, err := s.UID(t.Context(), "no-such-name"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestUninterruptibleLookup(t *testing.T) {
	release := make(chan int)
	defer close(release)
	_, err := bounded(t.Context(), time.Millisecond, func(context.Context) (int, error) { return <-release, nil })
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestChildDropsSchedulingPolicy(t *testing.T) {
	s := fake(t, "", `until [ "$(cut -d' ' -f41 /proc/$$/stat)" = 0 ]; do sleep 0.05; done`)
	runtime.LockOSThread() // the thread exits with the test
	// SCHED_BATCH is inherited like SCHED_RR, and needs no privilege.
	if err := unix.SchedSetAttr(0, &unix.SchedAttr{Policy: unix.SCHED_BATCH}, 0); err != nil {
		t.Skipf("sched_setattr: %v", err)
	}
	if _, err := s.getent(t.Context(), "passwd", "a"); err != nil {
		t.Errorf("the child kept the inherited policy: %v", err)
	}
}
